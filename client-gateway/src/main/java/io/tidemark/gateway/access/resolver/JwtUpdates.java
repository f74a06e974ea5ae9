package io.tidemark.gateway.access.resolver;

import io.tidemark.gateway.access.RefusedException;
import io.tidemark.gateway.access.jwt.AccountClaims;
import io.tidemark.gateway.access.jwt.Jwt;
import io.tidemark.gateway.access.jwt.JwtAccounts;
import io.tidemark.gateway.json.Json;
import io.tidemark.storage.Bytes;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the account JWTs that the system account pushes, with any type of resolver. Every node sends its own
 * response. Used by a single thread.
 */
public final class JwtUpdates {
    /** The last subject is the older form of the second. */
    public static final List<String> SUBJECTS =
            List.of("$SYS.REQ.CLAIMS.UPDATE", "$SYS.REQ.ACCOUNT.*.CLAIMS.UPDATE", "$SYS.ACCOUNT.*.CLAIMS.UPDATE");

    private static final Logger LOG = LoggerFactory.getLogger(JwtUpdates.class);

    private final JwtStore store;
    private final JwtAccounts accounts;
    private final Consumer<Json> server;
    private final Consumer<String> changed;

    /**
     * @param server writes the fields that identify the responding node
     * @param changed called for each account whose JWT has changed
     */
    public JwtUpdates(JwtStore store, JwtAccounts accounts, Consumer<Json> server, Consumer<String> changed) {
        this.store = store;
        this.accounts = accounts;
        this.server = server;
        this.changed = changed;
    }

    /** Responds with "jwt updated" only if the pushed JWT is now the account's current one. */
    public List<Bytes> answer(String subject, Bytes body) {
        String[] tokens = subject.split("\\.", -1);
        String named = subject.equals(SUBJECTS.get(0)) ? "" : tokens[tokens.length - 3];
        try {
            Jwt jwt = accounts.operators().account(body.utf8());
            RefusedException.unless(
                    named.isEmpty() || named.equals(jwt.subject()), "subject does not match jwt content");
            AccountClaims.checkUsable(jwt);
            RefusedException.unless(
                    store.store(jwt, body.utf8().strip()) != JwtStore.Stored.OUTDATED,
                    "the account has a JWT that was issued later");
            changed(jwt.subject());
            return List.of(done(json -> json.object(
                    "data",
                    data -> data.text("account", jwt.subject())
                            .number("code", 200)
                            .text("message", "jwt updated"))));
        } catch (RefusedException refused) {
            return List.of(refused(named, "jwt update resulted in error - " + refused.getMessage()));
        } catch (UncheckedIOException failed) {
            return List.of(failed(failed));
        }
    }

    void changed(String account) {
        accounts.changed(account);
        changed.accept(account);
    }

    Bytes done(Consumer<Json> data) {
        return Json.object(json -> data.accept(json.object("server", server)));
    }

    Bytes refused(String account, String why) {
        return done(json -> json.object(
                "error",
                error -> error.textIfAny("account", account).number("code", 500).text("description", why)));
    }

    Bytes failed(UncheckedIOException cause) {
        LOG.error("an account's token can't be read or written: {}", String.valueOf(cause.getCause()));
        return refused("", String.valueOf(cause.getMessage()));
    }
}
