package io.tidemark.gateway.access.jwt;

import io.tidemark.gateway.access.RefusedException;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.stream.model.subject.Subject;
import java.util.List;

/** Validates the claims of an account JWT. Each method throws {@link RefusedException} with the reason. */
public final class AccountClaims {
    private static final int WHOLE = 100;

    private AccountClaims() {}

    /**
     * Checks the operator's limits on imports and exports. An account that exceeds them isn't used, whatever the source
     * of its JWT.
     */
    static void checkLimits(Jwt account) {
        JsonObject limits = account.nats().object("limits");
        for (String what : List.of("imports", "exports")) {
            long max = limits.number(what, 0);
            RefusedException.unless(
                    max == -1 || account.nats().objects(what).size() <= max,
                    "the account contains more " + what + " than allowed by the operator");
        }
        RefusedException.unless(
                limits.number("exports", 0) == -1
                        || limits.flag("wildcards")
                        || account.nats().objects("exports").stream()
                                .noneMatch(export -> Subject.hasWildcard(export.text("subject"))),
                "the account contains wildcard exports that are not allowed by the operator");
    }

    /**
     * Validates a pushed JWT in full. In a JWT that is already stored, an unusable part is instead skipped and logged.
     */
    public static void checkUsable(Jwt account) {
        try {
            JsonObject mappings = account.nats().object("mappings");
            mappings.names().forEach(source -> checkMapping(source, mappings.objects(source)));
            for (JsonObject wanted : account.nats().objects("imports")) {
                checkShared("import", wanted);
                JwtImports.checkImport(wanted);
                checkActivation(account, wanted);
            }
            account.nats().objects("exports").forEach(JwtImports::latency);
        } catch (IllegalArgumentException unusable) {
            throw new RefusedException(String.valueOf(unusable.getMessage()));
        }
        account.nats().objects("exports").forEach(export -> checkShared("export", export));
        JsonObject defaults = account.nats().object("default_permissions");
        new UserClaims(account, defaults, null).user(account.subject(), JsonObject.EMPTY, User.Bounds.NONE);
        String key = account.nats().object("authorization").text("xkey");
        RefusedException.unless(key.isEmpty() || Nkeys.isCurve(key), "xkey \"" + key + "\" is not a public xkey");
    }

    private static void checkMapping(String source, List<JsonObject> destinations) {
        long total = 0;
        for (JsonObject destination : destinations) {
            try {
                total += JwtImports.destination(source, destination).weight();
            } catch (IllegalArgumentException unusable) {
                throw new RefusedException("mapping of \"" + source + "\" can't be used: " + unusable.getMessage());
            }
        }
        RefusedException.unless(total <= WHOLE, "the weights of mapping \"" + source + "\" exceed 100%");
    }

    private static void checkShared(String what, JsonObject shared) {
        String name = what + " \"" + shared.text("subject") + "\"";
        RefusedException.unless(Subject.isValid(shared.text("subject")), name + " has an invalid subject");
        RefusedException.unless(
                List.of("stream", "service").contains(shared.text("type")), name + " is neither stream nor service");
    }

    private static void checkActivation(Jwt account, JsonObject wanted) {
        if (wanted.text("token").isEmpty()) {
            return;
        }
        String name = "the activation token of import \"" + wanted.text("subject") + "\"";
        Jwt token = Jwt.read(wanted.text("token"))
                .filter(jwt -> jwt.is("activation"))
                .orElseThrow(() -> new RefusedException(name + " is invalid"));
        RefusedException.unless(
                List.of(token.issuer(), token.nats().text("issuer_account")).contains(wanted.text("account")),
                name + " isn't of the exporting account");
        RefusedException.unless(token.subject().equals(account.subject()), name + " is for another account");
    }
}
