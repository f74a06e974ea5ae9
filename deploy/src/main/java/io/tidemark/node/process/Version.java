package io.tidemark.node.process;

/** Which build of Tidemark this is, as the launcher says it: version and commit. */
public final class Version {
    private static final String TEXT = System.getProperty("tidemark.version", "development");

    private Version() {}

    /** Such as {@code 0.1.0 (8f3903a1c2)}; {@code development} where no launcher started this. */
    public static String text() {
        return TEXT;
    }

    /** The same as one word, for fields that hold a commit. */
    public static String word() {
        return "tidemark-" + TEXT.replaceFirst(" \\((.*)\\)$", "+$1");
    }
}
