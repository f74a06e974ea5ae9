package io.tidemark.gateway.session.limit;

import io.tidemark.gateway.access.SubjectPermissions;
import io.tidemark.gateway.access.User;
import io.tidemark.gateway.subject.interest.Leaf;
import io.tidemark.stream.model.subject.Subject;
import java.util.ArrayList;
import java.util.List;

/** Decides which subjects cross a leaf node connection. The other side acts as a user of the account. Immutable. */
public final class LeafSubjects {
    private static final List<String> JETSTREAM = List.of("$JS.API.", "$KV.", "$OBJ.");

    /** Requests that the client's own server answers. */
    private static final List<String> SERVER = List.of("$SYS.REQ.USER.INFO");
    /** The replication between nats-server's nodes. In other accounts, mirrors get API responses under {@code $JSC}. */
    private static final List<String> REPLICATION = List.of("$JSC.", "$NRG.");

    /** The imports that every account has from its own cluster's system account. */
    private static final List<String> ACCOUNT_MONITORING =
            List.of("$SYS.REQ.ACCOUNT.PING.", "$SYS.REQ.SERVER.PING.CONNZ");

    private static final String IMPORT_REPLIES = "_R_.";

    private final List<String> localPrefixes = new ArrayList<>(SERVER);
    private final String ownDomain;
    private final SubjectPermissions wanted;

    /**
     * Creates the rules of one connection.
     *
     * @param sharesApi whether JetStream subjects cross without a domain
     * @param domain the JetStream domain that this node serves; empty for none
     * @param wanted the subjects that the other side accepts
     */
    public LeafSubjects(boolean isSystemAccount, boolean sharesApi, String domain, SubjectPermissions wanted) {
        localPrefixes.addAll(sharesApi ? List.of() : JETSTREAM);
        localPrefixes.addAll(isSystemAccount ? REPLICATION : ACCOUNT_MONITORING);
        ownDomain = "$JS." + domain + ".API.";
        this.wanted = wanted;
    }

    /** Whether the other side is told of this interest: it must be allowed to publish some of its subjects. */
    public boolean announces(User user, String subject) {
        return !isLocal(subject) && (isInternal(subject) || user.publish().permitsPartOf(subject));
    }

    /** Whether the other side may register this interest. Of a wildcard, only the permitted subjects are delivered. */
    public boolean maySubscribe(User user, String subject) {
        return isInternal(subject)
                || Subject.hasWildcard(subject)
                || user.subscribe().permitsSubscription(subject, "");
    }

    /** Whether messages on the subject stay on this side by design. */
    public boolean staysHere(String subject) {
        return isLocal(subject) || subject.startsWith(ownDomain);
    }

    /** Whether the permissions let the other side receive a message. */
    public boolean mayReceive(User user, String subject) {
        String plain = GatewayReply.strip(subject);
        return user.subscribe().permitsPublish(plain) && wanted.permitsPublish(plain);
    }

    /** Whether this is the reply subject of a request that crossed a service import. It needs no permission. */
    public static boolean isImportReply(String subject) {
        return GatewayReply.strip(subject).startsWith(IMPORT_REPLIES);
    }

    private boolean isLocal(String subject) {
        return subject.startsWith("$") && localPrefixes.stream().anyMatch(subject::startsWith);
    }

    private static boolean isInternal(String subject) {
        return subject.startsWith(Leaf.LOOP_PREFIX)
                || subject.startsWith(IMPORT_REPLIES)
                || subject.startsWith(GatewayReply.PREFIX);
    }
}
