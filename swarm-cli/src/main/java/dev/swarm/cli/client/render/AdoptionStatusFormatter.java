package dev.swarm.cli.client.render;

import static dev.swarm.cli.client.render.ReportTextBuilder.count;

import dev.swarm.cli.json.AdoptionBodies.Awaited;
import dev.swarm.cli.json.AdoptionBodies.Phase;
import dev.swarm.cli.json.AdoptionBodies.Status;
import dev.swarm.core.base.text.Printable;
import java.util.List;

/** Formats the progress of an adoption, and the steps that remain for the user. */
public final class AdoptionStatusFormatter {
  static final String START_DOCKER = "systemctl start docker";

  private static final int NAMES_MAX = 10;

  private AdoptionStatusFormatter() {}

  /** Returns the output of {@code swarm adopt --status}. */
  public static String render(Status status) {
    if (status.isIn(Phase.NONE)) {
      return "This node has not been adopted. Run 'swarm adopt --check' to begin.\n";
    }
    ReportTextBuilder out =
        report()
            .line("Phase:          " + status.phase())
            .line("Swarm:          " + status.source().clusterId())
            .line(
                "Node:           " + status.source().nodeId() + " (" + status.source().role() + ")")
            .line("Started:        " + status.source().startedAt().orElse(""))
            .line(
                "Docker's state: "
                    + (status.isIn(Phase.FINISHED) ? "deleted" : status.source().setAside()));
    List<Awaited> nodes = status.nodes();
    if (!nodes.isEmpty()) {
      int back = nodes.size() - missingNames(status).size();
      out.line("Reconnected:    " + back + " of " + count(nodes.size(), "node"));
    }
    if (!missing(status).isEmpty()) {
      out.line("Missing:        " + missing(status));
    }
    status.holdEndsAt().ifPresent(end -> out.line("Grace ends:     " + end));
    if (!status.advice().isEmpty()) {
      out.line("Note:           " + status.advice());
    }
    return out.toString();
  }

  /** Announces that this node has joined the adopted swarm. */
  public static String adopted(Status status) {
    String node = status.source().nodeId();
    if (status.source().isWorker()) {
      return report()
          .line(
              "Node adopted: this node (%s) is now a worker that runs the Swarm daemon."
                  .formatted(node))
          .toString();
    }
    ReportTextBuilder out =
        report()
            .line(
                "Swarm adopted: this node (%s) is now its manager at %s."
                    .formatted(node, status.source().addr()));
    int missing = missingNames(status).size();
    if (status.holdEndsAt().isPresent() && missing > 0) {
      out.line(
          "Orchestration is paused while %s, at most until %s."
              .formatted(
                  missing == 1 ? "1 node reconnects" : missing + " nodes reconnect",
                  status.holdEndsAt().get()));
    }
    return out.toString();
  }

  /** Returns the end of the output of {@code swarm adopt}. */
  public static String outcome(Status status) {
    ReportTextBuilder out = report();
    boolean engine = status.awaitsEngine();
    String missing = missing(status);
    if (status.isIn(Phase.WAITING)) {
      out.line(
          missing.isEmpty() && engine
              ? "Orchestration resumes when Docker Engine is running again on this node."
              : "Run 'swarm adopt --status' to see when orchestration resumes.");
    } else if (!status.source().isWorker()) {
      out.line("Orchestration has resumed.");
      if (!missing.isEmpty()) {
        out.line("Nodes that have not reconnected, and are treated as failed: " + missing);
      }
    }
    out.line("").line("Next steps:");
    int step = 0;
    if (engine) {
      out.step(2, ++step, "Start Docker Engine, now outside any swarm.", List.of(START_DOCKER));
    }
    if (status.source().isWorker()) {
      out.step(
          2,
          ++step,
          "If the managers run the Swarm daemon, you can now promote this node on a manager.",
          List.of("swarm node promote " + status.source().nodeId()));
    } else {
      out.step(
          2,
          ++step,
          "Check the swarm. If something is wrong, 'swarm adopt --revert' returns to Docker.",
          List.of("swarm health", "swarm service ls"));
      if (!status.nodes().isEmpty()) {
        out.step(
                2,
                ++step,
                "For more managers, convert workers one at a time. Install Swarm on the worker,"
                    + " and follow the steps that this command prints there.",
                List.of("swarm adopt --check"))
            .step(
                2,
                ++step,
                "Promote converted workers until there are three managers. A revert requires"
                    + " demoting them again.",
                List.of("swarm node promote NODE"));
      }
    }
    return out.step(
            2,
            ++step,
            "When you no longer need to revert, delete Docker's state in "
                + status.source().setAside()
                + (status.source().isWorker() ? "." : ", which holds every secret."),
            List.of("swarm adopt --finish"))
        .toString();
  }

  public static String beforeFinish(Status status) {
    ReportTextBuilder out = report();
    if (!missing(status).isEmpty()) {
      out.line("Nodes that have not reconnected: " + missing(status));
    }
    return out.line(
            "Without Docker's state in %s, 'swarm adopt --revert' is no longer possible."
                .formatted(status.source().setAside()))
        .toString();
  }

  public static String finished(Status status) {
    return report()
        .line("Adoption finished: %s is deleted.".formatted(status.source().setAside()))
        .toString();
  }

  /** Names the awaited nodes that have not reconnected, safely for a terminal. Empty if none. */
  public static String missing(Status status) {
    return Printable.of(ReportTextBuilder.names(missingNames(status), NAMES_MAX));
  }

  private static List<String> missingNames(Status status) {
    return status.nodes().stream().filter(node -> !node.reconnected()).map(Awaited::name).toList();
  }

  private static ReportTextBuilder report() {
    return new ReportTextBuilder("swarm adopt --status --format json");
  }
}
