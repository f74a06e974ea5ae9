package io.tidemark.gateway.access.jwt;

import io.tidemark.gateway.access.AccountOutline;
import io.tidemark.gateway.json.JsonObject;
import io.tidemark.gateway.subject.AccountImports;
import io.tidemark.gateway.subject.AccountImports.ImportRoute;
import io.tidemark.gateway.subject.SubjectMappings;
import io.tidemark.gateway.subject.SubjectMappings.Destination;
import io.tidemark.gateway.subject.SubjectMappings.Mapping;
import io.tidemark.gateway.subject.interest.SubjectImport;
import io.tidemark.gateway.subject.interest.SubjectImport.Answers;
import io.tidemark.gateway.subject.latency.LatencySettings;
import io.tidemark.stream.model.subject.Subject;
import io.tidemark.stream.model.subject.SubjectMapper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves an account's imports against the exports of other accounts, as their JWTs define them. */
final class JwtImports {
    private static final int WHOLE = 100;
    private static final Logger LOG = LoggerFactory.getLogger(JwtImports.class);
    private static final Duration DEFAULT_THRESHOLD = Duration.ofMinutes(2);

    private final Map<String, JwtAccount> accounts;
    private final long now;
    private long nextChange = Long.MAX_VALUE;

    /**
     * @param accounts the loaded accounts, by public key; imports from any other account are left out
     * @param now seconds since the epoch
     */
    JwtImports(Map<String, JwtAccount> accounts, long now) {
        this.accounts = accounts;
        this.now = now;
    }

    /**
     * The next time at which an activation token becomes valid or expires, in seconds since the epoch; {@link
     * Long#MAX_VALUE} for never. Call this after {@link #imports}.
     */
    long nextChange() {
        return nextChange;
    }

    /** Returns the account's imports and subject mappings; none if the account isn't loaded. */
    AccountImports imports(String key) {
        JwtAccount account = accounts.get(key);
        if (account == null) {
            return AccountImports.NONE;
        }
        List<ImportRoute> imports = new ArrayList<>();
        for (JsonObject wanted : account.nats().objects("imports")) {
            JwtAccount exporting = accounts.get(wanted.text("account"));
            if (exporting != null) {
                add(imports, account, exporting, wanted);
            }
        }
        return new AccountImports(imports, Map.of(key, mappings(account)));
    }

    AccountOutline outline(JwtAccount account) {
        return new AccountOutline(
                account.nats().objects("exports").stream()
                        .map(export -> outlineOfExport(account, export))
                        .toList(),
                account.nats().objects("imports").stream()
                        .map(wanted -> outlineOfImport(account, wanted))
                        .toList(),
                account.tokenAt(now));
    }

    private static AccountOutline.Export outlineOfExport(JwtAccount account, JsonObject export) {
        return new AccountOutline.Export(
                export.text("type"),
                export.text("subject"),
                export.text("response_type"),
                export.flag("token_req"),
                List.of(),
                usableLatency(account, export));
    }

    /** Null if the export has no latency tracking. Throws {@link IllegalArgumentException} if its claims are invalid. */
    static @Nullable LatencySettings latency(JsonObject export) {
        if (!export.hasObject("service_latency")) {
            return null;
        }
        if (!export.text("type").equals("service")) {
            throw new IllegalArgumentException("latency tracking needs a service");
        }
        JsonObject claims = export.object("service_latency");
        String word = claims.text("sampling");
        if (!word.isEmpty() && !word.equalsIgnoreCase(LatencySettings.HEADERS)) {
            throw new IllegalArgumentException("unknown latency sampling \"" + word + "\"");
        }
        return new LatencySettings(claims.number("sampling", 0), claims.text("results"));
    }

