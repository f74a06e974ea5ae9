package io.tidemark.node.recovery;

import io.tidemark.gateway.route.RouteClient;
import io.tidemark.gateway.route.RouteService;
import io.tidemark.meta.bootstrap.NodeIdentity;
import io.tidemark.meta.recovery.ClusterRecovery;
import io.tidemark.meta.recovery.proto.RecoveryProto.Report;
import io.tidemark.meta.recovery.proto.RecoveryProto.Request;
import io.tidemark.node.backend.Backend;
import io.tidemark.node.config.CommandLine;
import io.tidemark.node.config.NodeConfig;
import io.tidemark.node.process.StartException;
import io.tidemark.raft.UnavailableException;
import java.io.PrintStream;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code tidemark recover}: sends a recovery request to a running node, and prints its report. The command connects to
 * the node's route port with the cluster's secret, so it needs no user and no meta leader.
 *
 * @param arguments the command line, for printing the command that confirms the plan
 */
public record RecoverCommand(CommandLine commandLine, NodeConfig config, List<String> arguments, PrintStream out) {
    /** The exit status if some streams are still without a majority. */
    private static final int INCOMPLETE = 2;

    private static final long CONNECT_SECONDS = 15;
    private static final long ANSWER_SECONDS = 1800;

    /** Returns the exit status. Throws {@link CommandException}. */
    public int run() {
        if (commandLine.words().size() > 1) {
            throw new CommandException(
                    "recover doesn't take \"" + commandLine.words().get(1) + "\": name the lost nodes as --lost n1,n2");
        }
        Request request = Request.newBuilder()
                .setConfirm(commandLine.has("confirm"))
                .setAllowEmpty(commandLine.has("empty"))
                .addAllLost(Stream.of(Objects.requireNonNullElse(commandLine.text("lost"), "")
                                .split(","))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .toList())
                .build();
        Report report = ask(request);
        if (!report.getError().isEmpty()) {
            throw new CommandException(report.getError());
        }
        RecoveryText text = new RecoveryText(report, request.getConfirm());
        out.print(text.of(confirmation(request, report)));
        return request.getConfirm() && !text.isComplete() ? INCOMPLETE : 0;
    }

    private String confirmation(Request request, Report report) {
        List<String> words = new ArrayList<>(List.of("tidemark"));
        words.addAll(arguments);
        if (request.getLostCount() == 0 && report.getLostCount() > 0) {
            words.addAll(List.of("--lost", String.join(",", report.getLostList())));
        }
        words.add("--confirm");
        return words.stream()
                .map(word -> word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    private Report ask(Request request) {
        NodeConfig.Cluster cluster = config.cluster();
        if (cluster == null || cluster.listen().port() <= 0) {
            throw new CommandException(
                    "recover needs the configuration of a running cluster node, with its route port: -c FILE");
        }
        String address = address(cluster.listen());
        try (RouteClient client = new RouteClient(
                Backend.routeConfig(config, cluster),
                NodeIdentity.draw("recover-" + UUID.randomUUID(), new SecureRandom()),
                address)) {
            await(
                    client.accepted(),
                    CONNECT_SECONDS,
                    "can't connect to the node at " + address + ", which must be running");
            String failure = request.getConfirm()
                    ? "the outcome is unknown; run the command again. The node didn't answer"
                    : "the node didn't answer";
            return ClusterRecovery.decodeReport(await(
                    client.call(RouteService.Kind.RECOVERY, ClusterRecovery.encode(request)), ANSWER_SECONDS, failure));
        } catch (StartException e) {
            throw new CommandException(String.valueOf(e.getMessage()), e);
        }
    }

    private static String address(NodeConfig.Listen listen) {
        String host = switch (listen.host()) {
            case "", "0.0.0.0" -> "127.0.0.1";
            case "::" -> "[::1]";
            default -> listen.host().contains(":") ? "[" + listen.host() + "]" : listen.host();
        };
        return host + ":" + listen.port();
    }

    private static <T> T await(CompletableFuture<T> step, long seconds, String failure) {
        try {
            return step.orTimeout(seconds, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            Throwable cause = UnavailableException.causeOf(e);
            throw new CommandException(
                    failure + ": " + (cause instanceof TimeoutException ? "timeout" : cause.getMessage()), e);
        }
    }
}
