package io.tidemark.stream.state.append;

import io.tidemark.storage.Bytes;
import io.tidemark.storage.Reads;
import io.tidemark.stream.command.ApplyVersion;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StreamConfig;
import io.tidemark.stream.model.message.HeaderBlock;
import io.tidemark.stream.model.message.MessageBlock;
import io.tidemark.stream.model.message.StoredMessage;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.state.content.StreamContent;
import io.tidemark.stream.state.header.MessageTtl;
import io.tidemark.stream.state.header.PublishHeaders;
import io.tidemark.stream.state.header.ScheduleTimes;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Message schedules. A subject holds at most one schedule, which stays until replaced or purged. When a schedule is
 * due, the stream publishes a message to the schedule's target subject.
 */
final class Schedules {
    private static final String PURGE = "purge";
    private static final int MAX_PATTERN_LENGTH = 1024;

    private Schedules() {}

    /** Validates a schedule, or a message that names a schedule in {@code Nats-Scheduler}. Returns null if valid. */
    static @Nullable Rejected validate(
            StreamContent content, Reads reads, long nowNanos, Bytes subject, PublishHeaders headers) {
        StreamConfig config = content.config;
        if (headers.schedule != null) {
            Rejected refusal = validateSchedule(content, nowNanos, subject.utf8(), headers);
            if (refusal != null) {
                return refusal;
            }
        }
        if (headers.scheduler == null && headers.scheduleNext == null) {
            return null;
        }
        if (headers.scheduler == null
                || !PURGE.equals(headers.scheduleNext)
                || (content.appliesAtLeast(ApplyVersion.FORMAT_7) && !Subject.isLiteral(headers.scheduler))) {
            return JetStreamApiError.MESSAGE_SCHEDULER_INVALID.rejected();
        }
        if (!config.features().allowSchedules()) {
            return JetStreamApiError.MESSAGE_SCHEDULES_DISABLED.rejected();
        }
        Bytes scheduler = Bytes.utf8(headers.scheduler);
        StoredMessage last = content.last(reads, scheduler);
        boolean isForeign = last != null && PublishHeaders.scan(last.headers()).schedule == null;
        return isForeign || scheduler.equals(subject) ? JetStreamApiError.MESSAGE_SCHEDULER_INVALID.rejected() : null;
    }

    private static @Nullable Rejected validateSchedule(
            StreamContent content, long nowNanos, String subject, PublishHeaders headers) {
        StreamConfig config = content.config;
        if (!config.features().allowSchedules()) {
            return JetStreamApiError.MESSAGE_SCHEDULES_DISABLED.rejected();
        }
        if (headers.scheduleTimeZone != null
                && content.zones.known(headers.scheduleTimeZone, nowNanos).isEmpty()) {
            return JetStreamApiError.SCHEDULE_TIME_ZONE_INVALID.rejected();
        }
        boolean isTooLong = content.appliesAtLeast(ApplyVersion.FORMAT_7)
                && String.valueOf(headers.schedule).length() > MAX_PATTERN_LENGTH;
        ScheduleTimes times = isTooLong ? null : times(content, headers, nowNanos);
        if (times == null || times.next(nowNanos) == 0) {
            return JetStreamApiError.SCHEDULE_PATTERN_INVALID.rejected();
        }
        if (headers.scheduleTtl != null) {
            if (!MessageTtl.isValid(headers.scheduleTtl)) {
                return JetStreamApiError.SCHEDULE_TTL_INVALID.rejected();
            }
            if (!config.permissions().allowMessageTtl()) {
                return JetStreamApiError.MESSAGE_TTL_DISABLED.rejected();
            }
        }
        String target = headers.scheduleTarget;
        if (target == null || target.equals(subject) || !isOwn(content, target)) {
            return JetStreamApiError.SCHEDULE_TARGET_INVALID.rejected();
        }
        String source = headers.scheduleSource;
        if (source != null && (source.equals(target) || source.equals(subject) || !isOwn(content, source))) {
            return JetStreamApiError.SCHEDULE_SOURCE_INVALID.rejected();
        }
        boolean isRolledUp = (headers.scheduleRollup == null || headers.scheduleRollup.equals("sub"))
                && (headers.rollup == null || headers.rollup.equals("sub"));
        return isRolledUp ? null : JetStreamApiError.SCHEDULE_ROLLUP_INVALID.rejected();
    }

    private static boolean isOwn(StreamContent content, String subject) {
        return Subject.isLiteral(subject) && content.takes(subject);
    }

    private static @Nullable ScheduleTimes times(StreamContent content, PublishHeaders headers, long nowNanos) {
        String pattern = headers.schedule;
        if (pattern == null) {
            return null;
        }
        return headers.scheduleTimeZone == null
                ? ScheduleTimes.parse(pattern, null, content.applyVersion)
                : content.zones
                        .known(headers.scheduleTimeZone, nowNanos)
                        .map(zone -> ScheduleTimes.parse(pattern, zone, content.applyVersion))
                        .orElse(null);
    }

    /** The schedule's next due time after {@code nowNanos}; 0 for never. */
    static long next(StreamContent content, PublishHeaders headers, long nowNanos) {
        ScheduleTimes times = times(content, headers, nowNanos);
        return times == null ? 0 : times.next(nowNanos);
    }

    /**
     * Builds the message that a due schedule publishes and adds it to {@code into}.
     *
     * @return the next due time; 0 if there is none
     */
    static long fire(
            StreamContent content, Reads reads, long nowNanos, StoredMessage schedule, MessageBlock.Builder into) {
        PublishHeaders headers = PublishHeaders.scan(schedule.headers());
        ScheduleTimes times = times(content, headers, nowNanos);
        String target = headers.scheduleTarget;
        if (times == null
                || target == null
                || (content.appliesAtLeast(ApplyVersion.FORMAT_7) && !Subject.isLiteral(target))) {
            return 0;
        }
        StoredMessage source = source(content, reads, headers);
        StoredMessage sample = source == null ? schedule : source;
        long next = times.isRecurring() ? times.next(nowNanos) : 0;
        Bytes produced = HeaderBlock.without(sample.headers(), Schedules::isOfTheSchedule);
        produced = HeaderBlock.with(produced, "Nats-Scheduler", schedule.subject());
        produced = HeaderBlock.with(
                produced,
                "Nats-Schedule-Next",
                next == 0 ? PURGE : Instant.ofEpochSecond(next / 1_000_000_000L).toString());
        if (headers.scheduleTtl != null) {
            produced = HeaderBlock.with(produced, "Nats-TTL", headers.scheduleTtl);
        }
        if (headers.scheduleRollup != null) {
            produced = HeaderBlock.with(produced, "Nats-Rollup", headers.scheduleRollup);
        }
        into.add(Bytes.utf8(target), produced, sample.payload());
        return next;
    }

    private static @Nullable StoredMessage source(StreamContent content, Reads reads, PublishHeaders headers) {
        return headers.scheduleSource == null ? null : content.last(reads, Bytes.utf8(headers.scheduleSource));
    }

    private static boolean isOfTheSchedule(String header) {
        return header.startsWith("Nats-Schedule")
                || header.startsWith("Nats-Expected-")
                || header.equals("Nats-Msg-Id")
                || header.equals("Nats-TTL")
                || header.equals("Nats-Rollup");
    }

    /** Whether a message cancels the schedule named in its {@code Nats-Scheduler} header. */
    static boolean ends(PublishHeaders headers) {
        return headers.scheduler != null && PURGE.equals(headers.scheduleNext);
    }
}
