package dev.swarm.cli.client.render;

import static dev.swarm.cli.client.render.ReportTextBuilder.count;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.text.Printable;
import java.util.List;

/** Formats the progress of an adoption, and the steps that remain for the user. */
public final class AdoptionStatusFormatter {
  static final String START_DOCKER = "systemctl start docker";

  private static final int NAMES_MAX = 10;

  private AdoptionStatusFormatter() {}

  /** Returns the output of {@code swarm adopt --status}. */
  public static String render(JsonNode status) {
    String phase = text(status, "Phase");
    if (phase.equals("none")) {
      return "This node has not been adopted. Run 'swarm adopt --check' to begin.\n";
    }
    ReportTextBuilder out =
        report()
            .line("Phase:          " + phase)
            .line("Swarm:          " + text(status, "ClusterID"))
            .line("Node:           " + text(status, "NodeID") + " (" + text(status, "Role") + ")")
            .line("Started:        " + text(status, "StartedAt"))
            .line(
                "Docker's state: "
                    + (phase.equals("finished") ? "deleted" : text(status, "SetAside")));
    JsonNode nodes = status.path("Nodes");
    if (!nodes.isEmpty()) {
      int back = nodes.size() - missingNames(status).size();
      out.line("Reconnected:    " + back + " of " + count(nodes.size(), "node"));
    }
    if (!missing(status).isEmpty()) {
      out.line("Missing:        " + missing(status));
    }
    if (status.has("HoldEndsAt")) {
      out.line("Grace ends:     " + text(status, "HoldEndsAt"));
    }
    if (!text(status, "Advice").isEmpty()) {
      out.line("Note:           " + text(status, "Advice"));
    }
    return out.toString();
  }

  /** Announces that this node has joined the adopted swarm. */
  public static String adopted(JsonNode status) {
    String node = text(status, "NodeID");
    if (isWorker(status)) {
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
                    .formatted(node, text(status, "Addr")));
    int missing = missingNames(status).size();
    if (status.has("HoldEndsAt") && missing > 0) {
      out.line(
          "Orchestration is paused while %s, at most until %s."
              .formatted(
                  missing == 1 ? "1 node reconnects" : missing + " nodes reconnect",
                  text(status, "HoldEndsAt")));
    }
    return out.toString();
  }

  /** Returns the end of the output of {@code swarm adopt}. */
  public static String outcome(JsonNode status) {
    ReportTextBuilder out = report();
    boolean engine = status.path("AwaitsEngine").asBoolean();
    String missing = missing(status);
    if (text(status, "Phase").equals("waiting")) {
      out.line(
          missing.isEmpty() && engine
              ? "Orchestration resumes when Docker Engine is running again on this node."
              : "Run 'swarm adopt --status' to see when orchestration resumes.");
    } else if (!isWorker(status)) {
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
    if (isWorker(status)) {
      out.step(
          2,
          ++step,
          "If the managers run the Swarm daemon, you can now promote this node on a manager.",
          List.of("swarm node promote " + text(status, "NodeID")));
    } else {
      out.step(
          2,
          ++step,
          "Check the swarm. If something is wrong, 'swarm adopt --revert' returns to Docker.",
          List.of("swarm health", "swarm service ls"));
      if (!status.path("Nodes").isEmpty()) {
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
                + text(status, "SetAside")
                + (isWorker(status) ? "." : ", which holds every secret."),
            List.of("swarm adopt --finish"))
        .toString();
  }

  public static String beforeFinish(JsonNode status) {
    ReportTextBuilder out = report();
    if (!missing(status).isEmpty()) {
      out.line("Nodes that have not reconnected: " + missing(status));
    }
    return out.line(
            "Without Docker's state in %s, 'swarm adopt --revert' is no longer possible."
                .formatted(text(status, "SetAside")))
        .toString();
  }

  public static String finished(JsonNode status) {
    return report()
        .line("Adoption finished: %s is deleted.".formatted(text(status, "SetAside")))
        .toString();
  }

  /** Names the awaited nodes that have not reconnected, safely for a terminal. Empty if none. */
  public static String missing(JsonNode status) {
    return Printable.of(ReportTextBuilder.names(missingNames(status), NAMES_MAX));
  }

  /** Returns an awaited node's hostname, or its ID if it has none. */
  public static String name(JsonNode node) {
    return text(node, text(node, "Hostname").isEmpty() ? "ID" : "Hostname");
  }

  private static List<String> missingNames(JsonNode status) {
    return status
        .path("Nodes")
        .valueStream()
        .filter(node -> !node.path("Reconnected").asBoolean())
        .map(AdoptionStatusFormatter::name)
        .toList();
  }

  private static boolean isWorker(JsonNode status) {
    return text(status, "Role").equals("worker");
  }

  private static ReportTextBuilder report() {
    return new ReportTextBuilder("swarm adopt --status --format json");
  }

  private static String text(JsonNode object, String field) {
    return object.path(field).asText();
  }
}
