package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats the output of {@code swarm whatif}: a verdict, the quorum, tasks, data and sites. */
public final class PredictionFormatter {
  private static final int CHANGES_MAX = 50;
  private static final int NAMES_MAX = 3;

  private final TerminalTextBuilder out = new TerminalTextBuilder();

  private PredictionFormatter() {}

  public static String render(JsonNode prediction) {
    return new PredictionFormatter().page(prediction);
  }

  private String page(JsonNode prediction) {
    out.line(verdict(prediction));
    for (JsonNode error : prediction.path("Errors")) {
      out.line(
          "- %s %s: %s"
              .formatted(cell(error, "Kind"), cell(error, "Name"), cell(error, "Message")));
    }
    if (prediction.has("Quorum") && !prediction.has("Losses")) {
      out.line(quorum(prediction.path("Quorum")));
    }
    changes(list(prediction, "Changes"));
    pending("WOULD NOT RUN", pending(prediction, false));
    pending("ALREADY NOT RUNNING", pending(prediction, true));
    int unlisted = prediction.path("UnlistedPendingServices").asInt();
    out.lineIf(
        unlisted > 0,
        "and the tasks of %s; 'swarm health' lists all".formatted(count(unlisted, "more service")));
    table("DATA AND SITES", dataAndSites(prediction), List::of);
    table(
        "LOST NODE\tMOVED\tNOT RUNNING\tVOLUMES LEFT\tQUORUM\tRESULT",
        list(prediction, "Losses"),
        PredictionFormatter::loss);
    return ColumnAligner.align(out.toString());
  }

  /** Returns the texts of the effects that the tables of tasks do not show. */
  static List<String> dataAndSites(JsonNode prediction) {
    return list(prediction, "Effects").stream()
        .filter(effect -> !cell(effect, "Kind").startsWith("task-"))
        .map(effect ->
            (effect.path("Harmful").asBoolean() ? "Warning: " : "") + cell(effect, "Text"))
        .toList();
  }

  private static String verdict(JsonNode prediction) {
    if (prediction.path("Incomplete").asBoolean()) {
      return "Unknown: " + cell(prediction, "IncompleteReason");
    }
    if (!prediction.path("Errors").isEmpty()) {
      return "Does not fit: the manager would reject the change";
    }
    if (prediction.has("Losses")) {
      List<JsonNode> losses = list(prediction, "Losses");
      long failing = losses.stream().filter(loss -> !loss.path("Fits").asBoolean()).count();
      return failing == 0
          ? "Fits: the swarm tolerates the loss of any one node"
          : "Does not fit: the swarm does not tolerate the loss of %d of %s"
                  .formatted(failing, count(losses.size(), "node"))
              + lostVolumes(losses).map(lost -> "; " + lost).orElse("");
    }
    List<String> problems = new ArrayList<>();
    int pending = pending(prediction, false).size();
    if (losesQuorum(prediction)) {
      problems.add("the managers would lose quorum");
    } else if (pending > 0) {
      problems.add(count(pending, "task") + " would not run");
    }
    lostVolumes(List.of(prediction)).ifPresent(problems::add);
    if (!problems.isEmpty()) {
      return "Does not fit: " + String.join("; ", problems);
    }
    int changes = prediction.path("Changes").size();
    int volumes = prediction.path("VolumesLeft").size();
    return "Fits: %s would change".formatted(changes == 0 ? "no task" : count(changes, "task"))
        + (volumes == 0
            ? ""
            : ", but %s would leave a local volume behind".formatted(count(volumes, "task")));
  }

