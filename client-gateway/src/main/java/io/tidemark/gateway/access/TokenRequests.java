package io.tidemark.gateway.access;

import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.storage.Bytes;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the system account may ask of a {@link TokenDirectory}: {@code nsc push} and its like. Every node answers for itself.
 * One thread.
 */
public final class TokenRequests {
    /** The subjects that requests come to. */
    public static final List<String> SUBJECTS = List.of("$SYS.REQ.CLAIMS.*", "$SYS.REQ.ACCOUNT.*.CLAIMS.*");

    /** Those of the {@link #SUBJECTS} that a cache hears: it has only some tokens, so it answers no questions about them. */
    public static final List<String> CHANGES =
            List.of("$SYS.REQ.CLAIMS.UPDATE", "$SYS.REQ.CLAIMS.DELETE", "$SYS.REQ.ACCOUNT.*.CLAIMS.UPDATE");

    /** Asks for all tokens. */
    public static final String PACK = "$SYS.REQ.CLAIMS.PACK";

    private static final Logger LOG = LoggerFactory.getLogger(TokenRequests.class);

    private final TokenDirectory directory;
    private final SignedAccounts accounts;
    private final boolean allowDelete;
    private final Consumer<Json> server;
    private final Consumer<String> changed;

    /**
     * @param server writes what says which node answers
     * @param changed hears of each account with another token
     */
    public TokenRequests(
            TokenDirectory directory,
            SignedAccounts accounts,
            boolean allowDelete,
            Consumer<Json> server,
            Consumer<String> changed) {
        this.directory = directory;
        this.accounts = accounts;
        this.allowDelete = allowDelete;
        this.server = server;
        this.changed = changed;
    }

    /** The answers, in order; none for a request that isn't for this node. */
    public List<Bytes> answer(String subject, Bytes body) {
        String[] tokens = subject.split("\\.", -1);
        String text = body.utf8();
        try {
            return switch (tokens[tokens.length - 1]) {
                case "UPDATE" -> List.of(update(text));
                case "LOOKUP" -> lookUp(tokens[3]);
                case "LIST" -> List.of(done(json -> json.texts("data", directory.accounts())));
                case "PACK" -> !body.isEmpty() && body.equals(digest()) ? List.of() : pack();
                case "DELETE" -> List.of(delete(text));
                default -> List.of();
            };
        } catch (UncheckedIOException failed) {
            LOG.error("an account's token can't be read or written: {}", String.valueOf(failed.getCause()));
            return List.of(refused("", String.valueOf(failed.getMessage())));
        }
    }

    private Bytes update(String token) {
        Optional<Jwt> jwt = accounts.verified(token);
        if (jwt.isEmpty()) {
            return refused("", "jwt update resulted in error - not an account JWT of a trusted operator");
        }
        directory.store(jwt.get(), token.strip());
        String account = jwt.get().subject();
        accounts.changed(account);
        changed.accept(account);
        return done(json -> json.object(
                "data",
                data -> data.text("account", account).number("code", 200).text("message", "jwt updated")));
    }

    private List<Bytes> lookUp(String account) {
        return Nkeys.isPublic(Nkeys.Kind.ACCOUNT, account)
                ? directory.read(account).map(Bytes::utf8).stream().toList()
                : List.of();
    }

    /** The subject that asks other nodes for the account's token. */
    public static String lookUpSubject(String account) {
        return "$SYS.REQ.ACCOUNT." + account + ".CLAIMS.LOOKUP";
    }

    /** Removes the tokens that are beyond the bounds of a cache. */
    public void trim() {
        directory.trim(Instant.now());
    }

    /** The accounts whose tokens are in the directory. */
    public List<String> storedAccounts() {
        return directory.accounts();
    }

    /** Tells whether another node has the same tokens. */
    public Bytes digest() {
        StringBuilder all = new StringBuilder();
        for (String account : directory.accounts()) {
            all.append(account).append(directory.read(account).orElse(""));
        }
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256").digest(all.toString().getBytes(StandardCharsets.UTF_8));
            return Bytes.utf8(HexFormat.of().formatHex(hash));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-256", impossible);
        }
    }

    /** Takes over a token, bare or as another node has packed it, where it is newer. */
    public void take(Bytes packed) {
        String text = packed.utf8();
        String token = text.substring(text.indexOf('|') + 1);
        accounts.verified(token)
                .filter(jwt -> !directory.hasDeleted(jwt) && directory.store(jwt, token))
                .ifPresent(jwt -> {
                    accounts.changed(jwt.subject());
                    changed.accept(jwt.subject());
                });
    }

    /** Each account with its token, and an empty message at the end. */
    private List<Bytes> pack() {
        List<Bytes> all = new ArrayList<>();
        for (String account : directory.accounts()) {
            directory.read(account).ifPresent(token -> all.add(Bytes.utf8(account + "|" + token)));
        }
        all.add(Bytes.EMPTY);
        return all;
    }

    /** The request is a JWT of an operator that names the accounts. */
    private Bytes delete(String token) {
        if (!allowDelete) {
            return refused("", "delete accounts request by an operator is not enabled: see allow_delete");
        }
        Optional<Jwt> jwt = Jwt.read(token).filter(request -> accounts.isOperator(request.issuer()));
        if (jwt.isEmpty()) {
            return refused("", "delete accounts request isn't signed by a trusted operator");
        }
        JsonObject request = jwt.get().nats();
        List<String> deleted = request.texts("accounts").stream()
                .filter(account -> Nkeys.isPublic(Nkeys.Kind.ACCOUNT, account) && directory.delete(account))
                .toList();
        deleted.forEach(account -> {
            accounts.changed(account);
            changed.accept(account);
        });
        return done(json -> json.object(
                "data", data -> data.number("code", 200).text("message", "deleted " + deleted.size() + " accounts")));
    }

    private Bytes done(Consumer<Json> data) {
        return Json.object(json -> {
            json.object("server", server);
            data.accept(json);
        });
    }

    private Bytes refused(String account, String why) {
        return Json.object(json -> json.object("server", server)
                .object(
                        "error",
                        error -> error.textIfAny("account", account)
                                .number("code", 500)
                                .text("description", why)));
    }
}
