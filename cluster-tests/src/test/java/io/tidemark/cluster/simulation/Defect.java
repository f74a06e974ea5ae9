package io.tidemark.cluster.simulation;

import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.MetaCommand.CreateStream;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.state.MetaTables;
import io.tidemark.raft.Group;
import io.tidemark.raft.GroupHost;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.GroupListener;
import io.tidemark.raft.GroupStatus;
import io.tidemark.raft.Leadership;
import io.tidemark.raft.Outcome;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.Position;
import io.tidemark.raft.RaftTables;
import io.tidemark.raft.ReplicatedStateMachine;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import io.tidemark.storage.WriteBatch;
import io.tidemark.stream.command.ConsumerProgress;
import io.tidemark.stream.command.ConsumerProgress.Settlement;
import io.tidemark.stream.command.StreamCommand;
import io.tidemark.stream.command.StreamCommand.RecordProgress;
import io.tidemark.stream.command.StreamEffect;
import io.tidemark.stream.command.StreamEntry;
import io.tidemark.stream.command.StreamReply;
import io.tidemark.stream.command.StreamReply.ConsumerOutcome;
import io.tidemark.stream.leader.desired.DesiredStream;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.ChainHead;
import io.tidemark.stream.port.StreamCommandSender;
import io.tidemark.stream.state.table.ChainRow;
import io.tidemark.stream.state.table.StreamTables;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Deliberately planted bugs, which show that the invariants detect them. They wrap the production code without changing
 * it.
 */
enum Defect {
    NONE("Nothing is wrong."),

    ACK_BEFORE_COMMIT("An entry counts as committed when its leader alone has synced it.") {
        @Override
        boolean awaitsMajority() {
            return false;
        }
    },

    DEDUP_TABLE_LEFT_OUT_OF_SNAPSHOT("An install doesn't bring the dedup window.") {
        @Override
        boolean isCopied(Table table) {
            return !table.equals(StreamTables.DEDUP) && !table.equals(StreamTables.DEDUP_ORDER);
        }
    },

    PROPOSER_OUTCOMES_LEFT_OUT_OF_SNAPSHOT("An install doesn't bring the proposers and their kept outcomes.") {
        @Override
        boolean isCopied(Table table) {
            return !table.equals(StreamTables.OUTCOMES) && !table.equals(StreamTables.PROPOSERS);
        }
    },

    DELIVER_BEFORE_RECORD("Deliveries leave when they are proposed.") {
        @Override
        Group<StreamEntry, StreamReply> group(Group<StreamEntry, StreamReply> real) {
            return new HastyGroup(real);
        }
    },

    APPLY_READS_A_CLOCK("Apply takes its replica's clock for the log's time.") {
        @Override
        ReplicatedStateMachine<StreamEntry, StreamReply, StreamEffect> machine(
                ReplicatedStateMachine<StreamEntry, StreamReply, StreamEffect> real, SimulatedNode node) {
            return new WrappedMachine(real) {
                @Override
                public Outcome<StreamReply, StreamEffect> apply(
                        Position position, StreamEntry entry, WriteBatch batch) {
                    Position now = new Position(
                            position.index(), position.term(), position.proposedInTerm(), node.epochNanos());
                    return super.apply(now, entry, batch);
                }
            };
        }
    },

    FLOOR_THAT_SKIPS("An ack settles the message before it, too.") {
        @Override
        ReplicatedStateMachine<StreamEntry, StreamReply, StreamEffect> machine(
                ReplicatedStateMachine<StreamEntry, StreamReply, StreamEffect> real, SimulatedNode node) {
            return applying(Defect::skipping, real);
        }
    },

    BATCHES_REFUSED_WHOLE("A delivery whose message was discarded refuses all behind it.") {
        @Override
        ReplicatedStateMachine<StreamEntry, StreamReply, StreamEffect> machine(
                ReplicatedStateMachine<StreamEntry, StreamReply, StreamEffect> real, SimulatedNode node) {
            return applying(Defect::judgedTogether, real);
        }
    },

