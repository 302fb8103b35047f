package dev.swarm.cli.release;

import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that no API, command, option, route or metric of an earlier release was removed or changed.
 * Additions are allowed.
 *
 * <p>{@code -Drelease.record=NAME} records the current interfaces as release NAME. The files of an
 * existing release are never rewritten.
 */
@SuppressWarnings("SameNameButDifferent") // the samples are versions of one API
class ReleasedInterfacesTest {
  @BeforeAll
  static void recordIfAsked() throws Exception {
    String name = System.getProperty("release.record");
    if (name != null) {
      Path release = Files.createDirectories(PublicInterfaceKind.RELEASES.resolve(name));
      for (PublicInterfaceKind kind : PublicInterfaceKind.values()) {
        Files.write(kind.file(release), kind.current(), StandardOpenOption.CREATE_NEW);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(PublicInterfaceKind.class)
  void publicInterfacesStayCompatibleWithEarlierReleases(PublicInterfaceKind kind)
      throws Exception {
    Set<String> released = released(kind);

    assertFalse(released.isEmpty(), "no release recorded " + kind);
    assertEquals(
        "",
        String.join("\n", breaks(released, kind.current())),
        "this change breaks programs written for a release");
  }

  private static Set<String> released(PublicInterfaceKind kind) throws IOException {
    Set<String> lines = new TreeSet<>();
    try (Stream<Path> releases = Files.list(PublicInterfaceKind.RELEASES)) {
      for (Path file : releases.map(kind::file).filter(Files::exists).toList()) {
        lines.addAll(Files.readAllLines(file));
      }
    }
    return lines;
  }

  private static List<String> breaks(Set<String> released, Set<String> current) {
    List<String> breaks = new ArrayList<>();
    released.stream()
        .filter(line -> !line.contains(JavaApiSignatureLister.REQUIRES) && !current.contains(line))
        .forEach(line -> breaks.add("removed: " + line));
    Set<String> implementable =
        released.stream()
            .filter(line -> line.endsWith(" is extensible"))
            .map(line -> line.split(" ", 2)[0])
            .collect(toSet());
    current.stream()
        .filter(line -> line.contains(JavaApiSignatureLister.REQUIRES) && !released.contains(line))
        .filter(line -> implementable.contains(line.split(" ", 2)[0]))
        .forEach(line -> breaks.add("needs a default implementation: " + line));
    return breaks;
  }

  @Test
  void additionsToAReleasedApiAreNotReportedAsBreaking() {
    assertEquals(List.of(), breaks(signatures(Released.class), signatures(Extended.class)));
  }

  @Test
  void removedMembersAndNewAbstractMethodsAreReportedAsBreaking() {
    assertEquals(
        List.of(
            "removed: Api$Mode static SLOW: Api$Mode",
            "removed: Api$Options has components (size: int)",
            "removed: Api$Options new(int)",
            "needs a default implementation: Api requires stop(): void"),
        breaks(signatures(Released.class), signatures(Broken.class)));
  }

  @Test
  void aNewRecordComponentIsReportedAsBreakingEvenIfTheReleasedConstructorRemains() {
    assertEquals(
        List.of("removed: Api has components (size: int)"),
        breaks(signatures(Released.Options.class), signatures(GrownOptions.class)));
  }

  private static Set<String> signatures(Class<?> version) {
    return JavaApiSignatureLister.of(List.of(version)).stream()
        .map(line -> line.replace(version.getName(), "Api"))
        .collect(toCollection(TreeSet::new));
  }

  public interface Released {
    Mode start(Options options);

    record Options(int size) {}

    enum Mode {
      FAST,
      SLOW
    }
  }

  public interface Extended {
    Mode start(Options options);

    default void stop() {}

    record Options(int size) {
      public Options() {
        this(1);
      }
    }

    enum Mode {
      FAST,
      SLOW,
      PAUSED
    }
  }

  public record GrownOptions(int size, boolean strict) {
    public GrownOptions(int size) {
      this(size, false);
    }
  }

  public interface Broken {
    Mode start(Options options);

    void stop();

    record Options(int size, boolean strict) {}

    enum Mode {
      FAST
    }
  }
}