    /** A service whose latency can't be tracked works without it. */
    private static @Nullable LatencySettings usableLatency(JwtAccount account, JsonObject export) {
        try {
            LatencySettings latency = latency(export);
            if (latency != null) {
                latency.checkExport(
                        hasSeveralResponses(export),
                        account.nats().objects("exports").stream()
                                .filter(each -> each.text("type").equals("service"))
                                .map(each -> each.text("subject")));
            }
            return latency;
        } catch (IllegalArgumentException unusable) {
            LOG.warn(
                    "latency of export \"{}\" of account {} isn't tracked: {}",
                    export.text("subject"),
                    account.name(),
                    unusable.getMessage());
            return null;
        }
    }

    private static boolean hasSeveralResponses(JsonObject export) {
        return !List.of("", "Singleton").contains(export.text("response_type"));
    }

    private AccountOutline.Import outlineOfImport(JwtAccount account, JsonObject wanted) {
        JwtAccount exporting = accounts.get(wanted.text("account"));
        boolean isGranted =
                exporting != null && export(account, exporting, wanted).isPresent();
        return new AccountOutline.Import(
                wanted.text("type"),
                wanted.text("account"),
                exported(wanted),
                local(wanted),
                isGranted,
                wanted.flag("share"));
    }

    /** Reads the account's subject mappings. Unusable destinations are skipped and logged. */
    private static SubjectMappings mappings(JwtAccount account) {
        JsonObject given = account.nats().object("mappings");
        List<Mapping> mappings = new ArrayList<>();
        for (String source : given.names()) {
            List<Destination> destinations = new ArrayList<>();
            for (JsonObject destination : given.objects(source)) {
                try {
                    destinations.add(destination(source, destination));
                } catch (IllegalArgumentException unusable) {
                    LOG.warn(
                            "mapping of \"{}\" of account {} can't be used: {}",
                            source,
                            account.name(),
                            unusable.getMessage());
                }
            }
            if (!destinations.isEmpty()) {
                mappings.add(new Mapping(source, destinations));
            }
        }
        return new SubjectMappings(mappings);
    }

    /** Throws {@link IllegalArgumentException} if the destination is invalid or unsupported. */
    static Destination destination(String source, JsonObject claims) {
        if (!claims.text("cluster").isEmpty()) {
            throw new IllegalArgumentException("destinations for one cluster aren't supported");
        }
        long weight = claims.number("weight", 0);
        if (weight < 0) {
            throw new IllegalArgumentException("a weight is negative");
        }
        return Destination.of(source, claims.text("subject"), weight == 0 ? WHOLE : (int) Math.min(weight, WHOLE));
    }

    /** Throws {@link IllegalArgumentException} if the import's local and remote subjects are incompatible. */
    static void checkImport(JsonObject wanted) {
        mapper(wanted);
    }

    /** Maps subjects of the account in which a message is published to subjects of the other account. */
    private static SubjectMapper mapper(JsonObject wanted) {
        String ours = local(wanted);
        return wanted.text("type").equals("service")
                ? SubjectImport.reverseMapper(exported(wanted), ours)
                : SubjectImport.mapper(wanted.text("subject"), ours);
    }

    private void add(List<ImportRoute> imports, JwtAccount account, JwtAccount exporting, JsonObject wanted) {
        Optional<JsonObject> export = export(account, exporting, wanted);
        try {
            if (export.isEmpty()) {
                LOG.warn(
                        "account {} doesn't export {} \"{}\" to account {}",
                        exporting.name(),
                        wanted.text("type"),
                        wanted.text("subject"),
                        account.name());
            } else {
                imports.add(
                        wanted.text("type").equals("service")
                                ? service(account, exporting, wanted, export.get())
                                : stream(account, exporting, wanted));
            }
        } catch (IllegalArgumentException unusable) {
            LOG.warn("import of account {} can't be used: {}", account.name(), unusable.getMessage());
        }
    }

