package dev.swarm.cli.e2e.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The cluster for fault-injection tests. It starts with three managers, one with a small disk, and
 * two workers.
 */
final class FaultTestCluster {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final List<FaultTestNode> machines;
  private final Set<FaultTestNode> managers = ConcurrentHashMap.newKeySet();
  private final Map<String, Integer> services = new TreeMap<>();

  private FaultTestCluster(List<FaultTestNode> managers, List<FaultTestNode> workers) {
    machines = Stream.concat(managers.stream(), workers.stream()).toList();
    this.managers.addAll(managers);
  }

  static FaultTestCluster start(TestEnvironment testEnvironment) {
    List<FaultTestNode> managers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      managers.add(new FaultTestNode(testEnvironment.host("manager" + i), i == 2));
    }
    List<FaultTestNode> workers = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      workers.add(new FaultTestNode(testEnvironment.host("worker" + i), false));
    }
    return start(managers, workers);
  }

  static FaultTestCluster start(List<FaultTestNode> managers, List<FaultTestNode> workers) {
    FaultTestCluster faultTestCluster = new FaultTestCluster(managers, workers);
    Concurrently.forEach(faultTestCluster.machines(), FaultTestNode::start);
    FaultTestNode first = managers.getFirst();
    first.host().swarm("init", "--advertise-addr", first.host().address()).ok();
    managers.stream().skip(1).forEach(manager -> manager.join(first, "manager"));
    Concurrently.forEach(workers, worker -> worker.join(first, "worker"));
    return faultTestCluster;
  }

  List<FaultTestNode> managers() {
    return machines.stream().filter(managers::contains).toList();
  }

  List<FaultTestNode> workers() {
    return machines.stream().filter(machine -> !managers.contains(machine)).toList();
  }

  /** Records the role that an operator has asked for. */
  void expectManager(FaultTestNode machine, boolean manager) {
    var _ = manager ? managers.add(machine) : managers.remove(machine);
  }

  List<FaultTestNode> machines() {
    return machines;
  }

  FaultTestNode leader() {
    List<FaultTestNode> found = new ArrayList<>();
    Poller.await(
        "there is a leader",
        LIMIT,
        () -> {
          managers().stream()
              .flatMap(asked -> leader(asked).stream())
              .findFirst()
              .ifPresent(found::add);
          return !found.isEmpty();
        });
    return found.getFirst();
  }

  private Optional<FaultTestNode> leader(FaultTestNode asked) {
    try {
      for (JsonNode node : asked.get("nodes")) {
        if (node.path("ManagerStatus").path("Leader").asBoolean()) {
          String name = node.path("Description").path("Hostname").asText();
          return managers().stream().filter(one -> one.host().name().equals(name)).findFirst();
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  void create(String service, int replicas) {
    Host first = managers().getFirst().host();
    first
        .swarm(
            "service",
            "create",
            "-d",
            "--runtime",
            "process",
            "--name",
            service,
            "--replicas",
            "" + replicas,
            "sleep",
            "100000")
        .ok();
    services.put(service, replicas);
  }

  void remove(String service) {
    Host asked = managers().getFirst().host();
    Poller.await(
        service + " is removed",
        LIMIT,
        () ->
            asked.swarm("service", "ls", "-q", "-f", "name=" + service).ok().isBlank()
                || asked.swarm("service", "rm", service).succeeded());
    services.remove(service);
  }

  void scale(String service, int replicas) {
    Host asked = managers().getFirst().host();
    Poller.await(
        service + " is scaled",
        LIMIT,
        () -> asked.swarm("service", "scale", "-d", service + "=" + replicas).succeeded());
    services.put(service, replicas);
  }

  /** Waits until all nodes are ready and each replica runs exactly once, on its assigned node. */
  void awaitConvergence() {
    managers()
        .forEach(
            asked -> Poller.await("all are ready, says " + asked, LIMIT, () -> allAreReady(asked)));
    Poller.await(
        "engines and managers agree",
        LIMIT,
        () -> {
          List<RunningTask> run = machines().stream().flatMap(m -> m.tasks().stream()).toList();
          int asked = services.values().stream().mapToInt(Integer::intValue).sum();
          assertEquals(asked, run.size(), run::toString);
          assertEquals(wanted(), run.stream().sorted().toList());
          assertEquals(run.size(), run.stream().map(RunningTask::slot).distinct().count());
          return true;
        });
  }

  /** Waits until each node has its role, and each manager serves and counts all voters. */
  void awaitRoles() {
    Map<String, String> voters = new TreeMap<>();
    managers.forEach(manager -> voters.put(manager.toString(), manager.host().address() + ":2377"));
    for (FaultTestNode machine : machines) {
      boolean manager = managers.contains(machine);
      Poller.await(
          machine + " is a " + (manager ? "manager" : "worker"),
          LIMIT,
          () -> machine.hasRole(manager));
    }
    for (FaultTestNode asked : managers()) {
      Poller.await(
          asked + " reports the voters " + voters,
          LIMIT,
          () -> {
            assertEquals(voters, voters(asked));
            JsonNode quorum = asked.get("swarm", "health").path("Quorum");
            assertEquals(voters.size(), quorum.path("Managers").asInt(), quorum::toString);
            assertEquals(voters.size(), quorum.path("Answering").asInt(), quorum::toString);
            return allAreReady(asked);
          });
    }
  }

  /** Returns the address of each reachable voter, by hostname. */
  private static Map<String, String> voters(FaultTestNode asked) throws IOException {
    Map<String, String> voters = new TreeMap<>();
    for (JsonNode node : asked.get("nodes")) {
      JsonNode status = node.path("ManagerStatus");
      if (status.path("Reachability").asText().equals("reachable")) {
        voters.put(
            node.path("Description").path("Hostname").asText(), status.path("Addr").asText());
      }
    }
    return voters;
  }

  static long runningSlots(List<FaultTestNode> machines) {
    return machines.stream()
        .flatMap(one -> one.tasks().stream())
        .map(RunningTask::slot)
        .distinct()
        .count();
  }

  private boolean allAreReady(FaultTestNode asked) throws IOException {
    int ready = 0;
    for (JsonNode node : asked.get("nodes")) {
      ready += node.path("Status").path("State").asText().equals("ready") ? 1 : 0;
    }
    return ready == machines().size();
  }

  private List<RunningTask> wanted() {
    if (services.isEmpty()) {
      return List.of();
    }
    Host asked = managers().getLast().host();
    List<String> words = new ArrayList<>(List.of("service", "ps", "--no-trunc"));
    words.addAll(List.of("-f", "desired-state=running", "--format", "{{.ID}} {{.Name}} {{.Node}}"));
    words.addAll(services.keySet());
    return asked
        .swarm(words.toArray(String[]::new))
        .ok()
        .lines()
        .map(line -> line.split(" ", 3))
        .map(task -> new RunningTask(task[0], task[1], task[2]))
        .sorted()
        .toList();
  }
}
