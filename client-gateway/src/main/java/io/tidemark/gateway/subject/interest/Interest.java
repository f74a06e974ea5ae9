package io.tidemark.gateway.subject.interest;

/**
 * What takes messages of a subject: a subscription, another node's or a leaf's subscribers, another account, a stream, a service. All
 * of them are found by one look-up in their account.
 */
public sealed interface Interest
        permits Subscription,
                RemoteInterest,
                LeafInterest,
                SubjectImport,
                StreamTarget,
                RemoteStreams,
                ServiceInterest {
    /** The queue group it is a member of; empty where it gets every message. */
    default String queue() {
        return "";
    }
}
