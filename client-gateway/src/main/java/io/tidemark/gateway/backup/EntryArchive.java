package io.tidemark.gateway.backup;

import io.tidemark.storage.Bytes;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/** Reads the backup format of nats-server 2.15, which {@link BackupWriter} describes. */
final class EntryArchive implements BackupReader.Archive {
    private static final int MAX_NAME = 1 << 20;
    private static final int MAX_CONTENT = 96 << 20;

    private final ReaderMemory kept;

    EntryArchive(ReaderMemory kept) {
        this.kept = kept;
    }

    /** One archive entry. The end marker has an empty name. */
    private record Entry(Bytes name, long timeNanos, long sequence, Bytes headers, Bytes payload) {
        boolean isEnd() {
            return name.isEmpty();
        }
    }

    @Override
    public BackupContents check(InputStream content) throws IOException {
        List<ArchivedConsumer> consumers = new ArrayList<>();
        long count = 0;
        long last = 0;
        DataInputStream in = new DataInputStream(content);
        Bytes state = begin(in);
        for (Entry entry = next(in); !entry.isEnd(); entry = next(in)) {
            if (entry.sequence() == 0) {
                kept.add((long) entry.name().size() + entry.payload().size());
                consumers.add(consumer(entry, count));
            } else {
                if (entry.sequence() <= last) {
                    throw new BackupException("message sequence " + entry.sequence() + " out of order");
                }
                last = entry.sequence();
                count++;
            }
        }
        return new BackupContents(state, consumers, count, last);
    }

    @Override
    public void messages(InputStream content, BackupReader.MessageSink sink) throws IOException {
        DataInputStream in = new DataInputStream(content);
        begin(in);
        for (Entry entry = next(in); !entry.isEnd(); entry = next(in)) {
            if (entry.sequence() > 0) {
                sink.take(new ArchivedMessage(
                        entry.sequence(), entry.timeNanos(), entry.name(), entry.headers(), entry.payload()));
            }
        }
    }

    private static ArchivedConsumer consumer(Entry entry, long messages) throws BackupException {
        String name = entry.name().utf8();
        if (!name.startsWith(BackupWriter.CONSUMERS) || messages > 0) {
            throw new BackupException("expected a message, found \"" + name + "\"");
        }
        return new ArchivedConsumer(name.substring(BackupWriter.CONSUMERS.length()), entry.payload());
    }

    /** Returns the stream's state. */
    private Bytes begin(DataInputStream in) throws IOException {
        in.skipNBytes(BackupWriter.MAGIC.length);
        Entry first = next(in);
        if (!first.name().utf8().equals(BackupWriter.STATE)) {
            throw new BackupException("expected " + BackupWriter.STATE + " first");
        }
        return first.payload();
    }

    private Entry next(DataInputStream in) throws IOException {
        int nameSize = size(in, MAX_NAME);
        long timeNanos = Varints.signed(in);
        long sequence = Varints.unsigned(in);
        int headerSize = size(in, MAX_CONTENT);
        int payloadSize = size(in, MAX_CONTENT);
        long size = (long) nameSize + headerSize + payloadSize;
        if (sequence == 0) {
            kept.passes(size);
        } else {
            kept.passesMessage(size);
        }
        return new Entry(bytes(in, nameSize), timeNanos, sequence, bytes(in, headerSize), bytes(in, payloadSize));
    }

    private static int size(DataInputStream in, int max) throws IOException {
        long size = Varints.unsigned(in);
        if (size < 0 || size > max) {
            throw new BackupException("an entry's part of " + Long.toUnsignedString(size) + " bytes");
        }
        return (int) size;
    }

    /** Allocates memory as the data arrives, instead of trusting the declared size. */
    private static Bytes bytes(DataInputStream in, int size) throws IOException {
        byte[] read = in.readNBytes(size);
        if (read.length < size) {
            throw new EOFException();
        }
        return Bytes.wrap(read);
    }
}
