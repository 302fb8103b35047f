package dev.swarm.host.image;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class InspectedImageTest {
  private static final String IMAGE =
      "{Id: one, Size: 1, Metadata: {LastTagTime: one}, Architecture: amd64, RootFS: {Layers: [x]},"
          + " Config: {Cmd: [a, b]}}";

  static Map<?, ?> parse(String text) {
    return (Map<?, ?>) new Load(LoadSettings.builder().build()).loadFromString(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | one    | two
          true  | 1      | 2
          false | [x]    | [y]
          false | amd64  | arm64
          false | [a, b] | [b, a]
          false | [a, b] | ["a, b"]
          false | Size   | UnknownSetting
          """)
  void contentIdChangesOnlyWithLayersAndSettings(boolean same, String before, String after) {
    assertEquals(
        same,
        InspectedImage.contentId(parse(IMAGE))
            .equals(InspectedImage.contentId(parse(IMAGE.replace(before, after)))));
  }
}
