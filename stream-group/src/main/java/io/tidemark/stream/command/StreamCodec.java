package io.tidemark.stream.command;

import io.tidemark.storage.Bytes;
import io.tidemark.stream.command.proto.EntryRecord;
import io.tidemark.stream.command.proto.ReplyRecord;
import io.tidemark.stream.command.proto.RequestRecord;
import io.tidemark.stream.command.proto.ResponseRecord;

/**
 * Encodes stream commands, replies, requests and responses, using {@code stream.proto}. Equal values always produce the
 * same bytes. Decoded values share the input's array. Decoding throws {@link IllegalArgumentException} if the input is
 * corrupt or contains an unknown value.
 */
public final class StreamCodec {
    private StreamCodec() {}

    /** Implements {@link StreamEntry#encode()}. */
    static Bytes encode(StreamEntry entry) {
        return ProtoBytes.encode(EntryMapping.write(entry));
    }

    /** Decodes a log entry's command. */
    public static StreamEntry decodeEntry(Bytes bytes) {
        return EntryMapping.read(ProtoBytes.parse(EntryRecord.parser(), bytes));
    }

    /** Implements {@link StreamRequest#encode()}. */
    static Bytes encode(StreamRequest request) {
        return ProtoBytes.encode(RequestMapping.write(request));
    }

    /** Decodes a gateway's request. */
    public static StreamRequest decodeRequest(Bytes bytes) {
        return RequestMapping.read(ProtoBytes.parse(RequestRecord.parser(), bytes));
    }

    /** Encodes the response to a request. */
    public static Bytes encode(StreamResponse response) {
        return ProtoBytes.encode(ResponseMapping.write(response));
    }

    /** Decodes the response to a request. */
    public static StreamResponse decodeResponse(Bytes bytes) {
        return ResponseMapping.read(ProtoBytes.parse(ResponseRecord.parser(), bytes));
    }

    /** Encodes a command's reply, which is stored to answer retries. */
    public static Bytes encode(StreamReply reply) {
        return ProtoBytes.encode(ReplyMapping.write(reply));
    }

    /** Decodes a reply that was stored to answer retries. */
    public static StreamReply decodeReply(Bytes bytes) {
        return ReplyMapping.read(ProtoBytes.parse(ReplyRecord.parser(), bytes));
    }
}
