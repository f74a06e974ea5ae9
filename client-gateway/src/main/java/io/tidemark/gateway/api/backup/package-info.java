/** Runs stream backups and restores for clients. The archive formats are in {@code io.tidemark.gateway.backup}. */
@NullMarked
package io.tidemark.gateway.api.backup;

import org.jspecify.annotations.NullMarked;
