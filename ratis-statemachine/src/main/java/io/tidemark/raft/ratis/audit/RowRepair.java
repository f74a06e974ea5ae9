package io.tidemark.raft.ratis.audit;

import com.google.protobuf.ByteString;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.ratis.proto.AuditAnswer;
import io.tidemark.raft.ratis.proto.AuditQuestion;
import io.tidemark.raft.ratis.proto.RowQuestion;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.GroupStore;
import io.tidemark.storage.Store;
import io.tidemark.storage.Table;
import io.tidemark.storage.View;
import io.tidemark.storage.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Replaces a corrupt large value with a copy from another replica. Replicas that have the same row in the describing
 * table have the same value, regardless of their applied indexes. Thread-safe.
 */
final class RowRepair {
    private final List<Table> tables;
    private final Store store;
    private final AuditClient peers;

    RowRepair(List<Table> tables, Store store, AuditClient peers) {
        this.tables = tables;
        this.store = store;
        this.peers = peers;
    }

    /**
     * Returns true if the row is now intact or was deleted in the meantime. The repair is durable after {@link #flush}.
     */
    boolean repair(Replica replica, Table table, Bytes key) throws InterruptedException {
        Table describing = describing(table).orElse(null);
        if (describing == null) {
            return false;
        }
        GroupStore content = replica.store();
        Bytes description = content.get(describing, key);
        Optional<Bytes> value = description == null ? Optional.empty() : fetch(replica, table, key, description);
        AtomicBoolean isSound = new AtomicBoolean();
        replica.betweenEntries(() -> {
            Bytes now = content.get(describing, key);
            if (now == null) {
                isSound.set(true);
            } else if (value.isPresent() && now.equals(description)) {
                WriteBatch batch = content.batch();
                // The range deletion makes the store compact the corrupt value away soon.
                batch.deleteRange(table, key, key.concat(Bytes.wrap(new byte[1])));
                batch.put(table, key, value.get());
                content.write(batch);
                isSound.set(true);
            }
        });
        return isSound.get();
    }

    void flush() {
        store.flush();
    }

    private Optional<Bytes> fetch(Replica replica, Table table, Bytes key, Bytes description)
            throws InterruptedException {
        AuditQuestion question = AuditQuestion.newBuilder()
                .setGroup(replica.id().toString())
                .setRow(RowQuestion.newBuilder()
                        .setTable(table.name())
                        .setKey(ByteString.copyFrom(key.buffer()))
                        .setDescription(ByteString.copyFrom(description.buffer())))
                .build();
        for (PeerId peer : peers.reachable()) {
            Optional<AuditAnswer> answer = peers.ask(peer, question).filter(AuditAnswer::hasRow);
            if (answer.isPresent()) {
                return Optional.of(Bytes.wrap(answer.get().getRow().toByteArray()));
            }
        }
        return Optional.empty();
    }

    /** Serves a row to another replica. Stopped replicas serve rows too, because they may have the only intact copy. */
    Optional<ByteString> give(String group, RowQuestion question) {
        GroupStore content = store.find(group).orElse(null);
        Table table = named(question.getTable()).orElse(null);
        Table describing = table == null ? null : describing(table).orElse(null);
        if (content == null || table == null || describing == null) {
            return Optional.empty();
        }
        Bytes key = Bytes.wrap(question.getKey().toByteArray());
        try (View view = content.view()) {
            return Bytes.wrap(question.getDescription().toByteArray()).equals(view.get(describing, key))
                    ? Optional.ofNullable(view.get(table, key)).map(value -> ByteString.copyFrom(value.buffer()))
                    : Optional.empty();
        }
    }

    Optional<Table> describing(Table table) {
        return named(table.describedBy());
    }

    private Optional<Table> named(String name) {
        return tables.stream().filter(table -> table.name().equals(name)).findFirst();
    }
}
