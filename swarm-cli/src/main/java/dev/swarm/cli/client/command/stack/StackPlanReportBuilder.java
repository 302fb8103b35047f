package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.diff.LineDiff;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.secret.SecretOrConfigKind;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.json.SecretAndConfigJsonMappings;
import dev.swarm.cli.json.WhatIfJsonMappings;
import dev.swarm.cli.json.diff.ChangedFieldsReport;
import dev.swarm.compose.file.ServiceDependencies;
import dev.swarm.core.model.spec.HiddenValues;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.ConfigSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the JSON report of {@code stack plan}. It never has the data of a secret. */
final class StackPlanReportBuilder {
  private final CommandContext commandContext;
  private final StackSpec stack;
  private final StackPlan plan;
  private final boolean showValues;

  StackPlanReportBuilder(
      CommandContext commandContext, StackSpec stack, StackPlan plan, boolean showValues) {
    this.commandContext = commandContext;
    this.stack = stack;
    this.plan = showValues ? plan : HiddenValues.in(plan);
    this.showValues = showValues;
  }

  ObjectNode build() throws IOException {
    ObjectNode report =
        Json.object().put("Stack", plan.getStack()).put("Changed", plan.getChanged());
    if (plan.getPrediction().getIncomplete()) {
      report.putNull("Fits").put("UnknownReason", plan.getPrediction().getIncompleteReason());
    } else {
      report.put("Fits", plan.getPrediction().getFits());
    }
    addObjects(report.putArray("Networks"), DeployStep.Kind.NETWORK);
    addObjects(report.putArray("Secrets"), DeployStep.Kind.SECRET);
    addObjects(report.putArray("Configs"), DeployStep.Kind.CONFIG);
    if (stack.getVolumesCount() > 0) {
      addObjects(report.putArray("ClusterVolumes"), DeployStep.Kind.VOLUME);
    }
    ArrayNode services = report.putArray("Services");
    plan.getServicesList()
        .forEach(service ->
            addService(entry(services, service.getName(), service.getAction()), service));
    ArrayNode volumes = report.putArray("Volumes");
    for (StackPlan.Volume volume : plan.getVolumesList()) {
      ObjectNode entry =
          volumes.addObject().put("Name", volume.getName()).put("Kind", volume.getKind());
      volume.getNodesList().forEach(entry.putArray("Nodes")::add);
    }
    JsonNode prediction = WhatIfJsonMappings.PREDICTION.write(plan.getPrediction());
    report.set("Tasks", prediction.path("Changes"));
    List.of("Pending", "VolumesLeft", "Effects", "Errors")
        .forEach(section -> report.set(section, prediction.path(section)));
    return report;
  }

  private static ObjectNode entry(ArrayNode section, String name, DeployStep.Action action) {
    String word =
        switch (action) {
          case CREATED -> "create";
          case UPDATED -> "update";
          case REMOVED -> "remove";
          case NEW_VERSION -> "new-version";
          case LABELS_UPDATED -> "update-labels";
          case UNCHANGED, UNRECOGNIZED -> "unchanged";
        };
    return section.addObject().put("Name", name).put("Action", word);
  }

  private void addObjects(ArrayNode section, DeployStep.Kind kind) throws IOException {
    for (DeployStep object :
        plan.getObjectsList().stream().filter(each -> each.getKind() == kind).toList()) {
      ObjectNode entry = entry(section, object.getName(), object.getAction());
      if (kind == DeployStep.Kind.CONFIG && object.getAction() == DeployStep.Action.NEW_VERSION) {
        JsonNode stored = commandContext.api().get(SecretOrConfigKind.CONFIG.one(object.getName()));
        ConfigSpec before =
            SecretAndConfigJsonMappings.CONFIG.readResponse(Config.class, stored).getSpec();
        stack.getConfigsList().stream()
            .filter(after -> after.getAnnotations().getName().equals(object.getName()))
            .forEach(after ->
                addLines(
                    entry.putArray("Lines"),
                    before.getData().toStringUtf8(),
                    after.getData().toStringUtf8()));
      }
    }
  }

  private void addLines(ArrayNode lines, String before, String after) {
    if (Stream.of(before, after).anyMatch(t -> t.contains("\0"))) {
      return;
    }
    List<LineDiff.Line> edits = LineDiff.between(before.lines().toList(), after.lines().toList());
    for (LineDiff.Line edit : edits) {
      ObjectNode line =
          lines
              .addObject()
              .put("Action", edit.added() ? "add" : "remove")
              .put("Line", edit.number());
      if (showValues) {
        line.put("Text", edit.text());
      } else {
        line.put("Hidden", true);
      }
    }
  }

  private void addService(ObjectNode entry, StackPlan.Service service) {
    if (!service.hasAfter()) {
      return;
    }
    ObjectNode after =
        entry
            .put(
                "RunsJob",
                Schedule.runsOnChange(service.getAfter())
                    && Schedule.of(service.getBefore()).isEmpty())
            .putObject("After");
    service
        .getWaitsForList()
        .forEach(
            each -> after.put(each.getService(), ServiceDependencies.condition(each.getGoal())));
    if (service.getCanaries() > 0) {
      entry.put("Canaries", service.getCanaries());
    }
    entry.set(
        "Fields",
        ChangedFieldsReport.between(
            service.hasBefore() ? Optional.of(service.getBefore()) : Optional.empty(),
            service.getAfter()));
  }
}
