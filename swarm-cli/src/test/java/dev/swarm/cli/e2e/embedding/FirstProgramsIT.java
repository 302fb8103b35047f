package dev.swarm.cli.e2e.embedding;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs that open {@code docs/guides/embedding.md} on three hosts. */
@FullSuiteOnly
@NeedsHosts
final class FirstProgramsIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static final String LOGGING =
      "-Dlogback.configurationFile="
          + Path.of("src/test/resources/embedding/raft-logback.xml").toAbsolutePath();
  private static final Pattern THREE_VOTERS =
      Pattern.compile("set configuration .*peers:\\[([^,\\]]+,){2}[^,\\]]+].*old=null");

  @TempDir static Path build;
  private static ExampleProject project;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("first-programs");

  @BeforeAll
  static void buildProject() throws IOException {
    project = ExampleProject.build(build, List.of("-pl", "cluster", "compile"));
  }

  @Test
  void oneTaskRunsOnOneCopyAndMovesWhenThatCopyStops() throws IOException {
    assertWorkSurvivesAStop("OneTask", List.of("sending mail"));
  }

  @Test
  void eachCustomerIsBilledByOneCopyAlsoAfterACopyStops() throws IOException {
    assertWorkSurvivesAStop(
        "Shards", IntStream.rangeClosed(1, 12).mapToObj(n -> "billing customer " + n).toList());
  }

  private void assertWorkSurvivesAStop(String program, List<String> work) throws IOException {
    List<Host> hosts = IntStream.rangeClosed(1, 3).mapToObj(n -> lab.host("host" + n)).toList();
    String peers = hosts.stream().map(Host::address).collect(Collectors.joining(","));
    Map<String, String> environment = Map.of("SWARM_SECRET", "a secret of at least 32 characters");
    Map<Path, Process> copies = new HashMap<>();
    for (Host host : hosts) {
      String data = lab.directory().resolve(host.name() + "-data").toString();
      Path log = host.log(program);
      List<String> command = project.command("cluster", LOGGING, program, data, peers);
      copies.put(log, host.start(command, environment, log));
    }
    Path working = PrintedWork.awaitEachOnce(copies.keySet(), work).getFirst();
    // A copy that stops before the others vote takes the quorum with it.
    for (Path log : copies.keySet()) {
      Poller.await(
          "three copies vote", LIMIT, () -> THREE_VOTERS.matcher(Files.readString(log)).find());
    }

    Process stopped = Objects.requireNonNull(copies.remove(working));
    stopped.children().forEach(ProcessHandle::destroy);
    Poller.await("the JVM exits", LIMIT, () -> !stopped.isAlive());
    PrintedWork.awaitEachOnce(copies.keySet(), work);
  }
}
