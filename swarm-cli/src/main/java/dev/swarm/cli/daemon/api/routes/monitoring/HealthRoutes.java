package dev.swarm.cli.daemon.api.routes.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmOperations;
import dev.swarm.cli.json.AlertJsonMappings;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.json.BackupJsonMappings;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.ResponseFilter;
import dev.swarm.core.auth.permission.VisibleErrors;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.health.HealthReport;
import dev.swarm.core.orchestration.NodeWaits;
import dev.swarm.core.report.health.HealthCheckResult;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.health.ManagerHealth;
import dev.swarm.core.report.health.MissingData;
import dev.swarm.core.report.health.NetworkHealth;
import dev.swarm.core.report.health.NodeHealth;
import dev.swarm.core.report.health.PendingTasks;
import dev.swarm.core.report.health.ServiceHealth;
import dev.swarm.v1.BackupStatus;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/**
 * Serves the cluster health report at {@code /swarm/health}. A lost quorum is part of the report,
 * not an HTTP error.
 */
public final class HealthRoutes {
  private static final double NANOS_PER_MILLI = 1e6;

  private final LocalSwarmOperations node;

  public HealthRoutes(LocalSwarmOperations node) {
    this.node = node;
  }

  public void report(ApiExchange apiExchange) throws IOException {
    ObjectNode report = json(node.health());
    BackupStatus backups = node.backups();
    if (backups.hasSettings()) {
      report.set(
          "Backups",
          BackupJsonMappings.STATUS.write(
              backups.toBuilder().clearSettings().clearBackups().clearOperation().build()));
    }
    ArrayNode advice = report.putArray("Advice");
    node.advice()
        .forEach(one ->
            advice
                .addObject()
                .put("Kind", one.getKind())
                .put("Summary", one.getSummary())
                .put("Remedy", one.getRemedy()));
    apiExchange.reply(200, apiExchange.caller().role() == Role.ADMIN ? report : forViewer(report));
  }

  /** This manager makes the report itself, so the leader's filter has not seen it. */
  static JsonNode forViewer(ObjectNode report) {
    for (JsonNode service : report.path("Services")) {
      ((ObjectNode) service).put("Reason", VisibleErrors.ofTask(service.path("Reason").asText()));
    }
    // A problem's remedy follows its summary, and must not be hidden with an error in the summary.
    ArrayNode problems = report.arrayNode();
    for (JsonNode problem : report.path("Problems")) {
      String summary =
          report
              .path("ProblemDetails")
              .path(problems.size())
              .path("Summary")
              .asText(problem.asText());
      problems.add(ResponseFilter.text(summary) + problem.asText().substring(summary.length()));
    }
    return ((ObjectNode) filtered(report)).set("Problems", problems);
  }

  private static JsonNode filtered(JsonNode value) {
    if (value instanceof ObjectNode object) {
      object.properties().forEach(each -> each.setValue(filtered(each.getValue())));
    } else if (value instanceof ArrayNode array) {
      for (int i = 0; i < array.size(); i++) {
        array.set(i, filtered(array.get(i)));
      }
    }
    return value.isTextual() ? TextNode.valueOf(ResponseFilter.text(value.asText())) : value;
  }

