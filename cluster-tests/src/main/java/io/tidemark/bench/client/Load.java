package io.tidemark.bench.client;

/**
 * The parameters of a run's load.
 *
 * @param operations the number of messages, requests or other operations of the scenario
 * @param payloadBytes the payload size of a message
 * @param window the maximum number of unacked messages per connection
 * @param connections the number of publishing connections
 * @param idleSeconds the length of the idle period, in scenarios that measure one
 */
public record Load(int operations, int payloadBytes, int window, int connections, int idleSeconds) {
    public Load withOperations(int count) {
        return new Load(count, payloadBytes, window, connections, idleSeconds);
    }

    public Load withPayloadBytes(int bytes) {
        return new Load(operations, bytes, window, connections, idleSeconds);
    }

    public Load withWindow(int messages) {
        return new Load(operations, payloadBytes, messages, connections, idleSeconds);
    }

    public Load withConnections(int count) {
        return new Load(operations, payloadBytes, window, count, idleSeconds);
    }
}
