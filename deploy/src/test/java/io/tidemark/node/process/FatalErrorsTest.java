package io.tidemark.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class FatalErrorsTest {
    /** One thread exhausts direct memory, while another would keep the process alive forever. */
    static final class Program {
        public static void main(String[] arguments) throws InterruptedException {
            FatalErrors.install(new MemoryWatch(System::exit));
            new Thread(() -> ByteBuffer.allocateDirect(8 << 20), "greedy").start();
            new CountDownLatch(1).await();
        }
    }

    @Test
    void runningOutOfDirectMemoryDuringStartupIsLoggedAndHaltsTheProcess() throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:MaxDirectMemorySize=4m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(said).isEqualTo(FatalErrors.EXIT_STATUS);
        assertThat(said.lines().filter(line -> line.contains("greedy")))
                .singleElement()
                .asString()
                .contains("direct buffer memory")
                .contains("this node ends");
    }

    @Test
    void otherErrorsStopOnlyTheirThread() {
        List<Integer> ended = new ArrayList<>();

        new FatalErrors(ended::add, error -> false)
                .uncaughtException(Thread.currentThread(), new IllegalStateException("a test's"));

        assertThat(ended).isEmpty();
    }
}