    EFFECT_ACTED_ON_BY_A_FOLLOWER("A member that was told to lead is never told that it doesn't any more.") {
        @Override
        GroupListener<StreamReply, StreamEffect> listener(GroupListener<StreamReply, StreamEffect> real) {
            return new EternalLeader(real);
        }
    },

    ABSENCE_THAT_DELETES("A node that has just started takes an image without consumers for the truth.") {
        @Override
        List<DesiredStream> wantedAtBoot(DesiredStream wanted) {
            return List.of(
                    new DesiredStream(
                            wanted.streamId(),
                            wanted.account(),
                            wanted.config(),
                            wanted.createdAtNanos(),
                            DesiredConsumers.NONE,
                            0,
                            wanted.metaRevision()),
                    wanted);
        }
    },

    INSTALL_KEEPS_OLD_KEYS("An install fills the range that is there instead of a new one.") {
        @Override
        void copy(View content, GroupStore old, WriteBatch batch) {
            copyRows(old, batch);
            copyRows(content, batch);
        }
    },

    GATEWAY_FORGETS_FRAME_NUMBERS("What may have been committed is sent again as something new.") {
        @Override
        boolean forgetsFrameNumbers() {
            return true;
        }
    },

    REMOVAL_WITHOUT_BOUND("One entry removes all that a purge names.") {
        @Override
        int maxRemoved() {
            return Integer.MAX_VALUE;
        }
    },

    LOCAL_FAILURE_TAKEN_FOR_ALL("A replica leaves an entry out that none but itself can't apply.") {
        @Override
        int failuresInARow() {
            return 2;
        }
    },

    FAILED_ENTRY_LEAVES_TRACES("What an entry had changed in memory before it threw stays changed.") {
        @Override
        boolean forgetsFailedEntries() {
            return false;
        }
    },

    REPETITION_BELIEVED_EARLY("Entries that come again count as synced while a truncation waits for the disk.") {
        @Override
        boolean awaitsTruncations() {
            return false;
        }
    },

    VOTE_LOST_WITH_ITS_DIRECTORY("A vote is told before the directory that holds it is synced.") {
        @Override
        boolean syncsVotes() {
            return false;
        }
    },

    READ_WITHOUT_A_ROUND("A leader reads what it has without asking whether it still leads.") {
        @Override
        boolean provesReads() {
            return false;
        }
    },

    ABSENCE_THAT_DESTROYS("A node destroys the groups that its image doesn't know.") {
        @Override
        Simulation.Kind kind() {
            return ClusterSimulation.KIND;
        }

        @Override
        void watchImage(MetaGroup meta, SimulatedNode node) {
            meta.watch(image -> destroyUnknown(image, node.host()));
        }
    },

    DESTRUCTION_REPORTED_EARLY("A destruction is reported when it begins.") {
        @Override
        Simulation.Kind kind() {
            return ClusterSimulation.KIND;
        }

        @Override
        boolean awaitsDestruction() {
            return false;
        }
    },

    GROUP_THAT_BEGINS_WITH_NOTHING("A stream leaves what it holds behind when it gets a group of its own.") {
        @Override
        Simulation.Kind kind() {
            return ClusterSimulation.KIND;
        }

        @Override
        boolean seedsFromFormerGroup() {
            return false;
        }
    },

    DEAD_LETTERS_SENT_ONCE("Dead letters count as handed on whatever their stream answers.") {
        @Override
        Simulation.Kind kind() {
            return Pipeline.KIND;
        }

        @Override
        StreamCommandSender post(StreamCommandSender real) {
            return (account, stream, command) ->
                    real.propose(account, stream, command).exceptionally(failure -> new StreamReply.Done());
        }
    },

