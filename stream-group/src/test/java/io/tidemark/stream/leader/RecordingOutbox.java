package io.tidemark.stream.leader;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.MessageRun;
import io.tidemark.stream.port.Outbox;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An outbox that records sent messages. Every subject has a subscriber unless it was silenced. */
public final class RecordingOutbox implements Outbox {
    final List<Sent> sent = new ArrayList<>();
    final Set<String> silent = new HashSet<>();
    final Set<String> full = new HashSet<>();

    /** Subjects that have a subscriber on another node. */
    public final Set<String> away = new HashSet<>();

    /** Whether messages are accepted in runs, and how many were. */
    public boolean takesRuns = true;

    public int inRuns;

    /** A message sent to a client. */
    public record Sent(
            String to, @Nullable String queue, String subject, String reply, String headers, String payload) {
        public boolean isStatus() {
            return headers.startsWith("NATS/1.0 ");
        }

        /** The status line's text. */
        String status() {
            return headers.substring("NATS/1.0 ".length(), headers.indexOf("\r\n"));
        }

        /** A token of the ack subject, counted from 0. */
        public String token(int index) {
            return reply.split("\\.")[index];
        }

        public long streamSequence() {
            return Long.parseLong(token(5));
        }

        @Override
        public String toString() {
            String text = isStatus()
                    ? status()
                    : reply.startsWith("$JS.ACK") ? subject + "#" + token(5) + " x" + token(4) : "confirmed";
            return to + ": " + text;
        }
    }

    /** The messages sent since the last call. */
    public List<Sent> take() {
        List<Sent> taken = List.copyOf(sent);
        sent.clear();
        return taken;
    }

    @Override
    public boolean deliver(
            String account,
            String to,
            @Nullable String queue,
            String subject,
            String reply,
            Bytes headers,
            Bytes payload) {
        if (silent.contains(to)) {
            return false;
        }
        sent.add(new Sent(to, queue, subject, reply, headers.utf8(), payload.utf8()));
        return true;
    }

    @Override
    public void deliver(String account, String to, MessageRun run) {
        if (takesRuns) {
            int before = sent.size();
            Outbox.super.deliver(account, to, run);
            inRuns += sent.size() - before;
        }
    }

    @Override
    public boolean hasInterest(String account, String subject, @Nullable String queue) {
        return !silent.contains(subject);
    }

    @Override
    public boolean hasRoom(String account, String subject) {
        return !full.contains(subject);
    }

    @Override
    public boolean staysHere(String account, String subject) {
        return !away.contains(subject);
    }

    @Override
    public void publish(String account, String subject, Bytes headers, Bytes payload) {
        sent.add(new Sent(subject, null, subject, "", "", payload.utf8()));
    }

    @Override
    public AutoCloseable watch(String account, String subject, Runnable onChange) {
        return () -> {};
    }
}
