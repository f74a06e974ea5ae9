package io.tidemark.gateway.session.info;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.gateway.wire.ProtocolError;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CloseReasonTest {
    @ParameterizedTest
    @EnumSource(ProtocolError.class)
    void eachProtocolErrorHasACloseReason(ProtocolError error) {
        assertThat(CloseReason.of(error.reason()).text()).isEqualTo(error.reason());
    }
}
