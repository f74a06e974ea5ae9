package io.tidemark.raft.ratis.log;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/**
 * Checks for the only supported Ratis version: the one whose files {@code LogVerifier} reads and whose defects the
 * patches fix.
 */
public final class RatisVersion {
    static final String SUPPORTED = "3.3.0";

    private static final String RESOURCE = "META-INF/maven/org.apache.ratis/ratis-server/pom.properties";

    private RatisVersion() {}

    /** Throws unless the class loader has that version. */
    public static void check(ClassLoader loader) throws IOException {
        Properties found = new Properties();
        try (InputStream in = loader.getResourceAsStream(RESOURCE)) {
            if (in != null) {
                found.load(in);
            }
        }
        String version = found.getProperty("version", "of an unknown version");
        if (!version.equals(SUPPORTED)) {
            throw new IOException(
                    "this build runs on Apache Ratis " + SUPPORTED + " only, and has found Ratis " + version);
        }
    }
}
