package io.tidemark.gateway.api.request;

import io.tidemark.gateway.api.request.JetStreamAccounts.AccountLimits;
import io.tidemark.gateway.json.EmptyBody;
import io.tidemark.gateway.json.Json;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.gateway.json.api.ApiErrorJson;
import io.tidemark.meta.command.MetaReply;
import io.tidemark.storage.Bytes;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An API request whose subject has been parsed into an operation and its arguments.
 *
 * @param account the account whose streams it concerns: the requester's, unless the subject names another
 * @param arguments the subject's tokens after the operation's name
 * @param frames the frame operations of the event loop that received the request
 */
public record ApiCall(
        ApiOperation operation,
        ApiRequest request,
        String account,
        List<String> arguments,
        JsonBody body,
        AccountLimits limits,
        FrameOperations frames) {
    /** Returns this call for the account named by the first argument, with the remaining arguments. */
    public ApiCall inNamedAccount() {
        return new ApiCall(
                operation, request, arguments.get(0), arguments.subList(1, arguments.size()), body, limits, frames);
    }

    /** The first argument of most operations. */
    public String streamName() {
        return arguments.get(0);
    }

    /** The second argument of most consumer operations. */
    public String consumerName() {
        return arguments.get(1);
    }

    public boolean isBodyEmpty() {
        return EmptyBody.isEmpty(request.payload());
    }

    public ApiResponse success(Consumer<Json> fields) {
        return new ApiResponse(ApiErrorJson.success(operation.type(), fields), false, true, false);
    }

    /** The response of operations that only report success. */
    public ApiResponse success() {
        return success(json -> json.flag("success", true));
    }

    public ApiResponse failure(Rejected reason) {
        Bytes json = ApiErrorJson.response(
                operation.type(), reason, fields -> operation.errorFields().write(fields));
        boolean denies = reason.error() == JetStreamApiError.STREAM_NOT_FOUND
                || reason.error() == JetStreamApiError.CONSUMER_NOT_FOUND;
        return new ApiResponse(json, true, true, denies);
    }

    public ApiResponse failure(JetStreamApiError error) {
        return failure(error.rejected());
    }

    public CompletableFuture<ApiResponse> succeeded(Consumer<Json> fields) {
        return CompletableFuture.completedFuture(success(fields));
    }

    public CompletableFuture<ApiResponse> refused(Rejected reason) {
        return CompletableFuture.completedFuture(failure(reason));
    }

    public CompletableFuture<ApiResponse> refused(JetStreamApiError error) {
        return refused(error.rejected());
    }

    /** The response when the meta group has refused the change. */
    public CompletableFuture<ApiResponse> refused(MetaReply reply) {
        if (reply instanceof MetaReply.Refused refused) {
            return refused(refused.reason());
        }
        throw new IllegalStateException(operation.verb() + " answered with " + reply);
    }

    /** Continues with the accepted value, or responds with the validation error. */
    public <T> CompletableFuture<ApiResponse> with(
            Checked<T> checked, Function<T, CompletableFuture<ApiResponse>> next) {
        if (checked instanceof Checked.Accepted<T> accepted) {
            return next.apply(accepted.config());
        }
        return refused(((Checked.Refused<T>) checked).reason());
    }
}