  static ObjectNode json(HealthCheckResult check) {
    HealthFacts facts = check.facts();
    Diagnosis diagnosis = check.diagnosis();
    HealthReport report = diagnosis.report();
    ObjectNode out = JsonNodeFactory.instance.objectNode();
    out.put("Status", word(report.status()));
    out.put("At", facts.at().toString());
    report.problems().forEach(out.putArray("Problems")::add);
    diagnosis.problems().stream()
        .map(AlertJsonMappings.PROBLEM::write)
        .forEach(out.putArray("ProblemDetails")::add);
    diagnosis.lastBackup().ifPresent(at -> out.put("LastBackup", at.toString()));
    out.putObject("Quorum")
        .put("Managers", report.quorum().managers())
        .put("Answering", report.quorum().answering())
        .put("Needed", report.quorum().needed())
        .put("Spare", report.quorum().spare());
    ArrayNode managers = out.putArray("Managers");
    facts.managers().forEach(manager -> add(manager, managers.addObject()));
    ArrayNode nodes = out.putArray("Nodes");
    facts.nodes().forEach(each -> add(each, facts.at(), nodes.addObject()));
    ArrayNode services = out.putArray("Services");
    facts.services().forEach(service -> add(service, services.addObject()));
    ArrayNode waiting = out.putArray("Waiting");
    facts.waits().forEach(wait -> add(wait, waiting.addObject()));
    ArrayNode pending = out.putArray("Pending");
    facts.pending().forEach(tasks -> add(tasks, pending.addObject()));
    ArrayNode networks = out.putArray("Networks");
    facts.networks().forEach(network -> add(network, networks.addObject()));
    ArrayNode missing = out.putArray("MissingData");
    facts.missingData().forEach(copy -> add(copy, missing.addObject()));
    facts.setAside().forEach(out.putArray("SetAside")::add);
    return out;
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static void add(ManagerHealth manager, ObjectNode out) {
    out.put("ID", manager.id());
    out.put("Name", manager.name());
    out.put("Addr", manager.address());
    out.put("Leader", manager.leads());
    out.put("Answers", manager.answer().isPresent());
    out.put("Error", manager.silence());
    manager
        .answer()
        .ifPresent(response -> {
          trial(response.read(), "Read", out);
          trial(response.commit(), "Commit", out);
          if (response.disk().sizeBytes() > 0) {
            out.put("DiskFreeBytes", response.disk().freeBytes());
            out.put("DiskSizeBytes", response.disk().sizeBytes());
            out.put("LogBytes", response.disk().logBytes());
          }
        });
  }

  private static void trial(ManagerHealth.Trial trial, String name, ObjectNode out) {
    if (trial.worked()) {
      out.put(name + "Millis", trial.took().toNanos() / NANOS_PER_MILLI);
    } else {
      out.put("Error", trial.failure());
    }
  }

  private static void add(NodeHealth node, Instant now, ObjectNode out) {
    boolean invalid = node.hasInvalidCertificate(now);
    out.setAll(
        RecordJson.write(
            new ApiViews.HealthNode(
                node.id().value(), node.name(), invalid, node.needsReadmission(now))));
    out.put("State", word(node.state()));
    if (node.since().isAfter(Instant.EPOCH)) {
      out.put("Since", node.since().toString());
    }
    ArrayNode conditions = out.putArray("Conditions");
    node.conditions()
        .forEach(condition ->
            conditions
                .addObject()
                .put("Kind", word(condition.kind()))
                .put("Detail", condition.detail()));
    node.beat()
        .ifPresent(heartbeat -> {
          out.put("LastBeatMillis", heartbeat.ago().toMillis());
          heartbeat.clockAhead().ifPresent(ahead -> out.put("ClockAheadMillis", ahead.toMillis()));
        });
    node.certificateUntil()
        .ifPresent(until -> {
          out.put("CertificateUntil", until.toString());
          long days = Duration.between(now, until).toDays();
          out.put("CertificateDaysLeft", invalid ? Math.min(days, 0) : days);
        });
  }

  private static void add(ServiceHealth service, ObjectNode out) {
    out.put("Name", service.name());
    out.put("DesiredTasks", service.desired());
    out.put("RunningTasks", service.running());
    out.put("BelowReplicas", service.isBelowReplicas());
    out.put("CrashLooping", service.isCrashLooping());
    out.put("UpdatePaused", service.isUpdatePaused());
    out.put("Reason", service.reason());
  }

  private static void add(NodeWaits.Wait wait, ObjectNode out) {
    out.put("Service", wait.serviceName());
    out.put("Node", wait.nodeName());
    out.put("Tasks", wait.tasks());
    out.put("Reason", word(wait.kind()));
    if (wait.kind() == NodeWaits.Kind.DELAY) {
      out.put("Until", wait.until().toString());
    }
  }

  private static void add(PendingTasks tasks, ObjectNode out) {
    out.put("Service", tasks.service());
    out.put("Tasks", tasks.count());
    out.put("Reason", tasks.reason());
    out.put("Since", tasks.since().toString());
  }

  private static void add(MissingData copy, ObjectNode out) {
    out.put("Volume", copy.volume());
    out.put("Node", copy.node());
    copy.services().forEach(out.putArray("Services")::add);
    out.put("DataLeftOn", copy.dataLeftOn());
    out.put("Outdated", copy.outdated());
  }

  private static void add(NetworkHealth network, ObjectNode out) {
    out.put("Name", network.name());
    out.put("Nodes", network.nodes());
    out.put("AddressesTaken", network.addressesTaken());
    out.put("Addresses", network.addresses());
    out.put("Removed", network.removed());
  }
}