    CHAIN_THAT_BEGINS_AGAIN("A stream forgets the head of its chain when it gets a group of its own.") {
        @Override
        Simulation.Kind kind() {
            return Pipeline.KIND;
        }

        @Override
        void seeded(WriteBatch batch) {
            IntStream.rangeClosed(1, Pipeline.STREAMS.size())
                    .filter(stream -> ChainRow.read(batch, stream) != null)
                    .forEach(stream -> ChainRow.write(batch, stream, ChainHead.START));
        }
    },
    STREAM_FOR_ALL_SUBJECTS("A template's stream captures all subjects of the template.") {
        @Override
        Simulation.Kind kind() {
            return TemplateWorkload.KIND;
        }

        @Override
        CreateStream creation(CreateStream real) {
            StreamConfig config = real.config();
            String all = config.subjects().get(0).replaceFirst("\\..*", ".>");
            return changed(real, config.named(config.name(), List.of(all)), real.template());
        }
    },
    MAX_STREAMS_CHECKED_EARLY("Only the publisher's node counts a template's streams.") {
        @Override
        Simulation.Kind kind() {
            return TemplateWorkload.KIND;
        }

        @Override
        CreateStream creation(CreateStream real) {
            return changed(
                    real,
                    real.config(),
                    new CreateStream.FromTemplate(
                            Objects.requireNonNull(real.template()).id(), 0));
        }
    },
    TEMPLATE_CHECKED_EARLY("Only the publisher's node checks that a stored template still exists.") {
        @Override
        Simulation.Kind kind() {
            return TemplateWorkload.KIND;
        }

        @Override
        CreateStream creation(CreateStream real) {
            return Objects.requireNonNull(real.template()).id().isEmpty() ? real : changed(real, real.config(), null);
        }
    },
    DELETED_WITHOUT_CLOSING("A stream that was seen empty is deleted while it still accepts messages.") {
        @Override
        Simulation.Kind kind() {
            return TemplateWorkload.KIND;
        }

        @Override
        boolean closesUnusedStreams() {
            return false;
        }
    },
    PURGED_STREAM_THAT_STAYS("A stream counts as used for good once it has stored a message.") {
        @Override
        Simulation.Kind kind() {
            return TemplateWorkload.KIND;
        }

        @Override
        StreamCommand.CloseIfUnused closing(StreamCommand.CloseIfUnused real) {
            return new StreamCommand.CloseIfUnused(0);
        }
    },
    CREATE_ANSWERED_BEFORE_COMMIT("As ACK_BEFORE_COMMIT, seen by those who create and delete.") {
        @Override
        Simulation.Kind kind() {
            return ClusterSimulation.KIND;
        }

        @Override
        boolean awaitsMajority() {
            return false;
        }
    };

    private static final List<Table> TABLES = Stream.concat(
                    StreamTables.MESSAGE_TABLES.stream(),
                    Stream.of(StreamTables.CONSUMERS, MetaTables.META, RaftTables.GROUP_STATE))
            .toList();

    private final String sentence;

    Defect(String sentence) {
        this.sentence = sentence;
    }

    /** A description of the defect. */
    String sentence() {
        return sentence;
    }

    /** The simulation that finds it. */
    Simulation.Kind kind() {
        return StreamSimulation.KIND;
    }

    /** Whether an entry is committed only when a majority has synced it. */
    boolean awaitsMajority() {
        return true;
    }

    /** Whether the initial members of a stream's own group start with the stream's data from its former group. */
    boolean seedsFromFormerGroup() {
        return true;
    }

    /** Whether a destruction is complete only when it is durable. */
    boolean awaitsDestruction() {
        return true;
    }

    /** The maximum number of messages that one entry removes. */
    int maxRemoved() {
        return FailingMachine.MAX_REMOVED;
    }

    /** How many times in a row an entry fails, if it fails on one replica only. */
    int failuresInARow() {
        return 1;
    }

    /** Whether a state machine is reopened after an entry has failed. */
    boolean forgetsFailedEntries() {
        return true;
    }

