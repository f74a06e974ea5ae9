package io.tidemark.gateway.api.request;

import io.tidemark.meta.MetaClient;
import io.tidemark.stream.StreamClient;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * The services and settings that the API handlers depend on.
 *
 * @param nowNanos the time since the epoch
 * @param scratch a directory for temporary files
 * @param isStrict whether requests with unknown fields are refused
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
