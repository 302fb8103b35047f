package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.core.base.text.Printable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Waits until the nodes have confirmed that their overlay traffic reaches each other. They probe on
 * the ingress network, so the swarm needs no service.
 */
final class OverlayPathCheck {
  /** Leaves the managers time to report a failing path, with its cause. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** With {@code health}, the nodes answer immediately instead of measuring their tasks. */
  private static final RequestTarget STATS = RequestTarget.of("swarm", "stats").with("health", "1");

  private static final String PATH_FAILED = "OverlayPathFailed";
  private static final String ISOLATED = "NodeIsolated";
  private static final String UNENCRYPTED = "OverlayUnencrypted";

  private final DaemonPoller poller;
  private JsonNode nodes = MissingNode.getInstance();

  private OverlayPathCheck(CommandContext manager) {
    poller = new DaemonPoller(manager, "the check of overlay traffic");
  }

  /**
   * Returns when the paths work, and warns about the nodes that cannot be checked.
   *
   * @throws IOException with the failed paths and their remedy
   */
  static void run(CommandContext manager) throws IOException {
    OverlayPathCheck check = new OverlayPathCheck(manager);
    check.refresh();
    if (check.nodes.size() < 2) {
      return;
    }
    manager.line("Checking overlay traffic between the nodes …");
    String isolated = check.problems(ISOLATED);
    if (!isolated.isEmpty()) {
      throw new IOException(isolated);
    }
    check.problems(UNENCRYPTED).lines().forEach(problem -> manager.warn("WARNING: " + problem));
    if (!check.poller.deadline(TIMEOUT).await(check::refresh)) {
      throw new IOException(check.explainFailure());
    }
    String unchecked = check.namesOf("unchecked");
    if (!unchecked.isEmpty()) {
      manager.warn(
          "WARNING: overlay traffic was not checked on %s. The check needs a Ready node that runs this version of Swarm and is on the ingress network."
              .formatted(unchecked));
    }
  }

  /** Returns whether no node is still unconfirmed. */
  private boolean refresh() throws IOException {
    nodes = poller.get(STATS).path("Nodes");
    return namesOf("unconfirmed").isEmpty();
  }

  private String namesOf(String status) {
    return nodes
        .valueStream()
        .filter(node -> node.path("Paths").asText().equals(status))
        .map(node -> Printable.of(node.path("Name").asText()))
        .collect(Collectors.joining(", "));
  }

  /** Returns the health problems of these kinds with their remedies, one on each line. */
  private String problems(String... kinds) throws IOException {
    return poller
        .get(RequestTarget.of("swarm", "health"))
        .path("ProblemDetails")
        .valueStream()
        .filter(problem -> List.of(kinds).contains(problem.path("Kind").asText()))
        .map(problem ->
            Printable.of(problem.path("Summary").asText() + ": " + problem.path("Remedy").asText()))
        .collect(Collectors.joining("\n"));
  }

  private String explainFailure() throws IOException {
    String problems = problems(PATH_FAILED, ISOLATED);
    return problems.isEmpty()
        ? "%s did not confirm within %d s that overlay traffic reaches the other nodes: for the cause, run 'swarm health', and 'swarm info' on these nodes"
            .formatted(namesOf("unconfirmed"), TIMEOUT.toSeconds())
        : problems;
  }
}
