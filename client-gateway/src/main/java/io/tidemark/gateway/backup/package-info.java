/**
 * The file formats of nats-server's stream backups. {@code BackupWriter} writes a backup while the stream is being
 * read; {@code BackupReader} reads the formats of all versions. This package deals only with files and byte streams,
 * not with clients, requests or JSON. Calls may block.
 */
@NullMarked
package io.tidemark.gateway.backup;

import org.jspecify.annotations.NullMarked;
