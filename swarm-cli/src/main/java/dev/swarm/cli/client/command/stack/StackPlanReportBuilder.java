package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.diff.LineDiff;
import dev.swarm.cli.client.command.diff.SensitiveTextDetector;
import dev.swarm.cli.client.command.diff.ServiceSpecDiff.FieldChange;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.secret.SecretOrConfigApplier.Action;
import dev.swarm.cli.client.command.secret.SecretOrConfigKind;
import dev.swarm.cli.http.Json;
import dev.swarm.core.deploy.StackNamespace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the JSON report of {@code stack plan}, without the values of secrets. */
final class StackPlanReportBuilder {
  private static final String UNCHANGED = "unchanged";
  private static final String IMAGE = "TaskTemplate.ContainerSpec.Image";

  /** The fields that hold free text, which may be a credential. */
  private static final Pattern FREE_TEXT =
      Pattern.compile("(Env|Labels|Options|Opts)\\[|\\.(Args|Command|Test)$");

  private final CommandContext commandContext;
  private final StackPlan plan;
  private final SensitiveTextDetector detector;

  StackPlanReportBuilder(CommandContext commandContext, StackPlan plan) {
    this.commandContext = commandContext;
    this.plan = plan;
    this.detector =
        new SensitiveTextDetector(
            payloads(SecretOrConfigKind.SECRET).stream().map(each -> text(each.spec())).toList());
  }

  /** Combines the plan with the manager's prediction for it. */
  ObjectNode build(JsonNode prediction) throws IOException {
    ObjectNode report = Json.object().put("Stack", plan.stack().name());
    report.put("Changed", false);
    if (prediction.path("Incomplete").asBoolean()) {
      report.putNull("Fits").put("UnknownReason", prediction.path("IncompleteReason").asText());
    } else {
      report.put("Fits", prediction.path("Fits").asBoolean());
    }
    ArrayNode networks = report.putArray("Networks");
    plan.networks().forEach(network -> entry(networks, network.path("Name").asText(), "create"));
    addPayloads(report.putArray("Secrets"), SecretOrConfigKind.SECRET);
    addPayloads(report.putArray("Configs"), SecretOrConfigKind.CONFIG);
    addServices(report.putArray("Services"));
    prediction.path("Changes").forEach(report.putArray("Tasks")::add);
    prediction
        .path("Pending")
        .valueStream()
        .filter(task -> !task.path("AlreadyPending").asBoolean())
        .forEach(report.putArray("Pending")::add);
    prediction.path("VolumesLeft").forEach(report.putArray("VolumesLeft")::add);
    prediction.path("Errors").forEach(report.putArray("Errors")::add);
    return report.put("Changed", hasChanges(report));
  }

  /** Every deploy runs the jobs again, so their tasks alone are no change. */
  private boolean hasChanges(JsonNode report) {
    Set<String> jobs =
        plan.services().stream()
            .filter(StackPlan.Service::isJob)
            .map(StackPlan.Service::name)
            .collect(Collectors.toSet());
    return Stream.of("Networks", "Secrets", "Configs", "Services")
            .flatMap(section -> report.path(section).valueStream())
            .anyMatch(object -> !object.path("Action").asText().equals(UNCHANGED))
        || report
            .path("Tasks")
            .valueStream()
            .anyMatch(task -> !jobs.contains(task.path("Service").asText()));
  }

  private List<StackPlan.Payload> payloads(SecretOrConfigKind kind) {
    return plan.payloads().stream().filter(payload -> payload.kind() == kind).toList();
  }

  /** The old value of a secret is unknown, so any removed text could contain it. */
  private boolean replacesSecret() {
    return payloads(SecretOrConfigKind.SECRET).stream()
        .anyMatch(secret -> secret.action() == Action.NEW_VERSION);
  }

  private static ObjectNode entry(ArrayNode section, String name, String action) {
    return section.addObject().put("Name", name).put("Action", action);
  }

