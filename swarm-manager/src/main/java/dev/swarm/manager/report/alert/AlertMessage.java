package dev.swarm.manager.report.alert;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.host.wording.JavaReports;
import dev.swarm.host.wording.JavaWording;
import dev.swarm.v1.Alert;
import dev.swarm.v1.AlertOutbox;
import dev.swarm.v1.Problem;
import dev.swarm.v1.ReceiverSpec;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The body of a request to an alert receiver.
 *
 * @param changedAlerts the alerts that opened or ended
 * @param outbox has the other alerts too
 * @param cluster the swarm's ID
 * @param manager the name of the sending manager
 */
record AlertMessage(
    ReceiverSpec receiver,
    List<Alert> changedAlerts,
    AlertOutbox outbox,
    String cluster,
    String manager) {
  static final String TEST = "Test";

  /** Discord accepts 2,000 characters. */
  private static final int CHAT_BYTES_MAX = 1900;

  /** ntfy accepts 4,096 bytes. */
  private static final int TEXT_BYTES_MAX = 4000;

  String contentType() {
    return receiver.getFormat() == ReceiverSpec.Format.TEXT
        ? "text/plain; charset=utf-8"
        : "application/json";
  }

  String body() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    return switch (receiver.getFormat()) {
      case JSON -> alertmanager(json).toString();
      case SLACK ->
          json.put(
                  "text",
                  codeBlock().replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;"))
              .put("unfurl_links", false)
              .put("unfurl_media", false)
              .toString();
      case DISCORD -> {
        json.put("content", codeBlock()).putObject("allowed_mentions").putArray("parse");
        yield json.toString();
      }
      case TEXT, HEARTBEAT, UNRECOGNIZED -> textWithin(TEXT_BYTES_MAX);
    };
  }

  /** In a code block, a task's error cannot format text or mention people. */
  private String codeBlock() {
    return "```\n" + textWithin(CHAT_BYTES_MAX).replace('`', '\'') + "```";
  }

  /** Omits the details, and then the least severe alerts. A note about that follows the limit. */
  private String textWithin(int bytes) {
    String whole = text(true);
    if (whole.getBytes(StandardCharsets.UTF_8).length <= bytes) {
      return whole;
    }
    byte[] brief = text(false).getBytes(StandardCharsets.UTF_8);
    String start = new String(brief, 0, Math.min(brief.length, bytes), StandardCharsets.UTF_8);
    return start.substring(0, start.lastIndexOf('\n') + 1)
        + JavaWording.of("This message was shortened: run 'swarm health'\n");
  }

  private String text(boolean details) {
    StringBuilder text =
        new StringBuilder("Swarm manager " + Printable.of(manager) + " reports:\n");
    for (Alert alert :
        changedAlerts.stream()
            .map(JavaReports::of)
            .sorted(
                Comparator.comparingInt(
                    one -> one.hasEndedAt() ? 1 : -one.getProblem().getSeverityValue()))
            .toList()) {
      Problem problem = alert.getProblem();
      text.append(
          "[%s] %s\n"
              .formatted(
                  alert.hasEndedAt() ? "RESOLVED" : problem.getSeverity().name(),
                  Printable.of(ProblemKind.key(problem))));
      if (details && !alert.hasEndedAt()) {
        text.append("  ").append(problem.getSummary()).append('\n');
        alert.getEffectsList().forEach(effect -> text.append("  - ").append(effect).append('\n'));
        text.append("  Remedy: ").append(problem.getRemedy()).append('\n');
      }
    }
    return text.toString();
  }

  /** As in Alertmanager, a message repeats its group's open alerts, and fires while any is open. */
  private ObjectNode alertmanager(ObjectNode json) {
    List<Alert> others =
        outbox.getAlertsList().stream()
            .filter(alert -> !alert.hasEndedAt() && !changedAlerts.contains(alert))
            .toList();
    // The receiver may have rejected the last message for its size.
    List<Alert> repeated =
        others.stream()
            .filter(alert -> alert.getDelivered() && outbox.getFailure().isEmpty())
            .toList();
    List<Alert> alerts = Stream.concat(changedAlerts.stream(), repeated.stream()).toList();
    // Each manager reports a lost quorum by itself, and no message ends a test.
    Problem first = changedAlerts.getFirst().getProblem();
    boolean apart = ProblemKind.NO_QUORUM.matches(first) || first.getKind().equals(TEST);
    json.put("version", "4")
        .put("groupKey", apart ? String.join("/", cluster, first.getKind(), manager) : cluster)
        .put("truncatedAlerts", others.size() - repeated.size())
        .put(
            "status",
            status(others.isEmpty() && changedAlerts.stream().allMatch(Alert::hasEndedAt)))
        .put("receiver", receiver.getName())
        .put("externalURL", "");
    json.putObject("groupLabels").put("cluster", cluster);
    ArrayNode list = json.putArray("alerts");
    alerts.forEach(alert -> describe(JavaReports.of(alert), list.addObject()));
    addCommon(list.findValues("labels"), json.putObject("commonLabels"));
    addCommon(list.findValues("annotations"), json.putObject("commonAnnotations"));
    return json;
  }

  private void describe(Alert alert, ObjectNode json) {
    Problem problem = alert.getProblem();
    json.put("status", status(alert.hasEndedAt()));
    json.putObject("labels")
        .put("alertname", "Swarm" + problem.getKind())
        .put("object", problem.getObject())
        .put("severity", problem.getSeverity().name().toLowerCase(Locale.ROOT))
        .put("cluster", cluster);
    json.putObject("annotations")
        .put("summary", problem.getSummary())
        .put("description", problem.getRemedy())
        .put("effects", String.join("\n", alert.getEffectsList()))
        .put("manager", manager);
    UUID digest =
        UUID.nameUUIDFromBytes(
            (cluster + ProblemKind.key(problem)).getBytes(StandardCharsets.UTF_8));
    json.put("startsAt", Durations.toJava(problem.getSince()).toString())
        .put(
            "endsAt",
            alert.hasEndedAt()
                ? Durations.toJava(alert.getEndedAt()).toString()
                : "0001-01-01T00:00:00Z")
        .put("generatorURL", "")
        .put("fingerprint", HexFormat.of().toHexDigits(digest.getLeastSignificantBits()));
  }

  private static void addCommon(List<JsonNode> maps, ObjectNode common) {
    for (var entry : maps.getFirst().properties()) {
      if (maps.stream().allMatch(map -> entry.getValue().equals(map.get(entry.getKey())))) {
        common.set(entry.getKey(), entry.getValue());
      }
    }
  }

  private static String status(boolean ended) {
    return ended ? "resolved" : "firing";
  }
}
