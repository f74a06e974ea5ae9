package io.tidemark.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.raft.Group;
import io.tidemark.raft.GroupId;
import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.server.impl.PatchedDivision;
import org.apache.ratis.server.impl.PrivateFields;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppenderRestartTest {
    private static final GroupId GROUP = new GroupId(new UUID(7, 8));

    /**
     * Ratis' own restart would replace the appender with one whose follower can't depose the leader with a higher term.
     */
    @Test
    void aRestartedAppenderIsNotReplacedAndResumes(@TempDir Path directory) throws ReflectiveOperationException {
        Map<PeerId, TestNode> nodes = new ConcurrentHashMap<>();
        try (TestNode first = new TestNode(PeerId.parse("a~00000001"), directory, nodes).open();
                TestNode second = new TestNode(PeerId.parse("b~00000002"), directory, nodes).open()) {
            // With a listener as the second member, a busy machine can't make the leader lose its term.
            List<Peer> initialMembers =
                    List.of(first.peer(), new Peer(second.id(), second.peer().address(), Peer.Kind.LISTENER));
            second.start(GROUP, initialMembers);
            first.start(GROUP, initialMembers);
            put(first, second);
            LogAppender feed = feed(Objects.requireNonNull(first.host().calls().division(GROUP)));

            call(feed, "startAgain");

            put(first, second);
            assertThat(feed.isRunning()).isTrue();
        }
    }

    /** A member's term increases shortly before its appenders are stopped. */
    @Test
    void aDeposedLeaderSendsNoEntriesUnderItsSuccessorsTerm(@TempDir Path directory)
            throws ReflectiveOperationException, IOException {
        Map<PeerId, TestNode> nodes = new ConcurrentHashMap<>();
        try (TestNode first = new TestNode(PeerId.parse("a~00000001"), directory, nodes).open();
                ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Peer away = new Peer(PeerId.parse("b~00000002"), "127.0.0.1:" + silent.getLocalPort(), Peer.Kind.LISTENER);
            Group<Register.Put, Long> group = first.start(GROUP, List.of(first.peer(), away));
            Await.available(() -> Await.result(group.propose(Register.Put.of("m"))), group::status);
            Object division = Objects.requireNonNull(first.host().calls().division(GROUP));
            LogAppender feed = feed(division);
            assertThat(call(feed, "nextEntries")).isNotNull();

            Object state = call(division, "getState");
            ((AtomicLong) PrivateFields.value(PrivateFields.field(state.getClass(), "currentTerm"), state))
                    .incrementAndGet();

            assertThat(call(feed, "nextEntries")).isNull();
        }
    }

    private static LogAppender feed(Object division) throws ReflectiveOperationException {
        Object leader = call(call(division, "getRole"), "getLeaderStateNonNull");
        return (LogAppender)
                ((Stream<?>) call(leader, "getLogAppenders")).findFirst().orElseThrow();
    }

    private static void put(TestNode leader, TestNode other) {
        Group<Register.Put, Long> group = leader.group(GROUP);
        long count = Await.available(() -> Await.result(group.propose(Register.Put.of("m"))), group::status);
        Await.until(() -> other.count(GROUP) == count, group::status);
    }

    private static Object call(Object target, String name) throws ReflectiveOperationException {
        Class<?> type = target instanceof PatchedDivision ? PatchedDivision.class.getSuperclass() : target.getClass();
        Method method = type.getDeclaredMethod(name);
        method.setAccessible(true);
        return method.invoke(target);
    }
}
