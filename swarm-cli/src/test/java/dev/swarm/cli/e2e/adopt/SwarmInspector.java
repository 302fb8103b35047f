package dev.swarm.cli.e2e.adopt;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Queries a manager of either kind with the same docker CLI, so that the answers before and after
 * an adoption are comparable.
 */
final class SwarmInspector {
  private static final String SPEC = "{{.ID}} {{json .Spec}}";

  /** Puts each address and port on its own line, because their order has no meaning. */
  private static final String ENDPOINT =
      "{{range .Endpoint.VirtualIPs}}\n{{$.ID}} {{json .}}{{end}}"
          + "{{range .Endpoint.Ports}}\n{{$.ID}} {{json .}}{{end}}";

  private final Function<String[], CommandResult> docker;

  private SwarmInspector(Function<String[], CommandResult> docker) {
    this.docker = docker;
  }

  static SwarmInspector ofDockerManager(Host manager) {
    return new SwarmInspector(manager::docker);
  }

  static SwarmInspector ofSwarmDaemon(Host manager) {
    return new SwarmInspector(manager.daemon()::docker);
  }

  /** Waits until the nodes are exactly these, each as {@code HOSTNAME STATUS [MANAGER-STATUS]}. */
  void awaitNodes(String... nodes) {
    awaitLines(nodes, "node", "ls", "--format={{.Hostname}} {{.Status}} {{.ManagerStatus}}");
  }

  /** Waits until the services include these, each as {@code NAME REPLICAS}. */
  void awaitServices(String... services) {
    Poller.await(
        "services " + List.of(services),
        LIMIT.multipliedBy(2), // Docker's gossip can delay a task's start by 30 s per network
        () -> {
          List<String> listed = lines("service", "ls", "--format={{.Name}} {{.Replicas}}");
          assertTrue(listed.containsAll(List.of(services)), listed::toString);
          return true;
        });
  }

  void awaitLines(String[] expected, String... command) {
    List<String> sorted = Stream.of(expected).sorted().toList();
    Poller.await(
        sorted.toString(),
        LIMIT,
        () -> {
          assertEquals(sorted, lines(command));
          return true;
        });
  }

  /** Describes the cluster and its objects, one per line, with all that an adoption must keep. */
  List<String> objects() {
    return Stream.of(
            lines("info", "--format={{with .Swarm.Cluster}}" + SPEC + " {{json .TLSInfo}}{{end}}"),
            lines("swarm", "join-token", "-q", "worker"),
            lines("swarm", "join-token", "-q", "manager"),
            inspect("node", SPEC, lines("node", "ls", "-q")),
            inspect("service", SPEC + ENDPOINT, lines("service", "ls", "-q")),
            inspect(
                "network",
                "{{.ID}} {{.Name}} {{json .IPAM.Config}} {{json .Options}} {{.Attachable}}",
                lines("network", "ls", "-q", "--filter=driver=overlay")),
            inspect("secret", SPEC, lines("secret", "ls", "-q")),
            inspect("config", SPEC, lines("config", "ls", "-q")))
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Describes every task of these services, one per line. Omits the port status, which Docker
   * workers can drop when they reconnect to a manager of either kind.
   */
  List<String> tasks(List<String> services) {
    List<String> ids = lines(List.of("service", "ps", "-q", "--no-trunc"), services);
    assertFalse(ids.isEmpty());
    String format =
        SPEC
            + " {{.Slot}} {{.NodeID}} {{.DesiredState}} {{.Status.State}}{{range"
            + " .NetworksAttachments}} {{.Addresses}}{{end}}";
    return lines(List.of("inspect", "--type=task", "--format=" + format), ids);
  }

  List<String> serviceNames() {
    return lines("service", "ls", "--format={{.Name}}");
  }

  /** Fails with only the lines that differ, because the lists are long. */
  static void assertSameLines(List<String> before, List<String> after) {
    assertTrue(
        before.equals(after),
        () ->
            Stream.concat(
                    before.stream().filter(line -> !after.contains(line)).map("\n- "::concat),
                    after.stream().filter(line -> !before.contains(line)).map("\n+ "::concat))
                .collect(Collectors.joining()));
  }

  private List<String> inspect(String type, String format, List<String> ids) {
    return ids.isEmpty() ? List.of() : lines(List.of(type, "inspect", "--format=" + format), ids);
  }

  private List<String> lines(List<String> command, List<String> arguments) {
    return lines(Stream.concat(command.stream(), arguments.stream()).toArray(String[]::new));
  }

  private List<String> lines(String... command) {
    return docker.apply(command).line().lines().map(String::strip).sorted().toList();
  }
}
