/**
 * The kinds of interest in a subject (subscriptions, other nodes, leaf nodes, imports, streams, services), and the
 * tree that matches them.
 */
@NullMarked
package io.tidemark.gateway.subject.interest;

import org.jspecify.annotations.NullMarked;
