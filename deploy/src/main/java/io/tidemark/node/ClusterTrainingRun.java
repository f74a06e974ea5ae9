package io.tidemark.node;

import io.tidemark.node.config.CommandLine;
import io.tidemark.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A {@link CdsTrainingRun} on each of three nodes, all in this process. */
final class ClusterTrainingRun {
    private ClusterTrainingRun() {}

    static void in(Path directory) throws IOException {
        try (Node first = member(directory, "a", List.of());
                Node second = member(directory, "b", List.of("--routes", route(first)));
                Node third = member(directory, "c", List.of("--routes", route(first)))) {
            for (Node node : List.of(second, third, first)) {
                CdsTrainingRun.of(node, 3);
            }
        }
    }

    private static Node member(Path directory, String name, List<String> more) {
        List<String> arguments = new ArrayList<>(List.of("-js", "-a", "127.0.0.1", "-p", "-1", "-n", name));
        arguments.addAll(List.of("-sd", directory.resolve(name).toString()));
        arguments.addAll(List.of("--cluster_name", "training", "--cluster", "nats://127.0.0.1:-1"));
        arguments.addAll(more);
        NodeConfig config = Main.read(CommandLine.parse(arguments.toArray(new String[0])));
        Node node = new Node(config, () -> config);
        node.start();
        return node;
    }

    private static String route(Node node) {
        return "nats://" + Objects.requireNonNull(node.backend()).routeListener();
    }
}
