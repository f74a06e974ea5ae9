package io.tidemark.meta.recovery;

import io.tidemark.meta.command.RecoveryCommand.RecoverGroup;
import io.tidemark.meta.recovery.proto.RecoveryProto.Report;
import io.tidemark.raft.PeerId;
import java.util.List;
import java.util.Set;

/**
 * What a recovery would do to the stream groups.
 *
 * @param streams one line of the report for each stream without a majority
 * @param lost the stores that must be fenced before the commands are applied
 */
record RecoveryPlan(List<RecoverGroup> commands, List<Report.Stream> streams, Set<PeerId> lost) {}
