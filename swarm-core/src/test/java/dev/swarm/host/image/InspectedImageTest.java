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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | [x]    | [y]
          true  | [a, b] | [a, b], Image: step
          true  | [a, b] | [a, b], Labels: {own.one: x}
          false | [a, b] | [a, b], Labels: {other: x}
          false | [a, b] | [a, b], Env: [A=B]
          false | amd64  | arm64
          """)
  void settingsIgnoreLayersBuildStepsAndTheGivenLabels(boolean same, String before, String after) {
    assertEquals(same, image(IMAGE).hasSettingsOf(image(IMAGE.replace(before, after)), "own."));
  }

  private static InspectedImage image(String details) {
    return new InspectedImage(new DockerImageSource("image", Map.of()), parse(details));
  }
}