  private static Optional<String> lostVolumes(List<JsonNode> predictions) {
    List<String> names =
        predictions.stream()
            .flatMap(prediction -> prediction.path("VolumesLeft").valueStream())
            .filter(left -> left.path("Lost").asBoolean())
            .flatMap(left ->
                left.path("Volumes")
                    .valueStream()
                    .map(volume -> cell(volume) + " on " + cell(left, "Node")))
            .distinct()
            .toList();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s %s would be lost"
                .formatted(names.size() == 1 ? "volume" : "volumes", summary(names)));
  }

  private static boolean losesQuorum(JsonNode prediction) {
    return !prediction.path("Quorum").path("Survives").asBoolean(true);
  }

  private static String quorum(JsonNode quorum) {
    return "Quorum %s: %s of %s reachable, %s needed"
        .formatted(
            quorum.path("Survives").asBoolean() ? "survives" : "is lost",
            cell(quorum, "Reachable"),
            count(quorum.path("Managers").asInt(), "manager"),
            cell(quorum, "Needed"));
  }

  private void changes(List<JsonNode> changes) {
    table(
        "TASK\tCHANGE\tFROM\tTO",
        changes.subList(0, Math.min(changes.size(), CHANGES_MAX)),
        PredictionFormatter::change);
    out.lineIf(
        changes.size() > CHANGES_MAX,
        "and %d more; --format json lists all".formatted(changes.size() - CHANGES_MAX));
  }

  private static List<String> change(JsonNode change) {
    boolean unplaced =
        change.path("To").asText().isEmpty() && !cell(change, "Action").equals("stop");
    return List.of(
        cell(change, "Task"),
        cell(change, "Action"),
        cell(change, "From"),
        unplaced ? "(pending)" : cell(change, "To"));
  }

  /** Prints one row for each service and reason. */
  private void pending(String title, List<JsonNode> tasks) {
    Map<List<String>, List<JsonNode>> groups = new LinkedHashMap<>();
    for (JsonNode task : tasks) {
      groups
          .computeIfAbsent(
              List.of(cell(task, "Service"), cell(task, "Reason")), _ -> new ArrayList<>())
          .add(task);
    }
    table(
        title + "\tREASON",
        List.copyOf(groups.values()),
        group -> List.of(names(group), cell(group.getFirst(), "Reason")));
  }

  private static List<String> loss(JsonNode loss) {
    List<JsonNode> pending = pending(loss, false);
    List<String> problems = new ArrayList<>();
    lostVolumes(List.of(loss)).ifPresent(problems::add);
    if (losesQuorum(loss)) {
      problems.add("nothing can be rescheduled");
    } else if (!pending.isEmpty()) {
      problems.add(cell(pending.getFirst(), "Task") + ": " + cell(pending.getFirst(), "Reason"));
    }
    String result =
        loss.path("Fits").asBoolean()
            ? "fits"
            : problems.isEmpty() ? "unknown" : String.join("; ", problems);
    long moved =
        list(loss, "Changes").stream()
            .filter(change -> cell(change, "Action").equals("move"))
            .filter(change -> !change.path("To").asText().isEmpty())
            .count();
    return List.of(
        cell(loss, "Node"),
        Long.toString(moved),
        Integer.toString(pending.size()),
        Integer.toString(loss.path("VolumesLeft").size()),
        losesQuorum(loss) ? "lost" : "survives",
        result);
  }

  private <T> void table(String heads, List<T> rows, Function<T, List<String>> cells) {
    if (!rows.isEmpty()) {
      out.line("").line(heads);
      rows.forEach(row -> out.line(String.join("\t", cells.apply(row))));
    }
  }

  private static List<JsonNode> pending(JsonNode prediction, boolean already) {
    return list(prediction, "Pending").stream()
        .filter(task -> task.path("AlreadyPending").asBoolean() == already)
        .toList();
  }

  private static String names(List<JsonNode> tasks) {
    return summary(tasks.stream().map(task -> cell(task, "Task")).toList());
  }

  private static String summary(List<String> names) {
    return names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "))
        + (names.size() > NAMES_MAX ? " and " + (names.size() - NAMES_MAX) + " more" : "");
  }

  private static List<JsonNode> list(JsonNode object, String field) {
    List<JsonNode> elements = new ArrayList<>();
    object.path(field).forEach(elements::add);
    return elements;
  }

  private static String count(int number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  private static String cell(JsonNode object, String field) {
    return cell(object.path(field));
  }

  private static String cell(JsonNode value) {
    return value.asText().isEmpty() ? "-" : value.asText().replace('\t', ' ');
  }
}
