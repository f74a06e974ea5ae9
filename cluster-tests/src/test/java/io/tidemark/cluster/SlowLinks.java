package io.tidemark.cluster;

import java.io.IOException;
import java.util.List;

/** Limits traffic to each node's inter-node ports to 100 Mbit/s. Use only in the test's own network namespace. */
final class SlowLinks {
    private SlowLinks() {}

    static void between(List<TestNode> nodes) throws IOException, InterruptedException {
        tc("qdisc add dev lo root handle 1: htb");
        for (int i = 0; i < nodes.size(); i++) {
            String link = "1:" + (i + 1);
            TestNode.Ports ports = nodes.get(i).ports();
            tc("class add dev lo parent 1: classid " + link + " htb rate 100mbit quantum 65536");
            for (int port : List.of(ports.cluster(), ports.raft())) {
                tc("filter add dev lo parent 1: protocol ip u32 match ip dport " + port + " 0xffff flowid " + link);
            }
        }
    }

    private static void tc(String arguments) throws IOException, InterruptedException {
        if (new ProcessBuilder(("tc " + arguments).split(" ", -1))
                        .inheritIO()
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("failed: tc " + arguments);
        }
    }
}
