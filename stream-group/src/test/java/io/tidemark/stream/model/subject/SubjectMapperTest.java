package io.tidemark.stream.model.subject;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SubjectMapperTest {
    @ParameterizedTest(name = "{0} to {1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
        b.*   | x.$1                       | b.abc      | x.abc
        b.*   | x.$1                       | c.abc      | c.abc
        b.*   | x.{{ wildcard( 1 ) }}      | b.abc      | x.abc
        b.*   | x.{{partition(10,1)}}      | b.abcdefg  | x.3
        b.*   | x.{{Partition(7,1)}}       | b.ab-cd-ef | x.6
        b.*   | x.{{partition(10)}}        | b.abc      | x.5
        b.*   | x.{{partition(0,1)}}       | b.abc      | x.0
        b.x   | y.{{partition(10)}}        | b.x        | y.1
        b.*   | x.{{split(1,-)}}           | b.ab-cd-ef | x.ab.cd.ef
        b.*   | x.{{splitFromLeft(1,3)}}   | b.abcdefg  | x.abc.defg
        b.*   | x.{{SplitFromRight(1,3)}}  | b.abcdefg  | x.abcd.efg
        b.*   | x.{{sliceFromLeft(1,3)}}   | b.abcdefg  | x.abc.def.g
        b.*   | x.{{SliceFromRight(1,3)}}  | b.abcdefg  | x.a.bcd.efg
        b.*   | x.{{left(1,3)}}            | b.abcdefg  | x.abc
        b.*   | x.{{right(1,3)}}           | b.abcdefg  | x.efg
        b.*   | x.{{left(1,-1)}}           | b.abc      | x.abc
        b.*   | x.{{random(9)}}            | b.abc      | x.8
        b.*.> | y.$1.>                     | b.x.a.b    | y.x.a.b
        b.*.* | y.{{partition(10,2,1)}}.$2 | b.x.a      | y.0.a
        b.*   | x.{{split(1,.)}}           | b.abc      | x.{{split(1,.)}}
        """)
    void mapsAsNatsServerDoes(String source, String destination, String subject, String expected) {
        SubjectMapper mapper =
                SubjectMapper.of(new SubjectTransform(source, destination)).orElseThrow();

        assertThat(mapper.map(subject, bound -> bound - 1)).isEqualTo(expected);
    }
}
