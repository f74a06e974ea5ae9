package io.tidemark.stream.model.message;

import io.tidemark.stream.model.Text;
import io.tidemark.stream.model.config.ChainRules;
import io.tidemark.stream.model.config.StreamConfig;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The sequence and hash of the newest message of a tamper-evident stream. Its text is {@code SEQUENCE:HASH}. */
public record ChainHead(long sequence, String hash) {
    /** The head of a stream that has never stored a message. */
    public static final ChainHead START = new ChainHead(0, ChainLink.NO_HASH);

    /** Empty if the text isn't a head. */
    public static Optional<ChainHead> parse(String text) {
        int colon = text.indexOf(':');
        if (colon < 0 || !ChainLink.isHash(text.substring(colon + 1))) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ChainHead(Text.parseLong(text.substring(0, colon)), text.substring(colon + 1)))
                    .filter(head -> head.sequence >= 0);
        } catch (NumberFormatException notANumber) {
            return Optional.empty();
        }
    }

    /** The head in the config's metadata; empty if there is none. */
    public static Optional<ChainHead> of(StreamConfig config) {
        return parse(config.metadata().getOrDefault(ChainRules.HEAD_KEY, ""));
    }

    /** The config as clients see it, with this head in its metadata. */
    public StreamConfig shownIn(StreamConfig config) {
        Map<String, String> metadata = new TreeMap<>(config.metadata());
        metadata.put(ChainRules.HEAD_KEY, toString());
        return config.withMetadata(metadata);
    }

    @Override
    public String toString() {
        return sequence + ":" + hash;
    }
}
