/** NATS subjects: wildcards, filters and subject transforms. */
@NullMarked
package io.tidemark.stream.model.subject;

import org.jspecify.annotations.NullMarked;
