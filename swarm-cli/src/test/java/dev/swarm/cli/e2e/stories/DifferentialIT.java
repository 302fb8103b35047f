package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Lab;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Output;
import dev.swarm.cli.e2e.lab.Programs;
import dev.swarm.cli.e2e.lab.Until;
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
import org.junit.jupiter.api.Test;

/**
 * Runs the same {@code docker} CLI scripts against Docker's swarm mode and against Swarm, and
 * compares the output. Only the commands listed in {@code differences.txt} may differ.
 */
@NeedsHosts
final class DifferentialIT {
  private static final Duration AWAIT_LIMIT = Duration.ofSeconds(60);
  private static final Duration COMMAND_LIMIT = Duration.ofSeconds(60);

  /**
   * One side of the comparison: a host and the API socket that the CLI connects to.
   *
   * @param other a second Docker Engine, which scripts address with the command {@code there}
   */
  private record Side(Host host, String socket, Path directory, Optional<Host> other) {
    Output run(String line) {
      String script =
          "docker() { /usr/bin/docker -H \"$SIDE_SOCKET\" \"$@\"; }; "
              + "there() { /usr/bin/docker -H \"$OTHER_SOCKET\" \"$@\"; }; "
              + line.replace("ADDR", host.address())
                  .replace("HOST", host.name())
                  .replace("OTHER", other.map(Host::name).orElse("OTHER"));
      Output ran =
          Programs.run(
              List.of("sh", "-c", "cd \"$SIDE_DIRECTORY\" && { " + script + "; }"),
              Map.of(
                  "SIDE_SOCKET",
                  socket,
                  "SIDE_DIRECTORY",
                  directory.toString(),
                  "OTHER_SOCKET",
                  other.map(host -> host.engine().url()).orElse("")),
              COMMAND_LIMIT);
      host.lab().journal().ran(new Output(line, ran.code(), ran.out(), ran.err()));
      return ran;
    }

    String normalised(String line) {
      Output ran = run(line);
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
      return Normal.form(named, host);
    }
  }

  @Test
  void singleNodeOutputMatchesDockerExceptForListedDifferences() throws IOException {
    try (Lab lab = Lab.open("differential")) {
      Host stock = lab.host("stock");
      Host ours = lab.host("ours");
      stock.engine().start();
      ours.engine().start();
      ours.daemon().start();
      compare(
          lab,
          "scenario.txt",
          "differences.txt",
          120,
          side(stock, stock.engine().url(), Optional.empty()),
          side(ours, ours.daemon().url(), Optional.empty()));
    }
  }

  /** Compares a Docker manager with a native manager, each with a Docker Engine worker. */
  @Test
  void mixedSwarmOutputMatchesDockerExceptForListedDifferences() throws IOException {
    try (Lab lab = Lab.open("differential-mixed")) {
      Host stock = lab.host("stock0");
      Host stockWorker = lab.host("stock1");
      Host ours = lab.host("ours0");
      Host oursWorker = lab.host("ours1");
      List.of(stock, stockWorker, ours, oursWorker).parallelStream()
          .forEach(host -> host.engine().start());
      ours.daemon().start();
      compare(
          lab,
          "mixed-scenario.txt",
          "mixed-differences.txt",
          40,
          side(stock, stock.engine().url(), Optional.of(stockWorker)),
          side(ours, ours.daemon().url(), Optional.of(oursWorker)));
    }
  }

  private static void compare(
      Lab lab, String scenario, String differences, int atLeast, Side stock, Side ours)
      throws IOException {
    Map<String, String> explained = explained(differences);
    List<String> unexplained = new ArrayList<>();
    List<String> differing = new ArrayList<>();
    int compared = 0;
    for (String line : lines(scenario)) {
      if (line.startsWith("@await ")) {
        await(line, stock, ours);
        continue;
      }
      compared++;
      String expected = stock.normalised(line);
      String actual = ours.normalised(line);
      if (!expected.equals(actual)) {
        differing.add(line);
        String report = "$ " + line + "\n--- stock\n" + expected + "\n--- ours\n" + actual + "\n";
        Files.writeString(
            lab.records().resolve("differences.txt"),
            report + "\n",
            StandardOpenOption.CREATE,
            StandardOpenOption.APPEND);
        if (!explained.containsKey(line)) {
          unexplained.add(report);
        }
      }
    }
    lab.journal().step(differing.size() + " of " + compared + " commands differ from docker's");
    assertTrue(compared >= atLeast, "only " + compared + " commands were compared");
    assertEquals("", String.join("\n", unexplained), "differences that nothing explains");
    explained.keySet().removeAll(differing);
    assertEquals(Map.of(), explained, "explained differences that are gone: take them out");
  }

  private static Side side(Host host, String socket, Optional<Host> other) throws IOException {
    return new Side(host, socket, Files.createDirectories(host.disk().resolve("work")), other);
  }

  private static void await(String line, Side... sides) {
    int bar = line.indexOf(" | ");
    String wanted = line.substring("@await ".length(), bar);
    for (Side side : sides) {
      Until.holds(
          side.host() + ": " + line,
          AWAIT_LIMIT,
          () -> side.run(line.substring(bar + 3)).out().contains(wanted));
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
