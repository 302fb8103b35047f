package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.json.diff.ChangedFieldFormatter;
import dev.swarm.core.model.spec.HiddenValues;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats the report of {@code swarm stack plan}: the changed objects, then a summary. */
public final class StackPlanFormatter {
  private static final int TASKS_MAX = 10;
  private static final int LINES_MAX = 40;
  private static final int WIDTH_MAX = 200;
  private static final String INDENT = "    ";

  private final JsonNode report;
  private final TerminalTextBuilder out = new TerminalTextBuilder();

  private StackPlanFormatter(JsonNode report) {
    this.report = report;
  }

  public static String render(JsonNode report) {
    return new StackPlanFormatter(report).page();
  }

  private String page() {
    report.path("Networks").forEach(network -> object("network", network));
    report.path("Secrets").forEach(secret -> object("secret", secret));
    report.path("Configs").forEach(config -> object("config", config));
    report.path("ClusterVolumes").forEach(volume -> object("cluster volume", volume));
    Map<String, List<JsonNode>> tasks = group(list("Tasks"), task -> text(task, "Service"));
    Set<String> own = new HashSet<>();
    for (JsonNode service : report.path("Services")) {
      own.add(text(service, "Name"));
      service(service, tasks.getOrDefault(text(service, "Name"), List.of()));
    }
    tasks.keySet().removeAll(own);
    tasks.forEach((service, affected) -> {
      out.line("! service " + service + ": not in this stack, but affected");
      tasks(affected);
    });
    out.lineIf(!out.toString().isEmpty(), "");
    out.lineIf(
        report.findValue("Hidden") != null, "To print the hidden values, pass --show-values.");
    summary();
    return out.toString();
  }

  private void object(String kind, JsonNode object) {
    if (text(object, "Action").equals("unchanged")) {
      return;
    }
    heading(kind, object, text(object, "Action").replace('-', ' '));
    JsonNode lines = object.path("Lines");
    for (JsonNode line : lines.valueStream().limit(LINES_MAX).toList()) {
      String text = line.has("Hidden") ? HiddenValues.HIDDEN : truncate(text(line, "Text"));
      out.line(INDENT + sign(line) + " " + text(line, "Line") + ": " + text);
    }
    out.lineIf(
        lines.size() > LINES_MAX, INDENT + "and " + (lines.size() - LINES_MAX) + " more lines");
  }

  private void service(JsonNode service, List<JsonNode> tasks) {
    boolean job = service.path("RunsJob").asBoolean();
    String action = text(service, "Action");
    int canaries = service.path("Canaries").asInt();
    if (action.equals("unchanged") && !job && tasks.isEmpty() && canaries == 0) {
      return;
    }
    String after =
        service
            .path("After")
            .propertyStream()
            .map(each -> each.getKey() + " (" + each.getValue().asText() + ")")
            .collect(Collectors.joining(", "));
    heading(
        "service",
        service,
        action
            + (job ? action.equals("create") ? ", the job runs" : ", the job runs again" : "")
            + (after.isEmpty() ? "" : ", after " + after));
    service
        .path("Fields")
        .forEach(
            field -> out.line(INDENT + sign(field) + " " + ChangedFieldFormatter.format(field)));
    out.lineIf(
        canaries > 0,
        INDENT
            + "keeps its old tasks until "
            + canaries
            + (canaries == 1 ? " canary is" : " canaries are")
            + " promoted");
    tasks(tasks);
  }

  private void heading(String kind, JsonNode object, String action) {
    out.line(sign(object) + " " + kind + " " + text(object, "Name") + ": " + action);
  }

  private static String sign(JsonNode change) {
    return switch (text(change, "Action")) {
      case "create", "add" -> "+";
      case "remove" -> "-";
      case "unchanged" -> "=";
      default -> "~";
    };
  }

  private void tasks(List<JsonNode> tasks) {
    group(tasks, task -> text(task, "Action"))
        .forEach((action, some) -> out.line(INDENT + action + "s " + names(some)));
  }

  private static String names(List<JsonNode> tasks) {
    return tasks.stream()
            .limit(TASKS_MAX)
            .map(task -> text(task, "Task") + nodes(task))
            .collect(Collectors.joining(", "))
        + (tasks.size() > TASKS_MAX ? " and " + (tasks.size() - TASKS_MAX) + " more" : "");
  }

  /** Names the current node only, because the scheduler may break ties differently later. */
  private static String nodes(JsonNode task) {
    return text(task, "From").isEmpty() ? "" : " on " + text(task, "From");
  }

  private void summary() {
    List<JsonNode> services = list("Services");
    List<JsonNode> tasks = list("Tasks");
    if (report.path("Changed").asBoolean()) {
      out.line(
          "Services: %d to create, %d to update, %d to remove, %d unchanged."
              .formatted(
                  count(services, "create"),
                  count(services, "update"),
                  count(services, "remove"),
                  count(services, "unchanged")));
      out.line(
          "Tasks: %s%d to start, %d to restart, %d to stop."
              .formatted(
                  report.has("UnknownReason") ? "at least " : "",
                  count(tasks, "start"),
                  count(tasks, "restart") + count(tasks, "move"),
                  count(tasks, "stop")));
    } else {
      out.line("No changes: stack " + text(report, "Stack") + " matches its Compose files.");
    }
    for (JsonNode volume : report.path("Volumes")) {
      String nodes =
          volume
              .path("Nodes")
              .valueStream()
              .map(JsonNode::asText)
              .collect(Collectors.joining(", "));
      out.line(
          truncate(
              "Volume %s: %s%s"
                  .formatted(
                      text(volume, "Name"),
                      text(volume, "Kind"),
                      nodes.isEmpty() ? "" : ", on " + nodes)));
    }
    PredictionFormatter.dataAndSites(report).forEach(out::line);
    verdict();
  }

  private void verdict() {
    for (JsonNode error : report.path("Errors")) {
      out.line(
          "Error: the manager would reject %s %s: %s"
              .formatted(text(error, "Kind"), text(error, "Name"), text(error, "Message")));
    }
    group(list("Pending"), task -> text(task, "Reason"))
        .forEach((reason, tasks) ->
            out.line("Does not fit: " + names(tasks) + " would stay pending: " + reason));
    if (report.path("Changed").asBoolean()) {
      out.lineIf("Fit not checked: ", report.path("UnknownReason"));
      out.lineIf(report.path("Fits").asBoolean(), "The result fits on the cluster.");
    }
  }

  private List<JsonNode> list(String section) {
    return report.path(section).valueStream().toList();
  }

  private static long count(List<JsonNode> changes, String action) {
    return changes.stream().filter(change -> text(change, "Action").equals(action)).count();
  }

  private static Map<String, List<JsonNode>> group(
      List<JsonNode> items, Function<JsonNode, String> key) {
    Map<String, List<JsonNode>> groups = new LinkedHashMap<>();
    items.forEach(
        item -> groups.computeIfAbsent(key.apply(item), _ -> new ArrayList<>()).add(item));
    return groups;
  }

  private static String truncate(String text) {
    return TextWidthCalculator.truncate(text, WIDTH_MAX);
  }

  private static String text(JsonNode object, String field) {
    return object.path(field).asText();
  }
}
