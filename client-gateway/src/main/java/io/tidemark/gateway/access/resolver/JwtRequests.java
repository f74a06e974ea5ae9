package io.tidemark.gateway.access.resolver;

import io.tidemark.gateway.access.jwt.Jwt;
import io.tidemark.gateway.access.jwt.JwtAccounts;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.json.Json;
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
import java.util.stream.Stream;

/**
 * Handles the system account's requests to a {@link DirectoryJwtResolver}, such as those of {@code nsc push}. Every
 * node sends its own response. Used by a single thread.
 */
public final class JwtRequests {
    /** The request subjects. */
    public static final List<String> SUBJECTS =
            List.of("$SYS.REQ.CLAIMS.*", "$SYS.REQ.ACCOUNT.*.CLAIMS.*", "$SYS.ACCOUNT.*.CLAIMS.UPDATE");

    /**
     * The subset of {@link #SUBJECTS} that a cache resolver subscribes to. A cache has only some of the JWTs, so it
     * answers no queries.
     */
    public static final List<String> CHANGES = Stream.concat(
                    JwtUpdates.SUBJECTS.stream(), Stream.of("$SYS.REQ.CLAIMS.DELETE"))
            .toList();

    /** The subject that requests all JWTs. */
    public static final String PACK = "$SYS.REQ.CLAIMS.PACK";

    private final DirectoryJwtResolver directory;
    private final JwtAccounts accounts;
    private final boolean allowDelete;
    private final String systemAccount;
    private final JwtUpdates updates;

    /**
     * @param server writes the fields that identify the responding node
     * @param changed called for each account whose JWT has changed
     */
    public JwtRequests(
            DirectoryJwtResolver directory,
            JwtAccounts accounts,
            boolean allowDelete,
            String systemAccount,
            Consumer<Json> server,
            Consumer<String> changed) {
        this.directory = directory;
        this.accounts = accounts;
        this.allowDelete = allowDelete;
        this.systemAccount = systemAccount;
        updates = new JwtUpdates(directory, accounts, server, changed);
    }

    /** Returns the responses in order; none if this node has nothing to respond with. */
    public List<Bytes> answer(String subject, Bytes body) {
        String[] tokens = subject.split("\\.", -1);
        String text = body.utf8();
        try {
            return switch (tokens[tokens.length - 1]) {
                case "UPDATE" -> updates.answer(subject, body);
                case "LOOKUP" -> lookUp(tokens[3]);
                case "LIST" -> List.of(updates.done(json -> json.texts("data", directory.accounts())));
                case "PACK" -> !body.isEmpty() && body.equals(digest()) ? List.of() : pack();
                case "DELETE" -> List.of(delete(text));
                default -> List.of();
            };
        } catch (UncheckedIOException failed) {
            return List.of(updates.failed(failed));
        }
    }

    private List<Bytes> lookUp(String account) {
        return Nkeys.isPublic(Nkeys.Kind.ACCOUNT, account)
                ? directory.read(account).map(Bytes::utf8).stream().toList()
                : List.of();
    }

    /** The subject on which to request the account's JWT from other nodes. */
    public static String lookUpSubject(String account) {
        return "$SYS.REQ.ACCOUNT." + account + ".CLAIMS.LOOKUP";
    }

    /** Evicts the JWTs that exceed the bounds of a cache resolver. */
    public void trim() {
        directory.trim(Instant.now());
    }

    /** The accounts whose JWTs are in the directory. */
    public List<String> storedAccounts() {
        return directory.accounts();
    }

    /** A hash of all stored JWTs, used to check whether another node has the same ones. */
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

    /** Stores a JWT, either bare or as an entry of another node's pack, if it is newer than the stored one. */
    public void take(Bytes packed) {
        String text = packed.utf8();
        String token = text.substring(text.indexOf('|') + 1);
        if (!token.isEmpty()) { // The last message of a pack is empty.
            accounts.verified(token)
                    .filter(jwt -> !directory.hasDeleted(jwt) && directory.store(jwt, token) == JwtStore.Stored.NEW)
                    .ifPresent(jwt -> updates.changed(jwt.subject()));
        }
    }

    /** One {@code account|JWT} message per account, followed by an empty message. */
    private List<Bytes> pack() {
        List<Bytes> all = new ArrayList<>();
        for (String account : directory.accounts()) {
            directory.read(account).ifPresent(token -> all.add(Bytes.utf8(account + "|" + token)));
        }
        all.add(Bytes.EMPTY);
        return all;
    }

    /** The request is a JWT that is self-signed by an operator and lists the accounts to delete. */
    private Bytes delete(String token) {
        if (!allowDelete) {
            return updates.refused("", "delete accounts request by an operator is not enabled: see allow_delete");
        }
        Optional<Jwt> jwt = Jwt.read(token)
                .filter(request -> accounts.operators().signers().contains(request.issuer())
                        && request.subject().equals(request.issuer()));
        if (jwt.isEmpty()) {
            return updates.refused("", "delete accounts request isn't self signed by a trusted operator");
        }
        List<String> named = jwt.get().nats().texts("accounts");
        if (!named.stream().allMatch(Nkeys::isAccount)) {
            return updates.refused(
                    "", "delete accounts request is malformed: it names something that isn't an account's key");
        }
        if (named.contains(systemAccount)) {
            return updates.refused("", "not allowed to delete system account");
        }
        List<String> deleted = named.stream().filter(directory::delete).toList();
        deleted.forEach(updates::changed);
        return updates.done(json -> json.object(
                "data", data -> data.number("code", 200).text("message", "deleted " + deleted.size() + " accounts")));
    }
}
