package io.tidemark.storage;

/**
 * One of a store's tables: a name and how its values are kept. Every owner's range exists in every table.
 *
 * @param name stable: it is the name on disk
 * @param describedBy the name of another table with a row for each of this one, under the same key, that changes whenever the
 *     large value does; empty where there is none. Who compares two ranges needs not read the values then
 * @param version of its rows' keys and values: raised with each new form, and a build reads all up to its own. The store
 *     keeps it, and a transfer of rows names it
 */
public record Table(String name, Values values, String describedBy, int version) {
    public Table(String name, Values values, String describedBy) {
        this(name, values, describedBy, 1);
    }

    public Table(String name, Values values) {
        this(name, values, "");
    }

    /**
     * Throws {@link NewerFormatException} where rows of that version are beyond this build.
     *
     * @param holder who has them, for the message
     */
    public void checkReadable(int found, String holder) {
        if (found > version) {
            throw new NewerFormatException(holder + " has rows of version " + found + " in table " + name
                    + ", and this build reads them up to " + version + ": start a newer build");
        }
    }

    /** How large the values are. */
    public enum Values {
        /** Up to a few hundred bytes: kept beside their keys. */
        SMALL,
        /** Large and immutable: kept apart from their keys, so that compaction doesn't write them again. */
        LARGE
    }
}
