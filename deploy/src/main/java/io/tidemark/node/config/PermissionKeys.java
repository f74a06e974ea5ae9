package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.NodeConfig.Permissions;
import io.tidemark.node.config.NodeConfig.Responses;
import io.tidemark.node.config.NodeConfig.SubjectPermission;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.node.config.syntax.ConfigValue.BoolValue;
import io.tidemark.node.config.syntax.ConfigValue.MapValue;
import io.tidemark.stream.model.subject.Subject;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@code permissions} block: a user's publish, subscribe and response permissions. */
final class PermissionKeys {
    private static final Responses DEFAULT_RESPONSES = new Responses(1, Duration.ofMinutes(2));

    private PermissionKeys() {}

    private static final class PermissionsDraft {
        @Nullable
        SubjectPermission publish;

        @Nullable
        SubjectPermission subscribe;

        @Nullable
        Responses responses;
    }

    private static final class SubjectsDraft {
        @Nullable
        List<String> allow;

        List<String> deny = List.of();
    }

    private static final class ResponsesDraft {
        int max;
        Duration expires = Duration.ZERO;
    }

    static Permissions read(Cell cell) {
        PermissionsDraft draft = new PermissionsDraft();
        new ConfigSection<PermissionsDraft>(
                        "permissions",
                        List.of(
                                used("publish/pub/import", "", "", (parts, value) -> parts.publish = subjects(value)),
                                used(
                                        "subscribe/sub/export",
                                        "",
                                        "",
                                        (parts, value) -> parts.subscribe = subjects(value)),
                                used(
                                        "allow_responses/publish_allow_responses",
                                        "",
                                        "",
                                        (parts, value) -> parts.responses = responses(value))))
                .read(cell, draft);
        SubjectPermission publish = draft.publish;
        if (draft.responses != null && (publish == null || publish.allow() == null)) {
            // With allow_responses, a user may publish nothing else unless it is explicitly allowed.
            draft.publish = new SubjectPermission(List.of(), publish == null ? List.of() : publish.deny());
        }
        return new Permissions(draft.publish, draft.subscribe, draft.responses);
    }

    private static SubjectPermission subjects(Cell cell) {
        if (!(cell.value() instanceof MapValue)) {
            return new SubjectPermission(allowed(cell), List.of());
        }
        SubjectsDraft draft = new SubjectsDraft();
        new ConfigSection<SubjectsDraft>(
                        "permissions",
                        List.of(
                                used("allow", "", "", (parts, value) -> parts.allow = allowed(value)),
                                used("deny", "", "", (parts, value) -> parts.deny = list(value))))
                .read(cell, draft);
        return new SubjectPermission(draft.allow, draft.deny);
    }

    /** An empty list allows everything, as with nats-server. */
    private static @Nullable List<String> allowed(Cell cell) {
        List<String> subjects = list(cell);
        return subjects.isEmpty() ? null : subjects;
    }

    static List<String> list(Cell cell) {
        List<String> subjects = cell.list().stream().map(Cell::word).toList();
        for (String entry : subjects) {
            int blank = entry.indexOf(' ');
            if (!Subject.isValid(blank < 0 ? entry : entry.substring(0, blank))) {
                throw new ConfigException("subject \"" + entry + "\" is not a valid subject");
            }
        }
        return subjects;
    }

    private static @Nullable Responses responses(Cell cell) {
        if (cell.value() instanceof BoolValue bool) {
            return bool.value() ? DEFAULT_RESPONSES : null;
        }
        ResponsesDraft draft = new ResponsesDraft();
        new ConfigSection<ResponsesDraft>(
                        "allow_responses",
                        List.of(
                                used(
                                        "max/max_msgs/max_messages/max_responses",
                                        "",
                                        "",
                                        (parts, value) -> parts.max = value.count()),
                                used(
                                        "expires/expiration/ttl",
                                        "",
                                        "",
                                        (parts, value) -> parts.expires = value.duration())))
                .read(cell, draft);
        return new Responses(
                draft.max == 0 ? DEFAULT_RESPONSES.max() : draft.max,
                draft.expires.isZero() ? DEFAULT_RESPONSES.expires() : draft.expires);
    }
}
