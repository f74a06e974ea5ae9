package io.tidemark.node.config;

import static io.tidemark.node.config.ConfigSection.ignored;
import static io.tidemark.node.config.ConfigSection.refused;
import static io.tidemark.node.config.ConfigSection.used;

import io.tidemark.gateway.access.jwt.JwtAuthenticator;
import io.tidemark.gateway.access.key.Nkeys;
import io.tidemark.gateway.access.resolver.DirectoryJwtResolver;
import io.tidemark.node.config.ConfigSection.Cell;
import io.tidemark.node.config.NodeConfig.Resolver;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.node.config.syntax.ConfigValue.MapValue;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The keys of operator mode: the trusted operators, and the resolver for account JWTs. */
final class OperatorKeys {
    private static final Pattern URL = Pattern.compile("URL\\((.*)\\)", Pattern.CASE_INSENSITIVE);

    private OperatorKeys() {}

    private static final class ResolverDraft {
        String type = "";
        String directory = "";
        boolean allowDelete;
        long limit;
        Duration ttl = Duration.ZERO;
    }

    /** An operator's JWT, or the file that holds it. */
    static String token(Cell cell) {
        String text = cell.word();
        if (text.startsWith("eyJ")) {
            return text;
        }
        try {
            return Files.readString(Path.of(text));
        } catch (IOException failed) {
            throw cell.problems()
                    .at(
                            cell.place(),
                            "error parsing operator JWT: "
                                    + ConfigException.opening("", Path.of(text), failed)
                                            .getMessage());
        }
    }

    static Resolver resolver(Cell cell) {
        if (cell.value() instanceof MapValue) {
            return directory(cell);
        }
        String text = cell.word();
        Matcher url = URL.matcher(text);
        if (url.matches()) {
            return new Resolver(
                    Resolver.Kind.URL,
                    url.group(1).strip().replaceAll("^[\"']|[\"']$", ""),
                    false,
                    DirectoryJwtResolver.Bounds.NONE);
        } else if (text.toUpperCase(Locale.ROOT).matches("MEM(ORY)?")) {
            return Resolver.MEMORY;
        }
        throw cell.problems()
                .at(
                        cell.place(),
                        "error parsing account resolver, should be MEM or  URL(\"url\") or a map containing dir and"
                                + " type state=[FULL|CACHE])");
    }

    private static Resolver directory(Cell cell) {
        ResolverDraft draft = new ResolverDraft();
        new ConfigSection<ResolverDraft>(
                        "resolver",
                        List.of(
                                used("type", "", "", (parts, value) -> parts.type = value.word()),
                                used("dir", "", "", (parts, value) -> parts.directory = value.word()),
                                used("allow_delete", "", "", (parts, value) -> parts.allowDelete = value.flag()),
                                ignored("interval", ""),
                                ignored("timeout", ""),
                                used("limit", "", "", (parts, value) -> parts.limit = value.number()),
                                used("ttl", "", "", (parts, value) -> parts.ttl = value.duration()),
                                refused("hard_delete")))
                .read(cell, draft);
        if (draft.type.toUpperCase(Locale.ROOT).matches("MEM(ORY)?")) {
            return Resolver.MEMORY;
        }
        boolean isCache = draft.type.equalsIgnoreCase("cache");
        if (!isCache && !draft.type.equalsIgnoreCase("full")) {
            throw cell.problems()
                    .at(cell.place(), "resolver type \"" + draft.type + "\" is unknown: use full, cache or mem");
        }
        if (draft.directory.isEmpty()) {
            throw cell.problems().at(cell.place(), "dir has no value and needs to point to a directory");
        }
        DirectoryJwtResolver.Bounds bounds = new DirectoryJwtResolver.Bounds(draft.limit, draft.ttl);
        if (!isCache && !bounds.equals(DirectoryJwtResolver.Bounds.NONE)) {
            cell.problems().warn("\"limit\" and \"ttl\" have no effect on a full resolver");
        }
        return new Resolver(
                isCache ? Resolver.Kind.CACHE : Resolver.Kind.DIRECTORY,
                draft.directory,
                isCache || draft.allowDelete,
                isCache ? bounds : DirectoryJwtResolver.Bounds.NONE);
    }

    static Set<String> accounts(Cell cell) {
        Set<String> accounts = new LinkedHashSet<>();
        for (Cell element : cell.list()) {
            if (!Nkeys.isAccount(element.word())) {
                throw cell.problems()
                        .at(
                                cell.place(),
                                "error parsing resolver_pinned_accounts: \"" + element.word()
                                        + "\" is not a public account nkey");
            }
            accounts.add(element.word());
        }
        return accounts;
    }

    static String sentinel(Cell cell) {
        if (!JwtAuthenticator.mayBeBearer(cell.word())) {
            throw cell.problems().at(cell.place(), "default sentinel must be the JWT of a bearer");
        }
        return cell.word();
    }

    static Set<String> trustedKeys(Cell cell) {
        List<String> keys =
                cell.isOff() ? List.of() : cell.list().stream().map(Cell::text).toList();
        if (!keys.stream().allMatch(key -> Nkeys.isPublic(Nkeys.Kind.OPERATOR, key))) {
            // The value isn't shown, because it may be a seed.
            throw cell.problems().at(cell.place(), cell.key() + " takes only public operator nkeys");
        }
        return Set.copyOf(keys);
    }
}
