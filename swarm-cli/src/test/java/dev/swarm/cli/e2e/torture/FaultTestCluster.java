package dev.swarm.cli.e2e.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.http.ApiClient;
import dev.swarm.cli.http.Endpoint;
import dev.swarm.cli.http.RequestTarget;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The cluster for fault-injection tests: three managers, one with a small disk, and two workers.
 */
final class FaultTestCluster {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final List<FaultTestNode> managers;
  private final List<FaultTestNode> workers;
  private final Map<String, Integer> services = new TreeMap<>();

  private FaultTestCluster(List<FaultTestNode> managers, List<FaultTestNode> workers) {
    this.managers = managers;
    this.workers = workers;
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
    together(faultTestCluster.machines(), FaultTestNode::start);
    FaultTestNode first = managers.getFirst();
    first.host().swarm("init", "--advertise-addr", first.host().address()).ok();
    managers.stream().skip(1).forEach(manager -> manager.join(first, "manager"));
    together(workers, worker -> worker.join(first, "worker"));
    return faultTestCluster;
  }

  private static void together(List<FaultTestNode> machines, Consumer<FaultTestNode> what) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<CompletableFuture<Void>> all =
          machines.stream()
              .map(
                  faultTestNode ->
                      CompletableFuture.runAsync(() -> what.accept(faultTestNode), threads))
              .toList();
      all.forEach(CompletableFuture::join);
    }
  }

  List<FaultTestNode> managers() {
    return managers;
  }

  List<FaultTestNode> machines() {
    return Stream.of(managers, workers).flatMap(Collection::stream).toList();
  }

  FaultTestNode leader() {
    List<FaultTestNode> found = new ArrayList<>();
    Poller.await(
        "there is a leader",
        LIMIT,
        () -> {
          managers.stream()
              .flatMap(asked -> leader(asked).stream())
              .findFirst()
              .ifPresent(found::add);
          return !found.isEmpty();
        });
    return found.getFirst();
  }

  private Optional<FaultTestNode> leader(FaultTestNode asked) {
    try {
      for (JsonNode node : nodes(asked)) {
        if (node.path("ManagerStatus").path("Leader").asBoolean()) {
          String name = node.path("Description").path("Hostname").asText();
          return managers.stream().filter(one -> one.host().name().equals(name)).findFirst();
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  void create(String service, int replicas) {
    Host first = managers.getFirst().host();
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
    Host asked = managers.getFirst().host();
    Poller.await(
        service + " is removed",
        LIMIT,
        () ->
            asked.swarm("service", "ls", "-q", "-f", "name=" + service).ok().isBlank()
                || asked.swarm("service", "rm", service).succeeded());
    services.remove(service);
  }

  void scale(String service, int replicas) {
    Host asked = managers.getFirst().host();
    Poller.await(
        service + " is scaled",
        LIMIT,
        () -> asked.swarm("service", "scale", "-d", service + "=" + replicas).succeeded());
    services.put(service, replicas);
  }

  /** Waits until all nodes are ready and each replica runs exactly once, on its assigned node. */
  void awaitConvergence() {
    managers.forEach(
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

  static long runningSlots(List<FaultTestNode> machines) {
    return machines.stream()
        .flatMap(one -> one.tasks().stream())
        .map(RunningTask::slot)
        .distinct()
        .count();
  }

  private boolean allAreReady(FaultTestNode asked) throws IOException {
    int ready = 0;
    for (JsonNode node : nodes(asked)) {
      ready += node.path("Status").path("State").asText().equals("ready") ? 1 : 0;
    }
    return ready == machines().size();
  }

  private static JsonNode nodes(FaultTestNode asked) throws IOException {
    try (ApiClient api = new ApiClient(Endpoint.parse(asked.host().daemon().url()))) {
      return api.get(RequestTarget.of("nodes"));
    }
  }

  private List<RunningTask> wanted() {
    if (services.isEmpty()) {
      return List.of();
    }
    Host asked = managers.getLast().host();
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
