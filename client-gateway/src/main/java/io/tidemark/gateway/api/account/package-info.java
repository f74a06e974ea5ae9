/** Account quotas and permissions that the JetStream API enforces. */
@NullMarked
package io.tidemark.gateway.api.account;

import org.jspecify.annotations.NullMarked;
