package io.tidemark.gateway.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes the API with nearly valid requests. Each must be answered or ignored cheaply, without an internal error. */
class UnusualRequestsTest {
    private static final int REQUESTS = 3000;
    private static final long MAX_ALLOCATED_BYTES = 8 << 20;
    private static final String UNEXPECTED_FAILURE = "\"err_code\":10008";

    private static final List<String> SUBJECTS = List.of(
            "$JS.API.INFO",
            "$JS.API.STREAM.CREATE.S",
            "$JS.API.STREAM.UPDATE.S",
            "$JS.API.STREAM.NAMES",
            "$JS.API.STREAM.LIST",
            "$JS.API.STREAM.INFO.S",
            "$JS.API.STREAM.PURGE.S",
            "$JS.API.STREAM.MSG.GET.S",
            "$JS.API.STREAM.MSG.DELETE.S",
            "$JS.API.CONSUMER.CREATE.S.c.s.1",
            "$JS.API.CONSUMER.DURABLE.CREATE.S.c",
            "$JS.API.CONSUMER.INFO.S.c",
            "$JS.API.CONSUMER.LIST.S",
            "$JS.API.CONSUMER.MSG.NEXT.S.c",
            "$JS.API.DIRECT.GET.S",
            "$JS.API.DIRECT.GET.S.s.1",
            "$JS.ACK.S.c.1.1.1.1700000000.0",
            "$JS.FC.S.c.x");

    private static final List<String> BODIES = List.of(
            "",
            "{}",
            "{\"name\":\"S\",\"subjects\":[\"s.>\"],\"max_age\":1000000000,\"allow_direct\":true,\"metadata\":{\"a\":\"b\"}}",
            "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"c\",\"ack_policy\":\"explicit\",\"filter_subject\":\"s.1\","
                    + "\"backoff\":[1000000000,2000000000],\"max_deliver\":3}}",
            "{\"seq\":1}",
            "{\"last_by_subj\":\"s.1\"}",
            "{\"batch\":10,\"seq\":1,\"start_time\":\"2024-01-01T00:00:00Z\"}",
            "{\"multi_last\":[\"s.*\"],\"up_to_seq\":5}",
            "{\"filter\":\"s.1\",\"keep\":1}",
            "{\"offset\":1,\"subjects_filter\":\">\",\"deleted_details\":true}",
            "{\"batch\":2,\"expires\":1000000000,\"no_wait\":true,\"max_bytes\":100,\"idle_heartbeat\":1000000}",
            "+ACK",
            "-NAK {\"delay\":1000}",
            "+NXT {\"batch\":5}");

    private static final List<String> PIECES = List.of(
            ".",
            "..",
            "*",
            ">",
            "\"",
            "\\",
            "{",
            "}",
            "[",
            "]",
            ",",
            ":",
            "-1",
            "0",
            "1e999",
            "18446744073709551616",
            "null",
            "true",
            "\u0000",
            "\ufffd",
            "\\u00",
            "é",
            " ",
            "\t",
            "[[[[[[[[",
            "{\"a\":",
            "NaN",
            "9".repeat(400));

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void noRequestCausesAnInternalError(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        ApiFixture api = ApiFixture.standalone();
        api.ask("STREAM.CREATE.S", BODIES.get(2));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        for (int i = 0; i < REQUESTS; i++) {
            String subject = changed(SUBJECTS.get(random.nextInt(SUBJECTS.size())), random, 4);
            String body = changed(BODIES.get(random.nextInt(BODIES.size())), random, 2);
            long before = threads.getCurrentThreadAllocatedBytes();

            String answer = api.ask(subject, body);

            assertThat(answer).as("%s %s", subject, body).doesNotContain(UNEXPECTED_FAILURE);
            assertThat(threads.getCurrentThreadAllocatedBytes() - before)
                    .as("bytes for %s %s", subject, body)
                    .isLessThan(MAX_ALLOCATED_BYTES);
        }
    }

    /** Randomly inserts, deletes or duplicates parts of the text. In one of {@code chance} cases it stays unchanged. */
    private static String changed(String text, SplittableRandom random, int chance) {
        StringBuilder changed = new StringBuilder(text);
        for (int changes = random.nextInt(chance); changes > 0; changes--) {
            int from = random.nextInt(changed.length() + 1);
            int to = Math.min(changed.length(), from + random.nextInt(8));
            switch (random.nextInt(3)) {
                case 0 -> changed.insert(from, PIECES.get(random.nextInt(PIECES.size())));
                case 1 -> changed.delete(from, to);
                default -> changed.insert(from, changed.substring(from, to));
            }
        }
        return changed.toString();
    }
}
