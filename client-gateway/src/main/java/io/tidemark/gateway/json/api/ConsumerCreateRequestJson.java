package io.tidemark.gateway.json.api;

import io.tidemark.gateway.json.EmptyBody;
import io.tidemark.gateway.json.EnumNames;
import io.tidemark.gateway.json.FieldTable;
import io.tidemark.gateway.json.GoValue;
import io.tidemark.gateway.json.JsonBody;
import io.tidemark.gateway.json.JsonTree;
import io.tidemark.meta.command.MetaCommand.PutConsumer.Action;
import io.tidemark.stream.model.Checked;
import io.tidemark.stream.model.config.ConsumerConfigRequest;

/** The body of the requests that create or update a consumer. */
public final class ConsumerCreateRequestJson {
    private static final EnumNames<Action> ACTION = new EnumNames<>(
                    Action.class, value -> "unknown consumer action: " + JsonTree.textOf(value))
            .with("", Action.CREATE_OR_UPDATE)
            .with("create", Action.CREATE)
            .with("update", Action.UPDATE);

    private static final FieldTable<Draft, Void> FIELDS = FieldTable.<Draft, Void>strict("CreateConsumerRequest")
            .input("stream_name", (draft, value, place) -> draft.stream = GoValue.text(value, place))
            .input("config", (draft, value, place) -> ConsumerConfigJson.readAt(value, draft.config, place))
            .input("action", (draft, value, place) -> draft.action = ACTION.parse(value, place))
            .input("pedantic", (draft, value, place) -> draft.pedantic = GoValue.flag(value, place));

    private ConsumerCreateRequestJson() {}

    /** A request as sent. */
    public record ConsumerCreateRequest(String stream, ConsumerConfigRequest config, Action action) {}

    /** Returns the request as sent, or its error. An empty body is a request with no fields set. */
    public static Checked<ConsumerCreateRequest> read(JsonBody body) {
        return EmptyBody.isEmpty(body.bytes())
                ? new Checked.Accepted<>(new Draft().request())
                : FIELDS.read(body, new Draft(), draft -> new Checked.Accepted<>(draft.request()));
    }

    /** The fields parsed so far. */
    private static final class Draft {
        private String stream = "";
        private final ConsumerConfigJson.Draft config = new ConsumerConfigJson.Draft();
        private Action action = Action.CREATE_OR_UPDATE;
        private boolean pedantic;

        private ConsumerCreateRequest request() {
            return new ConsumerCreateRequest(stream, config.request(pedantic), action);
        }
    }
}
