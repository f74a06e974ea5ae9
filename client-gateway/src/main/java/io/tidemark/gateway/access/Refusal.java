package io.tidemark.gateway.access;

/** The reasons for refusing or disconnecting a client, with the error texts that NATS clients recognize. */
public enum Refusal {
    VIOLATION("Authorization Violation"),
    USER_EXPIRED("User Authentication Expired"),
    ACCOUNT_EXPIRED("Account Authentication Expired"),
    REVOKED("User Authentication Revoked");

    private final String text;

    Refusal(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }
}
