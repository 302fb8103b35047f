package dev.swarm.cli.e2e.embedding;

import static dev.swarm.cli.e2e.embedding.PartitionedApplication.EVENTS;
import static dev.swarm.cli.e2e.embedding.PartitionedApplication.TAKE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three JVMs on their own hosts run a singleton, and the one that has its task is partitioned. */
@FullSuiteOnly
@NeedsHosts
@Tag("alone")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class PartitionedSingletonIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("partitioned-singleton");
  private final List<Host> hosts =
      IntStream.rangeClosed(1, 3).mapToObj(n -> lab.host("host" + n)).toList();
  private final Path shared = lab.directory().resolve("copies");

  @Test
  void partitionedCopyStopsItsTaskBeforeTheReplacementStarts() throws IOException {
    Files.createFile(Files.createDirectory(shared).resolve(EVENTS));
    hosts.forEach(this::start);

    partitionTheWorking("follower");
    partitionTheWorking("leader");

    awaitReady();
    List<String> events = events();
    for (int start = 0; start + 1 < events.size(); start += 2) {
      String copy = events.get(start).split(" ", -1)[0];
      assertEquals(
          List.of(copy + " starts", copy + " stops"),
          events.subList(start, start + 2),
          events::toString);
    }
  }

  private void start(Host host) {
    List<String> command =
        JavaCommand.command(
            System.getProperty("java.class.path"),
            PartitionedApplication.class.getName(),
            shared.toString(),
            host.name(),
            host.address(),
            hosts.stream().map(Host::address).collect(Collectors.joining(",")));
    var _ = host.start(command, Map.of(), host.log("application"));
  }

  private void partitionTheWorking(String role) throws IOException {
    lab.journal().step("the task runs on a " + role + ", which is partitioned");
    Host working = placeTaskOn(role);
    int before = events().size();

    working.partition();

    Poller.await("the task stops, and another starts", LIMIT, () -> events().size() >= before + 2);
    List<String> events = events();
    assertEquals(working.name() + " stops", events.get(before), events::toString);
    working.heal();
  }

  /** Repeats the move if an election has changed the copy's role meanwhile. */
  private Host placeTaskOn(String role) {
    List<Host> chosen = new ArrayList<>();
    Poller.await(
        "a " + role + " runs the task",
        LIMIT,
        () -> {
          awaitReady();
          chosen.addFirst(hostsWith(role).getFirst());
          Path request = Files.createFile(shared.resolve(TAKE + chosen.getFirst().name()));
          Poller.await("the task has moved", LIMIT, () -> !Files.exists(request));
          return hostsWith(role).contains(chosen.getFirst());
        });
    return chosen.getFirst();
  }

  private void awaitReady() {
    Poller.await(
        "all copies are ready",
        LIMIT,
        () -> hostsWith("leader").size() == 1 && hostsWith("follower").size() == 2);
  }

  private List<Host> hostsWith(String role) throws IOException {
    List<Host> found = new ArrayList<>();
    for (Host host : hosts) {
      if (Files.readString(shared.resolve(host.name() + ".role")).equals(role)) {
        found.add(host);
      }
    }
    return found;
  }

  private List<String> events() throws IOException {
    return Files.readAllLines(shared.resolve(EVENTS));
  }
}
