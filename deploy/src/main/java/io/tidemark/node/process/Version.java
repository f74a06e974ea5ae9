package io.tidemark.node.process;

/** The version and commit of this Tidemark build, as passed by the launcher. */
public final class Version {
    private static final String TEXT = System.getProperty("tidemark.version", "development");

    private Version() {}

    /** For example {@code 0.1.0 (8f3903a1c2)}; {@code development} if not started by the launcher. */
    public static String text() {
        return TEXT;
    }

    /** The version as a single word, for fields that hold a commit. */
    public static String word() {
        return "tidemark-" + TEXT.replaceFirst(" \\((.*)\\)$", "+$1");
    }
}
