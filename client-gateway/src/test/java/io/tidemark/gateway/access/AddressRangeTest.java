package io.tidemark.gateway.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressRangeTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.0/8, 10.255.0.1, true",
        "10.0.0.0/8, 11.0.0.1, false",
        "192.0.2.128/25, 192.0.2.127, false",
        "0.0.0.0/0, 192.0.2.1, true",
        "0.0.0.0/0, ::1, false",
        "2001:db8::/32, 2001:db8:1::1, true",
        "2001:db8::/32, 2001:db9::1, false"
    })
    void aRangeContainsTheAddressesWithItsPrefix(String range, String address, boolean isIn) {
        assertThat(AddressRange.parse(range).orElseThrow().contains(address)).isEqualTo(isIn);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"999.1.1.1/8", "1.2.3/8", "010.0.0.0/8", "localhost/8", "10.0.0.0", "10.0.0.0/33", "1::2::3/8"})
    void anInvalidRangeIsNotParsed(String text) {
        assertThat(AddressRange.parse(text)).isEmpty();
    }

    @Test
    void anInvalidAddressIsInNoRange() {
        assertThat(AddressRange.parse("0.0.0.0/0").orElseThrow().contains("256.0.0.1"))
                .isFalse();
    }
}