    /** Whether a log's reported position accounts for truncations that haven't reached the disk yet. */
    boolean awaitsTruncations() {
        return true;
    }

    /** Whether votes are synced before they are sent. */
    boolean syncsVotes() {
        return true;
    }

    /** Whether a leader serves reads only after a majority has confirmed its leadership. */
    boolean provesReads() {
        return true;
    }

    boolean isCopied(Table table) {
        return true;
    }

    boolean forgetsFrameNumbers() {
        return false;
    }

    Group<StreamEntry, StreamReply> group(Group<StreamEntry, StreamReply> real) {
        return real;
    }

    ReplicatedStateMachine<StreamEntry, StreamReply, StreamEffect> machine(
            ReplicatedStateMachine<StreamEntry, StreamReply, StreamEffect> real, SimulatedNode node) {
        return real;
    }

    GroupListener<StreamReply, StreamEffect> listener(GroupListener<StreamReply, StreamEffect> real) {
        return real;
    }

    StreamCommandSender post(StreamCommandSender real) {
        return real;
    }

    /** Whether an unused stream is closed before it is deleted. */
    boolean closesUnusedStreams() {
        return true;
    }

    /** A hook for changing the content with which a stream's own group begins. */
    void seeded(WriteBatch batch) {}

    /** The command that a leader appends for a proposed one. */
    @SuppressWarnings("unchecked") // A command is replaced only by one of its own class.
    <C> C proposed(C command) {
        if (command instanceof MetaCommand.Deduplicated once && once.command() instanceof CreateStream create) {
            return (C) once.with(creation(create));
        }
        return command instanceof StreamEntry entry && entry.command() instanceof StreamCommand.CloseIfUnused close
                ? (C) new StreamEntry(entry.stream(), closing(close))
                : command;
    }

    CreateStream creation(CreateStream real) {
        return real;
    }

    StreamCommand.CloseIfUnused closing(StreamCommand.CloseIfUnused real) {
        return real;
    }

    private static CreateStream changed(
            CreateStream real, StreamConfig config, CreateStream.@Nullable FromTemplate template) {
        return new CreateStream(
                real.id(),
                real.group(),
                real.peers(),
                real.account(),
                config,
                real.maxStreams(),
                real.joins(),
                template);
    }

    /** A hook for additional handling of the images that a node receives. */
    void watchImage(MetaGroup meta, SimulatedNode node) {}

    /** The desired states that a node sees after it has started, in order. */
    List<DesiredStream> wantedAtBoot(DesiredStream wanted) {
        return List.of(wanted);
    }

    /** Copies a snapshot's content into the range being installed. */
    void copy(View content, GroupStore old, WriteBatch batch) {
        copyRows(content, batch);
    }

    void copyRows(Reads from, WriteBatch batch) {
        for (Table table : TABLES) {
            if (isCopied(table)) {
                try (Cursor cursor = from.scan(table, Bytes.EMPTY, null)) {
                    while (cursor.next()) {
                        batch.put(table, cursor.key(), cursor.value());
                    }
                }
            }
        }
    }

    static List<Table> tables() {
        return TABLES;
    }

    private static void destroyUnknown(MetaImage image, GroupHost host) {
        Set<GroupId> explained = new HashSet<>(Set.of(ClusterMember.META));
        image.streams().values().forEach(stream -> explained.add(stream.group()));
        image.tombstones().values().forEach(tombstone -> explained.add(tombstone.group()));
        host.onDisk().stream()
                .filter(group -> !explained.contains(group))
                .sorted(Comparator.comparing(GroupId::toString))
                .forEach(host::destroy);
    }

    /** A state machine that applies something other than what the log says. */
    private static WrappedMachine applying(
            UnaryOperator<StreamEntry> change, ReplicatedStateMachine<StreamEntry, StreamReply, StreamEffect> real) {
        return new WrappedMachine(real) {
            @Override
            public Outcome<StreamReply, StreamEffect> apply(Position position, StreamEntry entry, WriteBatch batch) {
                return super.apply(position, change.apply(entry), batch);
            }
        };
    }

