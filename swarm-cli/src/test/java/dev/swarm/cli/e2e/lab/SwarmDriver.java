package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Drives a test cluster through a manager that runs the Swarm daemon. */
public final class SwarmDriver {
  /** The timeout for everything except node loss. It is generous even on a busy machine. */
  public static final Duration LIMIT = Duration.ofSeconds(60);

  private final Host manager;

  private SwarmDriver(Host manager) {
    this.manager = manager;
  }

  public static SwarmDriver init(Host manager) {
    manager.engine().start();
    manager.daemon().start();
    manager.swarm("init", "--advertise-addr", manager.address()).ok();
    return new SwarmDriver(manager);
  }

  public static SwarmDriver of(Host manager) {
    return new SwarmDriver(manager);
  }

  public String endpoint() {
    return manager.address() + ":2377";
  }

  public String workerToken() {
    return manager.swarm("join-token", "-q", "worker").line();
  }

  public void join(Host worker) {
    worker.engine().start();
    worker.daemon().start();
    CommandResult joined = worker.swarm("join", "--token", workerToken(), endpoint());
    assertEquals("This node joined a swarm as a worker.", joined.line());
    awaitReady(worker);
  }

  public void joinDockerEngine(Host worker) {
    worker.engine().start();
    CommandResult joined = worker.docker("swarm", "join", "--token", workerToken(), endpoint());
    assertEquals("This node joined a swarm as a worker.", joined.line());
    awaitReady(worker);
  }

  /** Runs a query with the docker CLI, which starts ten times faster and so suits polling. */
  private String ask(String... words) {
    return manager.daemon().docker(words).ok();
  }

  public void awaitReady(Host node) {
    awaitStatus(node, "Ready");
  }

  public Duration awaitStatus(Host node, String status) {
    return Poller.await(node + " is " + status, LIMIT, () -> status(node).equals(status));
  }

  /** Returns the node's status in {@code node ls}, or "" if the node is not listed. */
  public String status(Host node) {
    return ask("node", "ls", "--format", "{{.Hostname}} {{.Status}}")
        .lines()
        .filter(line -> line.startsWith(node.name() + " "))
        .map(line -> line.substring(node.name().length() + 1))
        .findFirst()
        .orElse("");
  }

  public void availability(Host node, String availability) {
    CommandResult updated =
        manager.swarm("node", "update", "--availability", availability, node.name());
    assertEquals(node.name(), updated.line());
  }

  public void createIdle(String name, int replicas) {
    manager
        .swarm(
            "service",
            "create",
            "-d",
            "--name",
            name,
            "--replicas",
            Integer.toString(replicas),
            "--stop-grace-period",
            "1s",
            "busybox",
            "sleep",
            "100000")
        .ok();
    awaitReplicas(name, replicas);
  }

  public void scale(String service, int replicas) {
    manager.swarm("service", "scale", "-d", service + "=" + replicas).ok();
    awaitReplicas(service, replicas);
  }

  public Duration awaitReplicas(String service, int replicas) {
    String wanted = replicas + "/" + replicas;
    return Poller.await(service + " has " + wanted, LIMIT, () -> replicas(service).equals(wanted));
  }

  public String replicas(String service) {
    return ask("service", "ls", "--format", "{{.Name}} {{.Replicas}}")
        .lines()
        .filter(line -> line.startsWith(service + " "))
        .map(line -> line.substring(service.length() + 1))
        .findFirst()
        .orElse("");
  }

  /** Returns a sorted {@code slot node} line for each task that should be running and is. */
  public List<String> placement(String service) {
    String format = "{{.Name}} {{.Node}} {{.CurrentState}}";
    return ask("service", "ps", "-f", "desired-state=running", "--format", format, service)
        .lines()
        .map(line -> line.split(" ", 4))
        .filter(words -> words.length > 2 && words[2].equals("Running"))
        .map(words -> words[0] + " " + words[1])
        .sorted()
        .toList();
  }

  public long count(String service, Host node) {
    return placement(service).stream().filter(task -> task.endsWith(" " + node.name())).count();
  }

  public static void awaitContainers(Map<Host, Integer> wanted) {
    wanted.forEach((host, count) ->
        Poller.await(
            count + " containers on " + host,
            LIMIT,
            () -> {
              List<String> tasks = host.engine().tasks();
              assertTrue(tasks.size() == count, () -> "there are " + tasks);
              return true;
            }));
  }
}
