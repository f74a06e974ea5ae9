package io.tidemark.gateway.subject.interest;

/**
 * A destination for the messages on a subject: a local subscription, subscribers on another node or a leaf node, an
 * import, a stream or a service. One lookup in the account finds all of them.
 */
public sealed interface Interest
        permits Subscription,
                RemoteInterest,
                LeafInterest,
                SubjectImport,
                StreamTarget,
                RemoteStreams,
                ServiceInterest {
    /** The queue group; empty if this interest receives every message. */
    default String queue() {
        return "";
    }
}
