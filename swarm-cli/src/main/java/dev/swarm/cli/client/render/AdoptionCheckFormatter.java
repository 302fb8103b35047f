package dev.swarm.cli.client.render;

import static dev.swarm.cli.client.render.ReportTextBuilder.count;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats the report of {@code swarm adopt --check}. */
public final class AdoptionCheckFormatter {
  private static final int NAMES_MAX = 8;

  private final ReportTextBuilder out = new ReportTextBuilder("swarm adopt --check --format json");
  private final JsonNode preview;

  private AdoptionCheckFormatter(JsonNode preview) {
    this.preview = preview;
  }

  /**
   * Returns the whole report.
   *
   * @param repeatFrom whether the user named the directory, so that the next steps must too
   */
  public static String render(JsonNode preview, boolean repeatFrom) {
    return new AdoptionCheckFormatter(preview).report(repeatFrom);
  }

  /** Returns what the user must know to confirm an adoption that is ready to run. */
  public static String summary(JsonNode preview) {
    AdoptionCheckFormatter formatter = new AdoptionCheckFormatter(preview);
    formatter.heading();
    formatter.effects();
    return formatter
        .out
        .paragraph(
            "Docker's state moves to %s, and stays there until 'swarm adopt --finish'."
                .formatted(text(preview, "SetAside")))
        .toString();
  }

  /** Returns the error message for an adoption that is not ready to run. */
  public static String rejection(JsonNode preview) {
    AdoptionCheckFormatter formatter = new AdoptionCheckFormatter(preview);
    ReportTextBuilder out = formatter.out;
    if (!preview.path("Supported").asBoolean()) {
      out.section("cannot adopt this swarm:", formatter.list("Blockers"), formatter::finding);
    } else if (preview.has("Refusal")) {
      // The obstacles would advise stopping Docker, which the demotions still need.
      out.line(text(preview, "Refusal"));
    } else {
      out.section("cannot adopt " + text(preview, "From") + ":", preview.path("Obstacles"));
    }
    return out + "Nothing was changed.";
  }

  private String report(boolean repeatFrom) {
    heading();
    out.section("Affected by demoting the other managers:", list("Affected"), this::affected);
    out.section("Cannot be adopted:", list("Blockers"), this::finding);
    effects();
    if (!preview.path("Supported").asBoolean()) {
      return out.paragraph("Next steps: resolve the problems above, and run this check again.")
          .toString();
    }
    out.section("Before 'swarm adopt' can run:", preview.path("Obstacles"));
    if (isWorker()) {
      String directory = text(preview, "From").replace("'", "'\\''");
      workerSteps(repeatFrom ? " --from '" + directory + "'" : "");
    } else {
      procedures(list("Procedures"));
    }
    return out.toString();
  }

  private boolean isWorker() {
    return text(preview, "Role").equals("worker");
  }

  private void heading() {
    out.line(
        "Docker swarm %s, read from %s"
            .formatted(text(preview, "ClusterID"), text(preview, "From")));
    if (isWorker()) {
      out.line("This node (%s) is a worker.".formatted(text(preview, "NodeID")));
      return;
    }
    int managers = preview.path("Managers").size();
    out.line(
        "This node, %s (%s), is %s at %s.%s"
            .formatted(
                text(preview, "Hostname"),
                text(preview, "NodeID"),
                managers > 1 ? "one of " + managers + " managers," : "the only manager,",
                text(preview, "Addr"),
                preview.path("Autolock").asBoolean() ? " The swarm is autolocked." : ""));
  }

  private void effects() {
    if (isWorker()) {
      out.paragraph("The node keeps its ID, labels and volumes.")
          .line("Stopping Docker stops its containers. Tasks that stay assigned to it restart.")
          .line("If the node goes Down meanwhile, replicas may move without their volumes.");
      return;
    }
    JsonNode imported = preview.path("Imported");
    out.paragraph("Would be imported:")
        .line(
            "  %s, %s, %s (%d running), %s, %s, %s"
                .formatted(
                    count(imported.path("Nodes").asInt(), "node"),
                    count(imported.path("Services").asInt(), "service"),
                    count(imported.path("Tasks").asInt(), "task"),
                    imported.path("RunningTasks").asInt(),
                    count(imported.path("Networks").asInt(), "network"),
                    count(imported.path("Secrets").asInt(), "secret"),
                    count(imported.path("Configs").asInt(), "config")));
    restarts(list("Restarts"));
    out.section("Warnings:", list("Warnings"), this::finding);
  }

  private void restarts(List<JsonNode> restarts) {
    if (restarts.isEmpty()) {
      out.paragraph("No task would restart.");
    }
    Map<String, List<String>> groups = new LinkedHashMap<>();
    for (JsonNode restart : restarts) {
      String node = text(restart, "Node");
      groups
          .computeIfAbsent(
              (node.isEmpty() ? "" : " on " + node) + ": " + text(restart, "Reason"),
              _ -> new ArrayList<>())
          .add(text(restart, "Task"));
    }
    out.section(
        list("Procedures").size() > 1
            ? "Tasks that would restart (option 1):"
            : "Tasks that would restart:",
        List.copyOf(groups.entrySet()),
        group -> out.item(ReportTextBuilder.names(group.getValue(), NAMES_MAX) + group.getKey()));
  }

  private void affected(JsonNode service) {
    out.item(text(service, "Service") + ": " + text(service, "Message"));
    steps(4, service.path("Steps"));
  }

  private void finding(JsonNode finding) {
    String subject = text(finding, "Subject");
    out.item((subject.isEmpty() ? "" : subject + ": ") + text(finding, "Message"));
    if (!text(finding, "Remedy").isEmpty()) {
      out.line("    " + text(finding, "Remedy"));
    }
  }

  private void procedures(List<JsonNode> procedures) {
    for (int i = 0; i < procedures.size(); i++) {
      JsonNode procedure = procedures.get(i);
      String option = procedures.size() == 1 ? "" : ", option " + (i + 1);
      out.paragraph("Next steps" + option + ": " + text(procedure, "Title"))
          .line("  " + text(procedure, "Summary"));
      steps(2, procedure.path("Steps"));
    }
  }

  private void steps(int indent, JsonNode steps) {
    int number = 0;
    for (JsonNode step : steps) {
      String host = text(step, "Host");
      out.step(
          indent,
          ++number,
          (host.isEmpty() ? "" : "On " + host + ": ") + text(step, "Text"),
          step.path("Commands").valueStream().map(JsonNode::asText).toList());
    }
  }

  private void workerSteps(String from) {
    String node = text(preview, "NodeID");
    out.paragraph("Next steps:")
        .step(
            2,
            1,
            "If the managers run the Swarm daemon, drain this node on a manager, so that no"
                + " requests fail.",
            List.of("swarm node drain --stop-pinned --wait " + node))
        .step(
            2,
            2,
            "Convert this node.",
            List.of(
                "systemctl stop docker.socket docker.service",
                "swarm adopt --yes" + from,
                AdoptionStatusFormatter.START_DOCKER))
        .step(
            2,
            3,
            "If you drained the node, activate it on a manager.",
            List.of("swarm node update --availability active " + node));
  }

  private List<JsonNode> list(String field) {
    return preview.path(field).valueStream().toList();
  }

  private static String text(JsonNode object, String field) {
    return object.path(field).asText();
  }
}
