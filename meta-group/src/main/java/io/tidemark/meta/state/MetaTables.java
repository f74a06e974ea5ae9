package io.tidemark.meta.state;

import io.tidemark.meta.command.ClusterRow;
import io.tidemark.meta.command.MetaCommand;
import io.tidemark.meta.command.RecoveryCodec;
import io.tidemark.meta.command.RowCodec;
import io.tidemark.meta.image.GroupRecovery;
import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.MetaImage.NodeEntry;
import io.tidemark.meta.image.MetaImage.StreamAssignment;
import io.tidemark.meta.image.MetaImage.Tombstone;
import io.tidemark.meta.image.Recoveries;
import io.tidemark.meta.image.StreamId;
import io.tidemark.meta.image.Templates;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.PeerId;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import io.tidemark.storage.Cursor;
import io.tidemark.storage.Reads;
import io.tidemark.storage.Table;
import io.tidemark.stream.model.config.DesiredConsumer;
import io.tidemark.stream.model.config.DesiredConsumers;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The key layout of the meta group's state: one table, with a prefix letter for each kind of row.
 *
 * <pre>
 *   key                                    value
 *   c                                      ClusterRow
 *   e  template id                         StreamTemplate
 *   g                                      generation (8)      of the meta group's last recovery
 *   l  peer id                             -             declared lost
 *   n  node name                           NodeEntry
 *   o  revision (8)                        DeduplicationRow       the command that created it
 *   p  group id                            GroupRecovery
 *   r  peer id                             -             removed permanently
 *   s  stream number (4)                   StreamRow
 *   t  stream id                           Tombstone
 *   u  stream number (4), consumer name    ConsumerRow
 * </pre>
 */
public final class MetaTables {
    public static final Table META = new Table("meta", Table.Values.SMALL);

    static final Bytes CLUSTER = Bytes.utf8("c");
    static final Bytes GENERATION = Bytes.utf8("g");
    private static final Bytes LOST_PEERS = Bytes.utf8("l");
    private static final Bytes RECOVERIES = Bytes.utf8("p");
    private static final Bytes TEMPLATES = Bytes.utf8("e");
    private static final Bytes NODES = Bytes.utf8("n");
    private static final Bytes ONCE = Bytes.utf8("o");
    private static final Bytes REMOVED_PEERS = Bytes.utf8("r");
    private static final Bytes STREAMS = Bytes.utf8("s");
    private static final Bytes TOMBSTONES = Bytes.utf8("t");
    private static final Bytes CONSUMERS = Bytes.utf8("u");

    private MetaTables() {}

    static Bytes node(String name) {
        return NODES.concat(Bytes.utf8(name));
    }

    static Bytes template(StreamTemplate template) {
        return TEMPLATES.concat(Bytes.utf8(template.id()));
    }

    static Bytes once(long revision) {
        return ONCE.concat(new BytesWriter(8).i64(revision).toBytes());
    }

    static Bytes removedPeer(PeerId peer) {
        return REMOVED_PEERS.concat(Bytes.utf8(peer.toString()));
    }

    static Bytes lostPeer(PeerId peer) {
        return LOST_PEERS.concat(Bytes.utf8(peer.toString()));
    }

    static Bytes recovery(GroupId group) {
        return RECOVERIES.concat(Bytes.utf8(group.toString()));
    }

    static Bytes stream(int number) {
        return STREAMS.concat(new BytesWriter(4).i32(number).toBytes());
    }

    static Bytes tombstone(StreamId id) {
        return TOMBSTONES.concat(Bytes.utf8(id.value()));
    }

    static Bytes consumers(int stream) {
        return CONSUMERS.concat(new BytesWriter(4).i32(stream).toBytes());
    }

    static Bytes consumer(int stream, String name) {
        return consumers(stream).concat(Bytes.utf8(name));
    }

    static ClusterRow cluster(Reads reads) {
        Bytes row = reads.get(META, CLUSTER);
        return row == null ? ClusterRow.EMPTY : RowCodec.decodeCluster(row);
    }

