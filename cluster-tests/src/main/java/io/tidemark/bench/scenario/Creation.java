package io.tidemark.bench.scenario;

import io.tidemark.bench.check.CheckFailed;
import io.tidemark.bench.client.Api;
import io.tidemark.bench.client.Figures;
import io.tidemark.bench.client.Reply;
import io.tidemark.bench.client.Requester;
import io.tidemark.bench.client.Run;
import io.tidemark.bench.wire.Connection;
import io.tidemark.bench.wire.Message;
import java.io.IOException;

/**
 * Creates streams or consumers through the API, one at a time. They are deleted afterwards, unmeasured, so that the
 * warm-up's assets don't slow down the measured run.
 */
enum Creation implements Scenario.Work {
    /** Streams with a replica on each node. */
    STREAMS {
        @Override
        String subject(String stream, String name) {
            return "STREAM.CREATE." + name;
        }

        @Override
        String deletion(String stream, String name) {
            return "STREAM.DELETE." + name;
        }

        @Override
        String json(String stream, String name, int replicas) {
            return Api.streamJson(name, replicas, "");
        }
    },

    /** Durable consumers of one stream with a replica on each node. */
    CONSUMERS {
        @Override
        String subject(String stream, String name) {
            return "CONSUMER.CREATE." + stream + "." + name;
        }

        @Override
        String deletion(String stream, String name) {
            return "CONSUMER.DELETE." + stream + "." + name;
        }

        @Override
        String json(String stream, String name, int replicas) {
            return Api.consumerJson(stream, name, "\"durable_name\":\"" + name + "\",\"ack_policy\":\"explicit\"");
        }
    };

    abstract String subject(String stream, String name);

    abstract String deletion(String stream, String name);

    abstract String json(String stream, String name, int replicas);

    @Override
    public Figures run(Run run) throws IOException {
        String stream = run.stream();
        int replicas = run.cluster().nodes().size();
        run.api().createStream(stream, replicas, "");
        int count = run.load().operations();
        Requester requester = new Requester(run.connect(), count, new Requester.Requests() {
            @Override
            public byte[] subject(int number) {
                return Api.subject(Creation.this.subject(stream, name(stream, number)));
            }

            @Override
            public byte[] payload(int number) {
                return Connection.ascii(json(stream, name(stream, number), replicas));
            }

            @Override
            public void check(int number, Message answer) {
                Reply reply = new Reply(answer.payload()).orFail(name(stream, number));
                if (!reply.textOf("name").equals(name(stream, number))) {
                    throw new CheckFailed("asked for " + name(stream, number) + ": " + reply.text());
                }
            }
        });
        Figures figures = run.measure("op", count, requester).put(requester.latencies());
        for (int number = 0; number < count; number++) {
            run.api().request(deletion(stream, name(stream, number)), "");
        }
        return figures;
    }

    private static String name(String stream, int number) {
        return stream + "-" + number;
    }
}
