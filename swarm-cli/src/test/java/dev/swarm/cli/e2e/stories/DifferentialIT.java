package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ContainerEngineProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsPlugins;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.e2e.lab.TestPlugins;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Runs the same {@code docker} CLI scripts against Docker's swarm mode and against Swarm, and
 * compares the output. Only the commands listed in {@code differences.txt} may differ.
 */
@NeedsHosts
@FullSuiteOnly
final class DifferentialIT {
  private static final Duration AWAIT_LIMIT = Duration.ofSeconds(60);
  private static final Duration COMMAND_LIMIT = Duration.ofSeconds(60);

  /**
   * One side of the comparison: a host and the API socket that the CLI connects to.
   *
   * @param other a second Docker Engine, which scripts address with the command {@code there}
   */
  private record ComparisonTarget(
      Host host, String socket, Path directory, Optional<Host> other, boolean newerClient) {
    private String client() {
      return newerClient
          ? ContainerEngineProcess.newerClient(socket, List.of()).stream()
              .map(word -> "'" + word.replace("'", "'\\''") + "'")
              .collect(Collectors.joining(" "))
          : "/usr/bin/docker -H \"$SIDE_SOCKET\"";
    }

    ComparisonTarget withNewerClient() {
      return new ComparisonTarget(host, socket, directory, other, true);
    }

    CommandResult run(String line) {
      String script =
          "docker() { "
              + client()
              + " \"$@\"; }; "
              + "there() { /usr/bin/docker -H \"$OTHER_SOCKET\" \"$@\"; }; "
              + line.replace("ADDR", host.address())
                  .replace("HOST", host.name())
                  .replace("OTHER", other.map(Host::name).orElse("OTHER"));
      CommandResult ran =
          ExternalCommands.run(
              List.of("sh", "-c", "cd \"$SIDE_DIRECTORY\" && { " + script + "; }"),
              Map.of(
                  "SIDE_SOCKET",
                  socket,
                  "SIDE_DIRECTORY",
                  directory.toString(),
                  "OTHER_SOCKET",
                  other.map(host -> host.engine().url()).orElse("")),
              COMMAND_LIMIT);
      host.lab().journal().ran(new CommandResult(line, ran.code(), ran.out(), ran.err()));
      return ran;
    }

    String normalised(String line) {
      CommandResult ran = run(line);
      return "exit code %d%n%s%s"
          .formatted(ran.code(), normalisedText(ran.out()), normalisedText(ran.err()));
    }

    private String normalisedText(String text) {
      String named = text;
      if (other.isPresent()) {
        named =
            text.replace(other.get().address(), "THERE")
                .replaceAll("\\b" + other.get().name() + "\\b", "OTHER");
      }
      return OutputNormalizer.normalize(named, host);
    }
  }

  @Test
  void singleNodeOutputMatchesDockerExceptForListedDifferences() throws IOException {
    try (TestEnvironment testEnvironment = TestEnvironment.open("differential")) {
      Host dockerEngine = testEnvironment.host("stock");
      Host nativeNode = testEnvironment.host("ours");
      dockerEngine.engine().start();
      nativeNode.engine().start();
      nativeNode.daemon().start();
      compare(
          testEnvironment,
          "scenario.txt",
          "differences.txt",
          120,
          side(dockerEngine, dockerEngine.engine().url(), Optional.empty()),
          side(nativeNode, nativeNode.daemon().url(), Optional.empty()));
    }
  }

  @Test
  void mixedSwarmOutputMatchesDockerExceptForListedDifferences() throws IOException {
    try (TestEnvironment testEnvironment = TestEnvironment.open("differential-mixed")) {
      Host dockerEngine = testEnvironment.host("stock0");
      Host dockerWorker = testEnvironment.host("stock1");
      Host nativeNode = testEnvironment.host("ours0");
      Host nativeWorker = testEnvironment.host("ours1");
      List.of(dockerEngine, dockerWorker, nativeNode, nativeWorker).parallelStream()
          .forEach(host -> host.engine().start());
      nativeNode.daemon().start();
      compare(
          testEnvironment,
          "mixed-scenario.txt",
          "mixed-differences.txt",
          40,
          side(dockerEngine, dockerEngine.engine().url(), Optional.of(dockerWorker)),
          side(nativeNode, nativeNode.daemon().url(), Optional.of(nativeWorker)));
    }
  }

