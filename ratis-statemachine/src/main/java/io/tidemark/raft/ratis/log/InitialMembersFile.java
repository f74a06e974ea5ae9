package io.tidemark.raft.ratis.log;

import io.tidemark.raft.Peer;
import io.tidemark.raft.PeerId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/** The text format of a group's initial members: a checksum line (since format 6), then one line per member. */
public final class InitialMembersFile {
    private static final String CHECKSUM = "crc32c=";
    private static final Pattern MEMBER = Pattern.compile("(.+~\\S+) (\\S+) (VOTER|LISTENER)");

    private InitialMembersFile() {}

    public static String text(List<Peer> initialMembers) {
        String lines = initialMembers.stream()
                .map(peer -> peer.id() + " " + peer.address() + " " + peer.kind() + "\n")
                .collect(Collectors.joining());
        return heading(lines) + lines;
    }

    /**
     * Empty if the file is corrupt. A partial list would let a subset of the initial members consider itself a
     * majority.
     */
    public static Optional<List<Peer>> parse(String text) {
        String rest = text.substring(text.indexOf('\n') + 1);
        String lines = text.startsWith(heading(rest)) ? rest : text;
        List<Peer> initialMembers = new ArrayList<>();
        for (String line : lines.lines().toList()) {
            Matcher member = MEMBER.matcher(line);
            if (!member.matches() || line.startsWith(CHECKSUM)) {
                return Optional.empty();
            }
            initialMembers.add(
                    new Peer(PeerId.parse(member.group(1)), member.group(2), Peer.Kind.valueOf(member.group(3))));
        }
        return initialMembers.isEmpty() ? Optional.empty() : Optional.of(initialMembers);
    }

    private static String heading(String lines) {
        CRC32C checksum = new CRC32C();
        checksum.update(lines.getBytes(StandardCharsets.UTF_8));
        return CHECKSUM + Long.toHexString(checksum.getValue()) + "\n";
    }
}
