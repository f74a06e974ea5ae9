package io.tidemark.gateway;

import io.tidemark.gateway.api.request.ApiReplies;
import io.tidemark.gateway.subject.SubjectOutbox;
import io.tidemark.storage.Bytes;

/** Sends the JetStream API's replies and events through the outbox. */
public record OutboxReplies(SubjectOutbox outbox) implements ApiReplies {
    @Override
    public void reply(String account, String replySubject, Bytes headers, Bytes payload) {
        outbox.publish(account, replySubject, headers, payload);
    }

    @Override
    public boolean request(String account, String subject, String reply, Bytes payload) {
        return outbox.deliver(account, subject, null, subject, reply, Bytes.EMPTY, payload);
    }

    @Override
    public boolean hasSubscribers(String account, String subject) {
        return outbox.hasInterest(account, subject, null);
    }

    @Override
    public boolean hasExactSubscription(String account, String subject) {
        return outbox.hasExactSubscription(account, subject);
    }

    @Override
    public boolean isTaken(String account, String subject) {
        return outbox.isTaken(account, subject);
    }

    @Override
    public void publish(String account, String subject, Bytes payload) {
        outbox.publish(account, subject, payload);
    }
}
