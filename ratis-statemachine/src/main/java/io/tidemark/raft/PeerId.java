package io.tidemark.raft;

/**
 * A node's identity in Raft groups: its name and the incarnation of its storage. A node that has lost its disk is
 * therefore never mistaken for the earlier member.
 *
 * @param incarnation eight hexadecimal digits, chosen randomly when the storage was created
 */
public record PeerId(String node, String incarnation) implements Comparable<PeerId> {
    public static PeerId parse(String text) {
        int at = text.lastIndexOf('~');
        if (at < 1 || at == text.length() - 1) {
            throw new IllegalArgumentException("not a peer id: " + text);
        }
        return new PeerId(text.substring(0, at), text.substring(at + 1));
    }

    @Override
    public int compareTo(PeerId other) {
        return toString().compareTo(other.toString());
    }

    @Override
    public String toString() {
        return node + "~" + incarnation;
    }
}
