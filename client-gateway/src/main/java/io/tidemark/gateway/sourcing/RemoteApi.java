package io.tidemark.gateway.sourcing;

import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.subject.InternalSubscriber;
import io.tidemark.gateway.subject.SubjectRouter;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.gateway.wire.RandomName;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.subject.Subject;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A client of the JetStream API of another server or cluster. Its messages pass the account's imports and the
 * permissions of leaf node connections, and never reach this cluster's own API. Thread-safe.
 *
 * @param prefix replaces {@code $JS.API}
 */
record RemoteApi(SubjectRouter router, String account, String prefix) {
    private static final long TIMEOUT_SECONDS = 10;
    private static final int TOKEN_LENGTH = 12;

    /** A response, which may be an API error. */
    record Response(Bytes headers, JsonObject body) {
        boolean is(JetStreamApiError error) {
            return body.object("error").number("err_code", 0) == error.errorCode();
        }

        String error() {
            return body.object("error").text("description");
        }

        /** Throws {@link IllegalStateException} with the description of an error. */
        JsonObject orThrow() {
            if (body.hasObject("error")) {
                throw new IllegalStateException(error());
            }
            return body;
        }
    }

    /** A token that makes a subject or a name unique. */
    static String uniqueToken() {
        return RandomName.of(TOKEN_LENGTH);
    }

    /** Fails with {@link IllegalStateException} and the reason if no API responds. */
    CompletableFuture<Response> request(String operation, Bytes headers, Bytes body) {
        String subject = prefix + "." + operation;
        if (!Subject.isValid(subject)) {
            return CompletableFuture.failedFuture(new IllegalStateException("invalid API subject \"" + subject + "\""));
        }
        // Permissions that were written for nats-server allow this prefix.
        String inbox = "$JSC.R." + uniqueToken();
        CompletableFuture<Message> reply = new CompletableFuture<>();
        Runnable unsubscribe = new InternalSubscriber(router, reply::complete).subscribe(account, inbox);
        if (!send(new Message(subject, inbox, headers, body))) {
            reply.cancel(false);
        }
        return reply.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).handle((message, failure) -> {
            unsubscribe.run();
            if (failure instanceof TimeoutException) {
                throw new IllegalStateException("no response from \"" + prefix + "\" within " + TIMEOUT_SECONDS + " s");
            }
            if (failure != null || message.payload().isEmpty()) {
                throw new IllegalStateException(
                        "no account offers its API as \"" + prefix + "\", and no leaf node connection leads to it");
            }
            return new Response(
                    message.headers(),
                    JsonObject.read(message.payload().toArray())
                            .orElseThrow(() ->
                                    new IllegalStateException("the response from \"" + prefix + "\" is not JSON")));
        });
    }

    CompletableFuture<Response> request(String operation) {
        return request(operation, Bytes.EMPTY, Bytes.EMPTY);
    }

    /** Returns false if the subject has no subscriber. */
    boolean send(Message message) {
        return router.send(router.cacheFor(account), message);
    }
}