    /** Builds the image from the rows. */
    public static MetaImage image(Reads reads) {
        ClusterRow cluster = cluster(reads);
        TreeMap<String, NodeEntry> nodes = new TreeMap<>();
        each(reads, NODES, (key, value) -> {
            NodeEntry node = RowCodec.decodeNode(value);
            nodes.put(node.name(), node);
        });
        TreeMap<Integer, DesiredConsumers> consumers = new TreeMap<>();
        each(reads, CONSUMERS, (key, value) -> {
            DesiredConsumer consumer = RowCodec.decodeConsumer(value);
            consumers.compute(
                    new BytesReader(key).i32(),
                    (number, others) -> (others == null ? DesiredConsumers.NONE : others).with(consumer));
        });
        TreeMap<Integer, StreamAssignment> streams = new TreeMap<>();
        each(reads, STREAMS, (key, value) -> {
            int number = new BytesReader(key).i32();
            DesiredConsumers of = consumers.getOrDefault(number, DesiredConsumers.NONE);
            streams.put(number, RowCodec.decodeStream(value, of));
        });
        SortedMap<StreamId, Tombstone> tombstones = Change.sortedById();
        each(reads, TOMBSTONES, (key, value) -> {
            Tombstone tombstone = RowCodec.decodeTombstone(value);
            tombstones.put(tombstone.id(), tombstone);
        });
        return new MetaImage(
                        cluster.revision(),
                        cluster.clusterId(),
                        cluster.featureLevel(),
                        cluster.lastStreamNumber(),
                        Collections.unmodifiableMap(nodes),
                        Collections.unmodifiableMap(streams),
                        Collections.unmodifiableMap(tombstones))
                .with(recoveries(reads))
                .with(templates(reads));
    }

    private static Templates templates(Reads reads) {
        List<StreamTemplate> rows = new ArrayList<>();
        each(reads, TEMPLATES, (key, value) -> rows.add(RowCodec.decodeTemplate(value)));
        Templates templates = Templates.NONE;
        for (StreamTemplate template : rows) {
            templates = templates.with(template);
        }
        return templates;
    }

    private static Recoveries recoveries(Reads reads) {
        Bytes generation = reads.get(META, GENERATION);
        Set<PeerId> lost = new TreeSet<>();
        each(reads, LOST_PEERS, (key, value) -> lost.add(PeerId.parse(key.utf8())));
        Map<GroupId, GroupRecovery> pending = new LinkedHashMap<>();
        each(
                reads,
                RECOVERIES,
                (key, value) -> pending.put(GroupId.parse(key.utf8()), RecoveryCodec.decodeRecovery(value)));
        return new Recoveries(generation == null ? 0 : new BytesReader(generation).i64(), lost, pending);
    }

    /** The revision of the rows. */
    public static long revision(Reads reads) {
        return cluster(reads).revision();
    }

    /** True if the peer was permanently removed from the cluster. */
    public static boolean wasRemoved(Reads reads, PeerId peer) {
        return reads.get(META, removedPeer(peer)) != null;
    }

    /** True if a stream was ever created. */
    public static boolean everHeldStream(Reads reads) {
        return cluster(reads).lastStreamNumber() > 0;
    }

    /** Whether a duplicate of the command has already changed something. */
    public static boolean wasDone(Reads reads, MetaCommand.Deduplicated command) {
        long revision = revision(reads);
        return CommandDeduplication.canTell(command, revision)
                && CommandDeduplication.answer(reads, command, revision).isPresent();
    }

    private static void each(Reads reads, Bytes prefix, BiConsumer<Bytes, Bytes> row) {
        try (Cursor cursor = reads.scan(META, prefix, prefix.prefixEnd())) {
            while (cursor.next()) {
                row.accept(cursor.key().slice(prefix.size(), cursor.key().size()), cursor.value());
            }
        }
    }
}
