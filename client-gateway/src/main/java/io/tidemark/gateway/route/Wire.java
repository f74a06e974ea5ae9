package io.tidemark.gateway.route;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.gateway.route.proto.Hello;
import io.tidemark.gateway.route.proto.RouteItem;
import io.tidemark.gateway.subject.interest.Links.Delivery;
import io.tidemark.gateway.subject.interest.Message;
import io.tidemark.meta.bootstrap.Announcement;
import io.tidemark.raft.FeatureLevels;
import io.tidemark.raft.PeerId;
import io.tidemark.raft.UnavailableException;
import io.tidemark.storage.Bytes;
import io.tidemark.storage.BytesReader;
import io.tidemark.storage.BytesWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The wire format of links. A frame is a sequence of items, each with a kind, a length and a body. Messages, calls and
 * replies have a custom format that is read in place; everything else is a {@link RouteItem}.
 */
final class Wire {
    /** The maximum frame size. A larger frame closes the link. */
    static final int MAX_FRAME_BYTES = 80 << 20;

    /**
     * The maximum size of a message, request or response. It leaves room in the frame for the item's own fields and for
     * earlier items.
     */
    static final int MAX_BODY_BYTES = MAX_FRAME_BYTES - (1 << 20);

    private static final int ITEM = 1;
    static final int MESSAGE = 2;
    private static final int CALL = 3;
    private static final int REPLY = 4;
    private static final int LENGTH_BYTES = 4;

    /** The size of an item's kind and length. */
    static final int HEAD_BYTES = 1 + LENGTH_BYTES;

    private Wire() {}

    /** Receives a frame's items, in order. */
    interface Reader {
        void item(RouteItem item);

        /** Messages that the reader takes from {@code followers} aren't passed to it again. */
        default void message(Delivery delivery, MessageRunReader runReader) {}

        default void call(long id, int service, Bytes request) {}

        /** {@code failure} is 0 on success. */
        default void reply(long id, int failure, Bytes answer) {}
    }

    /** The failure of a single oversized call, which would otherwise close the link for all other traffic. */
    static UnavailableException tooLarge(UnavailableException.Reason reason, String what, int bytes) {
        return new UnavailableException(
                reason,
                what + " of " + bytes + " bytes is too large for a link between nodes: " + MAX_BODY_BYTES + " at most");
    }

    static Consumer<BytesWriter> item(RouteItem item) {
        return out -> write(out, ITEM, body -> body.bytes(Bytes.wrap(item.toByteArray())));
    }

    static Consumer<BytesWriter> call(long id, int service, Bytes request) {
        return out -> write(out, CALL, body -> body.varint(id).u8(service).bytes(request));
    }

    /** If {@code failure} isn't 0, {@code answer} is the error text. */
    static Consumer<BytesWriter> reply(long id, int failure, Bytes answer) {
        return out -> write(out, REPLY, body -> body.varint(id).u8(failure).bytes(answer));
    }

    private static void write(BytesWriter out, int kind, Consumer<BytesWriter> body) {
        int length = begin(out, kind);
        body.accept(out);
        end(out, length);
    }

    private static int begin(BytesWriter out, int kind) {
        out.u8(kind).i32(0);
        return out.size() - LENGTH_BYTES;
    }

    private static void end(BytesWriter out, int length) {
        out.setI32(length, out.size() - length - LENGTH_BYTES);
    }

    /**
     * Passes a frame's items to the reader until {@code isOver}. Throws {@link IllegalArgumentException} if the frame
     * is malformed.
     */
    static void read(Bytes frame, Texts texts, Reader reader, BooleanSupplier isOver) {
        BytesReader in = new BytesReader(frame);
        MessageRunReader runReader = new MessageRunReader(frame);
        while (in.remaining() > 0 && !isOver.getAsBoolean()) {
            int kind = in.u8();
            Bytes item = in.bytes(in.i32());
            BytesReader body = new BytesReader(item);
            switch (kind) {
                case ITEM -> reader.item(parse(body.rest()));
                case MESSAGE -> {
                    Delivery delivery = delivery(body, texts);
                    runReader.follow(item);
                    reader.message(delivery, runReader);
                    in.bytes(runReader.takenOfFrame());
                }
                case CALL -> reader.call(body.varint(), body.u8(), body.rest());
                case REPLY -> reader.reply(body.varint(), body.u8(), body.rest());
                default -> throw new IllegalArgumentException("unknown kind of item " + kind);
            }
        }
    }

    private static RouteItem parse(Bytes bytes) {
        try {
            return RouteItem.parseFrom(bytes.buffer());
        } catch (InvalidProtocolBufferException bad) {
            throw new IllegalArgumentException(bad);
        }
    }

    /** Encodes messages. Strings that repeat in consecutive messages are encoded once. Guarded by its owner. */
    static final class Encoder {
        private final Encoded account = new Encoded();
        private final Encoded to = new Encoded();
        private final Encoded subject = new Encoded();

        void write(BytesWriter out, Delivery delivery) {
            Message message = delivery.message();
            int length = begin(out, MESSAGE);
            account.write(out, delivery.account());
            to.write(out, delivery.to());
            // Empty if the message's subject equals the matched subject.
            subject.write(out, message.subject().equals(delivery.to()) ? "" : message.subject());
            text(out, message.reply());
            out.u8(delivery.hops() << 1 | (delivery.plain() ? 1 : 0))
                    .varint(delivery.queues().size());
            for (String queue : delivery.queues()) {
                text(out, queue);
            }
            text(out, delivery.leaf());
            out.varint(message.headers().size()).bytes(message.headers()).bytes(message.payload());
            end(out, length);
        }
    }

