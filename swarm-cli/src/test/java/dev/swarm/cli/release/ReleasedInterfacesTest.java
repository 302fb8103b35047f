package dev.swarm.cli.release;

import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.PublicApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that no documented API, command, option, route or metric of an earlier release was removed
 * or changed. Additions are allowed.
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
    List<Path> releases = releasesWith(kind);
    Set<String> current = kind.current();

    assertFalse(releases.isEmpty(), "no release recorded " + kind);
    for (Path release : releases) {
      List<String> recorded = Files.readAllLines(kind.file(release));
      ListingExceptions exceptions =
          kind == PublicInterfaceKind.JAVA
              ? ListingExceptions.read(release)
              : ListingExceptions.NONE;
      assertEquals(
          "",
          String.join("\n", breaks(recorded, current, exceptions)),
          "this change breaks programs written for release " + release.getFileName());
    }
  }

  private static List<Path> releasesWith(PublicInterfaceKind kind) throws IOException {
    try (Stream<Path> releases = Files.list(PublicInterfaceKind.RELEASES)) {
      return releases.filter(release -> Files.exists(kind.file(release))).toList();
    }
  }

  private static List<String> breaks(
      Collection<String> recorded, Collection<String> current, ListingExceptions exceptions) {
    return breaks(exceptions.promised(recorded), exceptions.withoutMovedPackages(current));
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

  @Test
  void onlyATypeThatIsListedAsMovedMayChangeItsPackage() {
    List<String> recorded =
        List.of("dev.swarm.a.Node clock(): dev.swarm.a.Clock", "dev.swarm.a.Clock now(): long");
    var exceptions = new ListingExceptions(List.of(), List.of("Clock"));

    assertEquals(List.of(), breaks(recorded, move(recorded, "Clock"), exceptions));
    assertEquals(
        List.of("removed: dev.swarm.a.Node clock(): Clock"),
        breaks(recorded, move(recorded, "Node"), exceptions));
    assertEquals(
        List.of("removed: Clock now(): long"),
        breaks(recorded, recorded.subList(0, 1), exceptions));
  }

  private static List<String> move(List<String> lines, String type) {
    return lines.stream().map(line -> line.replace(".a." + type, ".b." + type)).toList();
  }

  @Test
  void aWithdrawalCoversNoLongerName() {
    List<String> recorded =
        List.of(
            "Node is class",
            "Node$Status is class",
            "NodeId is class",
            "Worker start(): void",
            "Worker started(): boolean");
    var exceptions = new ListingExceptions(List.of("Node", "Worker start"), List.of());

    assertEquals(
        List.of("removed: NodeId is class", "removed: Worker started(): boolean"),
        breaks(recorded, List.of(), exceptions));
  }

  @Test
  void aNarrowedTypeListsOnlyItsNamedMethods() {
    assertEquals(
        Set.of("Api is class", "Api extends AutoCloseable", "Api close(): void"),
        signatures(Narrowed.class));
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

  @PublicApi.Only("close")
  public record Narrowed(Released.Options options) implements AutoCloseable {
    @Override
    public void close() {}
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
