package io.tidemark.meta.command;

/** The id and the reply of a {@link MetaCommand.Deduplicated} that changed something. */
public record DeduplicationRow(String id, MetaReply reply) {}