    /** An export of exactly the imported subject takes precedence over one with wildcards. */
    private Optional<JsonObject> export(JwtAccount account, JwtAccount exporting, JsonObject wanted) {
        return exporting.nats().objects("exports").stream()
                .filter(each -> permits(each, account, exporting, wanted))
                .max(Comparator.comparing(each -> each.text("subject").equals(exported(wanted))));
    }

    private boolean permits(JsonObject export, JwtAccount account, JwtAccount exporting, JsonObject wanted) {
        long position = export.number("account_token_position", 0);
        return export.text("type").equals(wanted.text("type"))
                && covers(export.text("subject"), exported(wanted))
                && (position == 0
                        ? !export.flag("token_req") || isActivated(export, account, exporting, wanted)
                        : names(account, exported(wanted), position));
    }

    /**
     * With {@code account_token_position}, an account may import only subjects that have its public key at that
     * position, counted from 1.
     */
    private static boolean names(JwtAccount account, String subject, long position) {
        String[] tokens = subject.split("\\.", -1);
        return position > 0
                && position <= tokens.length
                && tokens[(int) position - 1].equals(account.account().name());
    }

    /** True if the import has a currently valid activation token from the exporting account. */
    private boolean isActivated(JsonObject export, JwtAccount account, JwtAccount exporting, JsonObject wanted) {
        Optional<Jwt> activation = account.activation(wanted.text("token"))
                .filter(token -> token.is("activation")
                        && token.subject().equals(account.account().name())
                        && !token.isRevokedBy(export.object("revocations"))
                        && exporting.isSignedBy(token.issuer())
                        && token.nats().text("kind").equals(wanted.text("type"))
                        && covers(token.nats().text("subject"), exported(wanted)));
        activation.ifPresent(token -> noteChange(now < token.notBefore() ? token.notBefore() : token.expires()));
        return activation.filter(token -> token.isValidAt(now)).isPresent();
    }

    /** The time is 0 for an activation token that never expires. */
    private void noteChange(long epochSeconds) {
        if (epochSeconds > now) {
            nextChange = Math.min(nextChange, epochSeconds);
        }
    }

    private static boolean covers(String pattern, String subject) {
        return Subject.isValid(pattern)
                && Subject.isValid(subject)
                && new Subject(pattern).covers(new Subject(subject));
    }

    /**
     * The subject in the exporting account. In the older form of a service import, that is {@code to}, and {@code
     * subject} is the local subject.
     */
    private static String exported(JsonObject wanted) {
        boolean isOlder = wanted.text("local_subject").isEmpty()
                && !wanted.text("to").isEmpty()
                && wanted.text("type").equals("service");
        return isOlder ? wanted.text("to") : wanted.text("subject");
    }

    /** The subject in the importing account. In the older form of a stream import, {@code to} is a prefix. */
    private static String local(JsonObject wanted) {
        if (!wanted.text("local_subject").isEmpty()) {
            return wanted.text("local_subject");
        }
        boolean hasPrefix = !wanted.text("to").isEmpty() && !wanted.text("type").equals("service");
        return (hasPrefix ? wanted.text("to") + "." : "") + wanted.text("subject");
    }

    private static ImportRoute stream(JwtAccount account, JwtAccount exporting, JsonObject wanted) {
        return new ImportRoute(
                exporting.account().name(),
                wanted.text("subject"),
                new SubjectImport(account.account().name(), mapper(wanted), null));
    }

    private static ImportRoute service(JwtAccount account, JwtAccount exporting, JsonObject wanted, JsonObject export) {

        long threshold = export.number("response_threshold", 0);
        Answers answers = new Answers(
                hasSeveralResponses(export),
                threshold == 0 ? DEFAULT_THRESHOLD : Duration.ofNanos(threshold),
                usableLatency(exporting, export),
                wanted.flag("share"));
        return new ImportRoute(
                account.account().name(),
                SubjectImport.pattern(local(wanted)),
                new SubjectImport(exporting.account().name(), mapper(wanted), answers));
    }
}
