/**
 * A node's configuration: the keys of the configuration file, the command line ({@link
 * io.tidemark.node.config.CommandLine}) and the {@link io.tidemark.node.config.NodeConfig} built from both. The file's
 * grammar is in {@code syntax} ({@link io.tidemark.node.config.syntax.ConfigFile}). The configuration is read at
 * startup and on reload; each module gets its own small record of settings.
 */
@NullMarked
package io.tidemark.node.config;

import org.jspecify.annotations.NullMarked;