    private static final class Encoded {
        private String text = "";
        private byte[] bytes = {};

        private void write(BytesWriter out, String next) {
            if (!next.equals(text)) {
                text = next;
                bytes = next.getBytes(StandardCharsets.UTF_8);
            }
            out.varint(bytes.length).bytes(bytes, 0, bytes.length);
        }
    }

    private static void text(BytesWriter out, String text) {
        if (text.isEmpty()) {
            out.u8(0);
            return;
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.varint(bytes.length).bytes(bytes, 0, bytes.length);
    }

    private static Delivery delivery(BytesReader in, Texts texts) {
        String account = texts.account.read(in);
        String to = texts.to.read(in);
        String subject = texts.subject.read(in);
        Bytes replyTo = size(in);
        String reply = replyTo.isEmpty() ? "" : replyTo.utf8();
        int flags = in.u8();
        List<String> queues = queues(in);
        Bytes leaf = size(in);
        Bytes headers = size(in);
        Message message = new Message(subject.isEmpty() ? to : subject, reply, headers, in.rest());
        return new Delivery(
                account, to, (flags & 1) != 0, queues, flags >> 1, message, leaf.isEmpty() ? "" : leaf.utf8());
    }

    private static List<String> queues(BytesReader in) {
        int count = (int) in.varint();
        if (count == 0) {
            return List.of();
        }
        List<String> queues = new ArrayList<>(Math.min(count, 16));
        for (int i = 0; i < count; i++) {
            queues.add(size(in).utf8());
        }
        return queues;
    }

    /** Reads a length-prefixed byte string. */
    private static Bytes size(BytesReader in) {
        return in.bytes(Math.toIntExact(in.varint()));
    }

    /**
     * Caches strings that repeat in one link's consecutive messages, so that they are decoded once. Owned by the link's
     * thread.
     */
    static final class Texts {
        private final Repeated account = new Repeated();
        private final Repeated to = new Repeated();
        private final Repeated subject = new Repeated();
    }

    private static final class Repeated {
        private Bytes bytes = Bytes.EMPTY;
        private String text = "";

        private String read(BytesReader in) {
            Bytes next = size(in);
            if (!next.equals(bytes)) {
                bytes = Bytes.wrap(next.toArray());
                text = next.utf8();
            }
            return text;
        }
    }

    static RouteItem hello(String clusterName, boolean isHostGuessed, Announcement mine) {
        return RouteItem.newBuilder()
                .setHello(Hello.newBuilder()
                        .setClusterName(clusterName)
                        .setProcess(mine.process())
                        .setHostGuessed(isHostGuessed)
                        .setNode(mine.id().node())
                        .setIncarnation(mine.id().incarnation())
                        .setStanding(code(mine.standing()))
                        .setClusterId(mine.clusterId())
                        .setWaitsFor(mine.waitsFor())
                        .setRaftAddress(mine.raftAddress())
                        .setRouteAddress(mine.routeAddress())
                        .setClientAddress(mine.clientAddress())
                        .setFeatureLevel(mine.levels().newest())
                        .setOldestFeatureLevel(mine.levels().oldest())
                        .setOlderCopy(mine.isOlderCopy())
                        .setGeneration(mine.generation())
                        .setLeaving(mine.isLeaving()))
                .build();
    }

    /** @param seenAt the remote host of the node's connection; empty if unknown */
    static Announcement announcement(Hello hello, String seenAt) {
        Announcement received = announcement(hello);
        return hello.getHostGuessed() && !seenAt.isEmpty() ? received.at(seenAt) : received;
    }

    private static Announcement announcement(Hello hello) {
        return new Announcement(
                new PeerId(hello.getNode(), hello.getIncarnation()),
                hello.getProcess(),
                standing(hello.getStanding()),
                hello.getClusterId(),
                hello.getWaitsFor(),
                hello.getRaftAddress(),
                hello.getRouteAddress(),
                hello.getClientAddress(),
                new FeatureLevels(
                        hello.getOldestFeatureLevel() == 0 ? hello.getFeatureLevel() : hello.getOldestFeatureLevel(),
                        hello.getFeatureLevel()),
                hello.getOlderCopy(),
                hello.getGeneration(),
                hello.getLeaving());
    }

    /**
     * The wire code of a failure; 0 means success. The codes are part of the format: append new ones, never renumber.
     */
    static int code(UnavailableException.Reason reason) {
        return switch (reason) {
            case NOT_LEADER -> 1;
            case OVERLOADED -> 2;
            case DISK_FULL -> 3;
            case NOT_HOSTED -> 4;
            case UNREACHABLE -> 5;
            case UNKNOWN_OUTCOME -> 6;
            case DEADLINE -> 7;
        };
    }

    /** An unknown code maps to the weakest claim, an unknown outcome. */
    static UnavailableException.Reason reason(int code) {
        for (UnavailableException.Reason reason : UnavailableException.Reason.values()) {
            if (code(reason) == code) {
                return reason;
            }
        }
        return UnavailableException.Reason.UNKNOWN_OUTCOME;
    }

    private static int code(Announcement.Standing standing) {
        return switch (standing) {
            case WAITING -> 0;
            case YIELDING -> 1;
            case MEMBER -> 2;
        };
    }

    private static Announcement.Standing standing(int code) {
        return switch (code) {
            case 0 -> Announcement.Standing.WAITING;
            case 1 -> Announcement.Standing.YIELDING;
            default -> Announcement.Standing.MEMBER;
        };
    }
}
