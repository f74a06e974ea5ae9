package io.tidemark.node.recovery;

import io.tidemark.gateway.backup.ArchivedConsumer;
import io.tidemark.gateway.backup.ArchivedMessage;
import io.tidemark.gateway.backup.BackupWriter;
import io.tidemark.gateway.json.api.BackupJson;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.DurableFiles;
import io.tidemark.storage.StorageException;
import io.tidemark.stream.model.StreamState;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.config.StreamConfig.Storage;
import io.tidemark.stream.state.StoredStream;
import io.tidemark.stream.state.consumer.ConsumerSnapshot;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A backup directory that {@code nats stream restore} takes.
 *
 * @param gaps describes each part of the stream that couldn't be read
 */
record StreamBackup(long messages, int consumers, List<String> gaps) {
    private static final String ARCHIVE = "stream.tar.s2";
    private static final String DESCRIPTION = "backup.json";

    /** The description is written last, so an interrupted backup can't be restored. */
    static StreamBackup write(StoredStream stream, Path directory) throws IOException {
        DurableFiles.createDirectories(directory);
        List<String> gaps = new ArrayList<>();
        List<ConsumerSnapshot> consumers = consumers(stream, gaps);
        StreamState state = stream.totals();
        long nowNanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
        AtomicLong messages = new AtomicLong();
        Path archive = directory.resolve(ARCHIVE);
        try (OutputStream file =
                        new BufferedOutputStream(Files.newOutputStream(archive, StandardOpenOption.CREATE_NEW));
                BackupWriter writer = new BackupWriter(file, BackupJson.state(state, consumers.size()), nowNanos)) {
            for (ConsumerSnapshot consumer : consumers) {
                Bytes definition = BackupJson.consumer(
                        consumer.config(),
                        consumer.position().floorStream(),
                        consumer.position().floorConsumer(),
                        state.lastSequence());
                writer.consumer(new ArchivedConsumer(consumer.config().name(), definition), nowNanos);
            }
            List<StoredStream.Span> unreadable = stream.read(message -> {
                writer.message(ArchivedMessage.of(message));
                messages.incrementAndGet();
            });
            unreadable.forEach(span -> gaps.add("sequences " + span.first() + " to " + span.last() + " can't be read"));
        }
        DurableFiles.sync(archive);
        // The nats CLI restores no memory streams.
        StreamConfig config = stream.shownConfig().withStorage(Storage.FILE);
        DurableFiles.write(
                directory.resolve(DESCRIPTION),
                BackupJson.description(config, state, consumers.size()).utf8());
        return new StreamBackup(messages.get(), consumers.size(), gaps);
    }

    private static List<ConsumerSnapshot> consumers(StoredStream stream, List<String> gaps) {
        try {
            return stream.consumers();
        } catch (StorageException e) {
            gaps.add("the consumers can't be read: " + e.getMessage());
            return List.of();
        }
    }
}