  private void addPayloads(ArrayNode section, SecretOrConfigKind kind) throws IOException {
    for (StackPlan.Payload payload : payloads(kind)) {
      String action =
          switch (payload.action()) {
            case CREATED -> "create";
            case NEW_VERSION -> "new-version";
            case LABELS_UPDATED -> "update-labels";
            case UNCHANGED -> UNCHANGED;
          };
      ObjectNode entry = entry(section, payload.name(), action);
      if (kind == SecretOrConfigKind.CONFIG && payload.action() == Action.NEW_VERSION) {
        JsonNode stored = commandContext.api().get(kind.one(payload.name())).path("Spec");
        addLines(entry.putArray("Lines"), text(stored), text(payload.spec()));
      }
    }
  }

  private static String text(JsonNode spec) {
    return new String(
        Base64.getDecoder().decode(spec.path("Data").asText("")), StandardCharsets.UTF_8);
  }

  private void addLines(ArrayNode lines, String before, String after) {
    if (Stream.of(before, after).anyMatch(t -> t.contains("\0") || t.contains("PRIVATE KEY"))) {
      return;
    }
    List<LineDiff.Line> edits = LineDiff.between(before.lines().toList(), after.lines().toList());
    for (LineDiff.Line edit : edits) {
      ObjectNode line =
          lines
              .addObject()
              .put("Action", edit.added() ? "add" : "remove")
              .put("Line", edit.number());
      if (detector.isSensitive(edit.text()) || (replacesSecret() && !edit.added())) {
        line.put("Hidden", true);
      } else {
        line.put("Text", edit.text());
      }
    }
  }

  private void addServices(ArrayNode section) {
    plan.pruned().forEach(service -> entry(section, StackRmCommand.name(service), "remove"));
    for (StackPlan.Stage stage : plan.stages()) {
      for (StackPlan.Service service : stage.services()) {
        String action =
            service.current().isEmpty()
                ? "create"
                : service.diff().isEmpty() ? UNCHANGED : "update";
        ObjectNode entry = entry(section, service.name(), action).put("RunsJob", service.isJob());
        ObjectNode after = entry.putObject("After");
        stage.after().forEach((name, condition) -> after.put(name, condition.keyword()));
        ArrayNode fields = entry.putArray("Fields");
        List<FieldChange> changes = service.diff().fields();
        changes.stream().filter(each -> isShown(each, changes)).forEach(f -> addField(fields, f));
      }
    }
  }

  /** Omits the fields that only repeat the stack's name or another changed field. */
  private static boolean isShown(FieldChange field, List<FieldChange> all) {
    String path = field.path();
    if (path.endsWith("Labels[" + StackNamespace.IMAGE_LABEL + "]")) {
      // The label is empty for a service without a container.
      return !field.after().asText().isEmpty()
          && all.stream().noneMatch(other -> other.path().equals(IMAGE));
    }
    if (path.endsWith("].SecretID") || path.endsWith("].ConfigID")) {
      String name = path.substring(0, path.length() - "ID".length()) + "Name";
      return all.stream().noneMatch(other -> other.path().equals(name));
    }
    return !path.endsWith("Labels[" + StackNamespace.LABEL + "]");
  }

  private void addField(ArrayNode fields, FieldChange change) {
    String action =
        change.before().isMissingNode()
            ? "add"
            : change.after().isMissingNode() ? "remove" : "change";
    ObjectNode field = fields.addObject().put("Path", change.path()).put("Action", action);
    if (isSensitive(change)) {
      field.put("Hidden", true);
      return;
    }
    if (!change.before().isMissingNode()) {
      if (replacesSecret() && FREE_TEXT.matcher(change.path()).find()) {
        field.put("BeforeHidden", true);
      } else {
        field.set("Before", change.before());
      }
    }
    if (!change.after().isMissingNode()) {
      field.set("After", change.after());
    }
  }

  private boolean isSensitive(FieldChange change) {
    List<String> values =
        Stream.of(change.before(), change.after())
            .flatMap(value -> value.isArray() ? value.valueStream() : Stream.of(value))
            .filter(JsonNode::isTextual)
            .map(JsonNode::asText)
            .toList();
    return FREE_TEXT.matcher(change.path()).find()
        ? detector.suggestsCredential(change.path())
            || values.stream().anyMatch(detector::isSensitive)
        : values.stream().anyMatch(detector::containsSecret);
  }
}
