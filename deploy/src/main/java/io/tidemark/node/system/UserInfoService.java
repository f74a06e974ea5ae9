package io.tidemark.node.system;

import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.session.Sessions;
import io.tidemark.gateway.subject.interest.InternalService;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Tells a client its user, account and permissions. Available in every account. */
final class UserInfoService implements InternalService {
    static final String SUBJECT = "$SYS.REQ.USER.INFO";

    private final Sessions sessions;
    private final SystemMessages messages;

    UserInfoService(Sessions sessions, SystemMessages messages) {
        this.sessions = sessions;
        this.messages = messages;
    }

    @Override
    public boolean offer(Request request) {
        Requester requester = request.requester();
        User user =
                sessions.user(requester.connectionId()).orElseGet(() -> User.of(requester.user(), requester.account()));
        messages.reply(
                requester.account(),
                request.reply(),
                Json.object(json -> json.object("server", messages::server).object("data", data -> write(data, user))));
        return true;
    }

    private static void write(Json json, User user) {
        json.text("user", user.name()).text("account", user.account()).text("account_name", user.account());
        boolean isFree = user.publish().equals(SubjectPermissions.ALL)
                && user.subscribe().equals(SubjectPermissions.ALL)
                && user.responses() == null;
        if (!isFree) {
            json.object("permissions", permissions -> {
                permissions
                        .object("publish", subjects -> write(subjects, user.publish()))
                        .object("subscribe", subjects -> write(subjects, user.subscribe()));
                User.Responses responses = user.responses();
                if (responses != null) {
                    permissions.object(
                            "responses",
                            answers -> answers.number("max", responses.max())
                                    .number("ttl", responses.expires().toNanos()));
                }
            });
        }
        long expires = user.bounds().expires();
        if (expires > 0) {
            long left = expires - TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
            json.numberIfAny("expires", TimeUnit.SECONDS.toNanos(left));
        }
    }

    private static void write(Json json, SubjectPermissions rules) {
        List<String> allowed = rules.allow();
        json.textsIfAny("allow", allowed == null ? List.of() : allowed).textsIfAny("deny", rules.deny());
    }
}
