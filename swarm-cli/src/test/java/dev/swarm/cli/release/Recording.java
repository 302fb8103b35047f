package dev.swarm.cli.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.testing.TestSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** One archive that {@code src/test/releases/record-data} made with a release's binary. */
record Recording(String release, String variant) {
  /** Oldest first. */
  private static final List<String> RELEASES =
      List.of(
          "414014ca",
          "e4b9a3fb",
          "9eaaee2e",
          "4d35e443",
          "f1376567b",
          "0def8e524",
          "dd2371e83",
          "4288f1659");

  /** Returns these variants for the release {@code first} and all later ones. */
  static Stream<Recording> since(String first, String... variants) throws IOException {
    try (Stream<Path> files = Files.list(PublicInterfaceKind.RELEASES)) {
      assertEquals(
          files
              .filter(Files::isDirectory)
              .map(one -> one.getFileName().toString())
              .sorted()
              .toList(),
          RELEASES.stream().sorted().toList(),
          "Recording.RELEASES must list every recorded release");
    }
    return RELEASES.subList(RELEASES.indexOf(first), RELEASES.size()).stream()
        .flatMap(release -> Stream.of(variants).map(variant -> new Recording(release, variant)));
  }

  /** Like {@link #since}, but the default suite gets only {@code first} and the newest release. */
  static Stream<Recording> sampleSince(String first, String variant) throws IOException {
    return since(first, variant)
        .filter(one -> TestSuite.FULL || one.release.equals(first) || one.isNewest());
  }

  private boolean isNewest() {
    return release.equals(RELEASES.getLast());
  }

  /** Whether a test also uses the swarm after it has compared the data, which takes far longer. */
  boolean runsScenario() {
    return TestSuite.FULL || (isNewest() && variant.equals("log"));
  }

  ReleasedApiObjectsFixture unpack(Path directory) throws IOException {
    unpackFiles(directory);
    return ReleasedApiObjectsFixture.read(directory.resolve("objects"));
  }

  /** Unpacks an archive that may lack API responses. */
  void unpackFiles(Path directory) {
    ExternalCommands.run(List.of("tar", "-C", directory.toString(), "-xpzf", archive().toString()))
        .ok();
  }

  private Path archive() {
    return PublicInterfaceKind.RELEASES.resolve(release, "data-" + variant + ".tar.gz");
  }

  @Override
  public String toString() {
    return release + " " + variant;
  }
}