  @Test
  void servicesWithDataMatchDockerExceptForListedDifferences() throws IOException {
    String page = Files.readString(Path.of("../docs/reference/compatibility.md"));
    for (String entry : explained("data-differences.txt").values()) {
      assertTrue(page.contains("- **" + entry), entry);
    }
    try (TestEnvironment testEnvironment = TestEnvironment.open("differential-data")) {
      List<Host> hosts =
          Stream.of("stock0", "stock1", "ours0", "ours1").map(testEnvironment::host).toList();
      hosts.parallelStream().forEach(host -> host.engine().start());
      hosts.get(2).daemon().start();
      compare(
          testEnvironment,
          "data-scenario.txt",
          "data-differences.txt",
          30,
          side(hosts.get(0), hosts.get(0).engine().url(), Optional.of(hosts.get(1))),
          side(hosts.get(2), hosts.get(2).daemon().url(), Optional.of(hosts.get(3))));
    }
  }

  @Test
  @NeedsPlugins
  void secretDriversMatchDockerExceptForListedDifferences() throws IOException {
    try (TestEnvironment testEnvironment = TestEnvironment.open("differential-secret-driver")) {
      List<Host> hosts =
          Stream.of("stock0", "stock1", "ours0", "ours1").map(testEnvironment::host).toList();
      hosts.parallelStream().forEach(host -> host.engine().start());
      hosts.get(2).daemon().start();
      compare(
          testEnvironment,
          "secret-driver-scenario.txt",
          "secret-driver-differences.txt",
          25,
          withVault(side(hosts.get(0), hosts.get(0).engine().url(), Optional.of(hosts.get(1)))),
          withVault(side(hosts.get(2), hosts.get(2).daemon().url(), Optional.of(hosts.get(3)))));
    }
  }

  private static ComparisonTarget withVault(ComparisonTarget side) throws IOException {
    TestPlugins plugins = new TestPlugins(side.host().lab());
    plugins.installVault(side.host());
    Files.createSymbolicLink(side.directory().resolve("store"), plugins.store());
    return side;
  }

  private static void compare(
      TestEnvironment testEnvironment,
      String scenario,
      String differences,
      int atLeast,
      ComparisonTarget dockerEngine,
      ComparisonTarget nativeNode)
      throws IOException {
    Map<String, String> explained = explained(differences);
    List<String> unexplained = new ArrayList<>();
    List<String> differing = new ArrayList<>();
    int compared = 0;
    for (String line : lines(scenario)) {
      if (line.startsWith("@await ")) {
        await(line, dockerEngine, nativeNode);
        continue;
      }
      compared++;
      String expected = dockerEngine.normalised(line);
      String actual = nativeNode.normalised(line);
      if (!expected.equals(actual)) {
        differing.add(line);
        String report = "$ " + line + "\n--- stock\n" + expected + "\n--- ours\n" + actual + "\n";
        Files.writeString(
            testEnvironment.logDirectory().resolve("differences.txt"),
            report + "\n",
            StandardOpenOption.CREATE,
            StandardOpenOption.APPEND);
        if (!explained.containsKey(line)) {
          unexplained.add(report);
        }
      }
    }
    testEnvironment
        .journal()
        .step(differing.size() + " of " + compared + " commands differ from docker's");
    assertTrue(compared >= atLeast, "only " + compared + " commands were compared");
    assertEquals("", String.join("\n", unexplained), "differences that nothing explains");
    explained.keySet().removeAll(differing);
    assertEquals(Map.of(), explained, "explained differences that are gone: take them out");
  }

  /** Runs {@code NAME-scenario.txt} with the newest client, on two hosts that are running. */
  static void compareSingleNodes(String name, int atLeast, Host dockerEngine, Host nativeNode)
      throws IOException {
    compare(
        nativeNode.lab(),
        name + "-scenario.txt",
        name + "-differences.txt",
        atLeast,
        side(dockerEngine, dockerEngine.engine().url(), Optional.empty()).withNewerClient(),
        side(nativeNode, nativeNode.daemon().url(), Optional.empty()).withNewerClient());
  }

  private static ComparisonTarget side(Host host, String socket, Optional<Host> other)
      throws IOException {
    return new ComparisonTarget(
        host, socket, Files.createDirectories(host.disk().resolve("work")), other, false);
  }

  private static void await(String line, ComparisonTarget... sides) {
    int bar = line.indexOf(" | ");
    String wanted = line.substring("@await ".length(), bar);
    for (ComparisonTarget comparisonTarget : sides) {
      Poller.await(
          comparisonTarget.host() + ": " + line,
          AWAIT_LIMIT,
          () -> comparisonTarget.run(line.substring(bar + 3)).out().contains(wanted));
    }
  }

  static Map<String, String> explained(String resource) throws IOException {
    Map<String, String> reasons = new TreeMap<>();
    String reason = "";
    for (String line : lines(resource)) {
      if (line.startsWith("= ")) {
        reason = line.substring(2);
      } else {
        reasons.put(line, reason);
      }
    }
    return reasons;
  }

  static List<String> lines(String resource) throws IOException {
    try (InputStream in =
        Objects.requireNonNull(DifferentialIT.class.getResourceAsStream(resource))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .toList();
    }
  }
}
