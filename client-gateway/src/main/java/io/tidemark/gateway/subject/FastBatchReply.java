package io.tidemark.gateway.subject;

/**
 * The reply subject of a message in a batch with flow control: {@code <inbox>.<batch id>.<flow>.<gap
 * mode>.<sequence>.<operation>.$FI}. The stream needs the tokens after the inbox, so they cross a service import.
 */
public final class FastBatchReply {
    private static final String LAST_TOKEN = ".$FI";
    private static final int TOKENS_AFTER_INBOX = 6;

    private FastBatchReply() {}

    public static boolean isOne(String reply) {
        return reply.endsWith(LAST_TOKEN);
    }

    /** The tokens after the inbox, with the leading dot; empty for any other subject. */
    static String suffix(String reply) {
        int at = isOne(reply) ? reply.length() : -1;
        for (int token = 0; token < TOKENS_AFTER_INBOX && at > 0; token++) {
            at = reply.lastIndexOf('.', at - 1);
        }
        return at > 0 ? reply.substring(at) : "";
    }
}
