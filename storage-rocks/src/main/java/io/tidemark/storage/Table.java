package io.tidemark.storage;

/**
 * The definition of a table in the store: its name and how its values are stored. Every owner's range exists in every
 * table.
 *
 * @param name the name on disk; must not change
 * @param describedBy the name of another table that has, under the same key, a row for each row of this table, which
 *     changes whenever the large value changes; empty if there is none. Two ranges can then be compared without reading
 *     the large values
 * @param version the encoding version of the keys and values, incremented with each new encoding. A build reads all
 *     versions up to its own. The version is recorded in the store and sent with every transfer of rows
 */
public record Table(String name, Values values, String describedBy, int version) {
    public Table(String name, Values values, String describedBy) {
        this(name, values, describedBy, 1);
    }

    public Table(String name, Values values) {
        this(name, values, "");
    }

    /**
     * Throws {@link NewerFormatException} if this build can't read rows of the given version.
     *
     * @param holder the source of the rows, for the error message
     */
    public void checkReadable(int found, String holder) {
        if (found > version) {
            throw new NewerFormatException(holder + " has rows of version " + found + " in table " + name
                    + ", and this build reads them up to " + version + ": start a newer build");
        }
    }

    /** How large the values are. */
    public enum Values {
        /** Up to a few hundred bytes: stored inline with their keys. */
        SMALL,
        /** Large and immutable: stored separately from their keys, so that compaction doesn't rewrite them. */
        LARGE
    }
}
