package io.tidemark.gateway.api.request;

import io.tidemark.meta.MetaClient;
import io.tidemark.stream.StreamClient;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * What the API stands on.
 *
 * @param nowNanos since the epoch
 * @param scratch a directory for files that are deleted after use
 * @param isStrict whether unknown fields of requests are refused
 */
public record ApiServices(
        MetaClient meta,
        StreamClient streams,
        ApiReplies replies,
        JetStreamAccounts accounts,
        ServerIdentity server,
        LongSupplier nowNanos,
        Path scratch,
        FreeStorage room,
        boolean isStrict) {}
