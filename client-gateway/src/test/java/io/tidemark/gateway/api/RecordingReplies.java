package io.tidemark.gateway.api;

import io.tidemark.gateway.api.request.ApiReplies;
import io.tidemark.storage.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Records the messages sent, and reports subscribers on the subjects that the test has registered. */
public final class RecordingReplies implements ApiReplies {
    private final List<Sent> replies = new ArrayList<>();
    private final List<Sent> published = new ArrayList<>();
    private final Set<String> listened = new HashSet<>();

    /** A sent message and its subject. */
    public record Sent(String subject, Bytes headers, Bytes payload) {
        public String text() {
            return headers.utf8() + payload.utf8();
        }
    }

    public void listenTo(String subject) {
        listened.add(subject);
    }

    /** The replies since the last call. */
    public List<Sent> takeReplies() {
        List<Sent> taken = List.copyOf(replies);
        replies.clear();
        return taken;
    }

    /** The events since the last call. */
    public List<Sent> takePublished() {
        List<Sent> taken = List.copyOf(published);
        published.clear();
        return taken;
    }

    @Override
    public void reply(String account, String replySubject, Bytes headers, Bytes payload) {
        replies.add(new Sent(replySubject, headers, payload));
    }

    @Override
    public boolean request(String account, String subject, String reply, Bytes payload) {
        replies.add(new Sent(subject, Bytes.EMPTY, payload));
        return true;
    }

    @Override
    public boolean hasSubscribers(String account, String subject) {
        return listened.contains(subject);
    }

    @Override
    public boolean hasExactSubscription(String account, String subject) {
        return listened.contains(subject);
    }

    @Override
    public boolean isTaken(String account, String subject) {
        return listened.contains(subject);
    }

    @Override
    public void publish(String account, String subject, Bytes payload) {
        published.add(new Sent(subject, Bytes.EMPTY, payload));
    }
}
