package io.tidemark.node.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.gateway.backup.ArchivedMessage;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.message.ChainHead;
import io.tidemark.stream.model.message.ChainLink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ChainCheckTest {
    private final List<ArchivedMessage> messages = chain("a", "b", "c", "d");
    private final ChainHead head = head(messages.get(3));

    /** The value was computed with Python's hashlib, from the description in docs/streams.md. */
    @Test
    void theHashIsTheDocumentedOne() {
        assertThat(head(messages.get(0)).hash())
                .isEqualTo("e099035884c417d75c2bcf94c4da5c274ac157328b85d015ea8f9b8b6fb06d96");
    }

    @Test
    void anUnchangedChainPassesAlsoWithoutItsFront() throws IOException {
        assertThat(check(messages, head, head(messages.get(1))).unreachable()).isEmpty();
        assertThat(check(messages.subList(2, 4), head, head(messages.get(1))).unreachable())
                .isEmpty();
        assertThat(check(List.of(), head, head).unreachable()).isEmpty();
        assertThat(check(messages.subList(3, 4), head, head(messages.get(1))).unreachable())
                .containsExactly(head(messages.get(1)));
    }

    @Test
    void aChangeOfAnyFieldIsFoundAtItsSequence() {
        ArchivedMessage second = messages.get(1);
        Bytes other = Bytes.utf8("other");
        Bytes moreHeaders = Bytes.utf8(second.headers().utf8().replace("NATS/1.0", "NATS/1.0\r\nA: b"));
        for (ArchivedMessage changed : List.of(
                new ArchivedMessage(2, 7, second.subject(), second.headers(), second.payload()),
                new ArchivedMessage(2, second.timeNanos(), other, second.headers(), second.payload()),
                new ArchivedMessage(2, second.timeNanos(), second.subject(), moreHeaders, second.payload()),
                new ArchivedMessage(2, second.timeNanos(), second.subject(), Bytes.EMPTY, second.payload()),
                new ArchivedMessage(2, second.timeNanos(), second.subject(), second.headers(), other),
                chain("a", "other").get(1))) {
            messages.set(1, changed);

            assertThatThrownBy(() -> check(messages, head)).hasMessageStartingWith("BROKEN at sequence 2:");
        }
    }

    @Test
    void aMissingMessageIsNamed() {
        assertThatThrownBy(() -> check(List.of(messages.get(0), messages.get(2)), head))
                .hasMessageStartingWith("BROKEN at sequence 2:");
        assertThatThrownBy(() -> check(messages.subList(0, 3), head)).hasMessageStartingWith("BROKEN at sequence 4:");
    }

    @Test
    void aRewrittenOrShortenedChainIsFoundOnlyWithANotedHead() throws IOException {
        List<ArchivedMessage> rewritten = chain("a", "other", "c", "d");
        check(rewritten, head(rewritten.get(3)));

        assertThatThrownBy(() ->
                        check(rewritten, head(rewritten.get(3)), head(messages.get(0)), head(messages.get(2)), head))
                .hasMessageStartingWith("BROKEN at sequence 3:");
        assertThatThrownBy(() -> check(messages.subList(0, 2), head(messages.get(1)), head))
                .hasMessageStartingWith("BROKEN at sequence 3:");
    }

    private static ChainCheck check(List<ArchivedMessage> stored, ChainHead claimed, ChainHead... noted)
            throws IOException {
        ChainCheck check = new ChainCheck(List.of(noted));
        for (ArchivedMessage message : stored) {
            check.next(message);
        }
        check.end(claimed);
        return check;
    }

    private static List<ArchivedMessage> chain(String... bodies) {
        List<ArchivedMessage> chain = new ArrayList<>();
        String previous = ChainLink.NO_HASH;
        for (String body : bodies) {
            long sequence = chain.size() + 1L;
            ChainLink link = ChainLink.after(
                    previous, sequence, 1000 * sequence, Bytes.utf8("s"), Bytes.EMPTY, Bytes.utf8(body));
            chain.add(
                    new ArchivedMessage(sequence, 1000 * sequence, Bytes.utf8("s"), link.headers(), Bytes.utf8(body)));
            previous = link.hash();
        }
        return chain;
    }

    private static ChainHead head(ArchivedMessage message) {
        return new ChainHead(
                message.sequence(),
                Objects.requireNonNull(ChainLink.of(message.headers())).hash());
    }
}