    private static StreamEntry judgedTogether(StreamEntry entry) {
        return entry.command() instanceof RecordProgress progress
                ? new StreamEntry(entry.stream(), new RecordProgress(progress.consumers(), false))
                : entry;
    }

    private static StreamEntry skipping(StreamEntry entry) {
        if (!(entry.command() instanceof RecordProgress progress)) {
            return entry;
        }
        List<ConsumerProgress> skipping = new ArrayList<>();
        for (ConsumerProgress each : progress.consumers()) {
            List<Settlement> settlements = new ArrayList<>(each.settlements());
            for (Settlement settlement : each.settlements()) {
                if (settlement.kind() == Settlement.Kind.ACK) {
                    settlements.add(new Settlement(Settlement.Kind.ACK, settlement.streamSequence() - 1, -1));
                }
            }
            skipping.add(new ConsumerProgress(each.consumerId(), settlements, each.deliveries()));
        }
        return new StreamEntry(entry.stream(), new RecordProgress(skipping));
    }

    static class WrappedMachine implements ReplicatedStateMachine<StreamEntry, StreamReply, StreamEffect> {
        private final ReplicatedStateMachine<StreamEntry, StreamReply, StreamEffect> real;

        WrappedMachine(ReplicatedStateMachine<StreamEntry, StreamReply, StreamEffect> real) {
            this.real = real;
        }

        @Override
        public StreamEntry decode(Bytes bytes) {
            return real.decode(bytes);
        }

        @Override
        public void open(GroupStore store) {
            real.open(store);
        }

        @Override
        public Outcome<StreamReply, StreamEffect> apply(Position position, StreamEntry entry, WriteBatch batch) {
            return real.apply(position, entry, batch);
        }

        @Override
        public List<Outcome<StreamReply, StreamEffect>> refuse(
                Position position, List<StreamEntry> entries, RuntimeException cause, WriteBatch batch) {
            return real.refuse(position, entries, cause, batch);
        }
    }

    private record HastyGroup(Group<StreamEntry, StreamReply> real) implements Group<StreamEntry, StreamReply> {
        @Override
        public CompletableFuture<StreamReply> propose(StreamEntry entry) {
            CompletableFuture<StreamReply> reply = real.propose(entry);
            if (!(entry.command() instanceof RecordProgress progress) || settles(progress)) {
                return reply;
            }
            List<ConsumerOutcome> outcomes = new ArrayList<>();
            for (ConsumerProgress each : progress.consumers()) {
                outcomes.add(new ConsumerOutcome(
                        true, Collections.nCopies(each.deliveries().size(), true)));
            }
            return CompletableFuture.completedFuture(new StreamReply.Progressed(outcomes));
        }

        private static boolean settles(StreamCommand.RecordProgress progress) {
            return progress.consumers().stream()
                    .anyMatch(each -> !each.settlements().isEmpty());
        }

        @Override
        public GroupId id() {
            return real.id();
        }

        @Override
        public Leadership leadership() {
            return real.leadership();
        }

        @Override
        public CompletableFuture<View> read(Consumer<View> early) {
            return real.read(early);
        }

        @Override
        public View localView() {
            return real.localView();
        }

        @Override
        public GroupStatus status() {
            return real.status();
        }
    }

    private record EternalLeader(GroupListener<StreamReply, StreamEffect> real)
            implements GroupListener<StreamReply, StreamEffect> {
        @Override
        public void applied(Position position, List<Outcome<StreamReply, StreamEffect>> outcomes) {
            real.applied(position, outcomes);
        }

        @Override
        public void leading(long term) {
            real.leading(term);
        }

        @Override
        public void following(long term, @Nullable PeerId leader) {}

        @Override
        public void replaced() {
            real.replaced();
        }

        @Override
        public void failed(Throwable cause) {
            real.failed(cause);
        }
    }
}
