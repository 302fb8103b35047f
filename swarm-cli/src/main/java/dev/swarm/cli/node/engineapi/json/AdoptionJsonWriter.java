package dev.swarm.cli.node.engineapi.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.adopt.AdoptionReport;
import dev.swarm.core.adopt.RevertPreview;
import dev.swarm.node.adopt.AdoptionPreview;
import dev.swarm.node.adopt.AdoptionStatus;
import dev.swarm.worker.api.LocalNodeStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Writes the responses of the {@code /swarm/adopt} routes. */
public final class AdoptionJsonWriter {
  private AdoptionJsonWriter() {}

  public static ObjectNode status(AdoptionStatus status, LocalNodeStatus.State nodeState) {
    ObjectNode out =
        object().put("Phase", name(status.phase())).put("LocalNodeState", name(nodeState));
    status
        .source()
        .ifPresent(
            source ->
                out.put("From", source.from().toString())
                    .put("SetAside", source.setAside().toString())
                    .put("Role", name(source.role()))
                    .put("ClusterID", source.clusterId())
                    .put("NodeID", source.nodeId())
                    .put("Addr", source.address())
                    .put("StartedAt", time(source.startedAt())));
    out.set("Nodes", objects(status.nodes(), AdoptionJsonWriter::awaited));
    out.put("AwaitsEngine", status.awaitsEngine());
    status.holdEndsAt().ifPresent(end -> out.put("HoldEndsAt", time(end)));
    return out.put("Advice", status.advice());
  }

  private static ObjectNode awaited(AdoptionStatus.AwaitedNode node) {
    return object()
        .put("ID", node.id())
        .put("Hostname", node.hostname())
        .put("Reconnected", node.reconnected());
  }

  public static ObjectNode preview(AdoptionPreview preview) {
    ObjectNode out =
        object()
            .put("From", preview.from().toString())
            .put("SetAside", preview.setAside().toString())
            .put("Role", name(preview.role()))
            .put("ClusterID", preview.clusterId())
            .put("NodeID", preview.nodeId())
            .put("Addr", preview.address())
            .put("DockerRunning", preview.dockerRunning())
            .put("Supported", preview.report().map(AdoptionReport::isSupported).orElse(true))
            .put("Ready", preview.isReady());
    out.set("Obstacles", strings(preview.obstacles()));
    preview.report().ifPresent(report -> addReport(report, out));
    return out;
  }

  private static void addReport(AdoptionReport report, ObjectNode out) {
    out.put("Hostname", report.hostname()).put("Autolock", report.autolock());
    report.refusal().ifPresent(refusal -> out.put("Refusal", refusal));
    out.set("Managers", objects(report.managers(), AdoptionJsonWriter::manager));
    out.set("Affected", objects(report.affected(), AdoptionJsonWriter::affected));
    AdoptionReport.Imported imported = report.imported();
    out.putObject("Imported")
        .put("Nodes", imported.nodes())
        .put("Services", imported.services())
        .put("Tasks", imported.tasks())
        .put("RunningTasks", imported.runningTasks())
        .put("Networks", imported.networks())
        .put("Secrets", imported.secrets())
        .put("Configs", imported.configs());
    out.set("Restarts", objects(report.restarts(), AdoptionJsonWriter::restart));
    out.set("Blockers", objects(report.blockers(), AdoptionJsonWriter::finding));
    out.set("Warnings", objects(report.warnings(), AdoptionJsonWriter::finding));
    out.set("Procedures", objects(report.procedures(), AdoptionJsonWriter::procedure));
  }

  private static ObjectNode manager(AdoptionReport.Manager manager) {
    return object()
        .put("NodeID", manager.nodeId())
        .put("Hostname", manager.hostname())
        .put("Addr", manager.address())
        .put("EngineVersion", manager.engineVersion());
  }

  private static ObjectNode affected(AdoptionReport.AffectedService service) {
    return object()
        .put("Service", service.service())
        .put("Evicted", service.evicted())
        .put("CutOff", service.cutOff())
        .put("Message", service.message())
        .set("Steps", objects(service.steps(), AdoptionJsonWriter::step));
  }

  private static ObjectNode restart(AdoptionReport.Restart restart) {
    return object()
        .put("TaskID", restart.taskId())
        .put("Task", restart.task())
        .put("Service", restart.service())
        .put("Node", restart.node())
        .put("Reason", restart.reason());
  }

  private static ObjectNode finding(AdoptionReport.Finding finding) {
    return object()
        .put("Code", finding.code())
        .put("Subject", finding.subject())
        .put("Message", finding.message())
        .put("Remedy", finding.remedy());
  }

  private static ObjectNode procedure(AdoptionReport.Procedure procedure) {
    return object()
        .put("ID", procedure.id())
        .put("Title", procedure.title())
        .put("Summary", procedure.summary())
        .set("Steps", objects(procedure.steps(), AdoptionJsonWriter::step));
  }

  private static ObjectNode step(AdoptionReport.Step step) {
    return object()
        .put("Host", step.host())
        .put("Text", step.text())
        .set("Commands", strings(step.commands()));
  }

  public static ObjectNode revertPreview(RevertPreview preview) {
    ObjectNode out =
        object()
            .put("NodeID", preview.nodeId())
            .put("Role", preview.manager() ? "manager" : "worker")
            .put("From", preview.directory())
            .put("Allowed", preview.allowed())
            .put("Compared", preview.compared());
    out.set(
        "Changes",
        objects(
            preview.changes(),
            change ->
                object()
                    .put("Kind", name(change.kind()))
                    .put("Name", change.name())
                    .put("Effect", change.effect())));
    out.set("Warnings", strings(preview.warnings()));
    out.set("Refusals", strings(preview.refusals()));
    return out.set("NextSteps", strings(preview.nextSteps()));
  }

  private static <T> ArrayNode objects(List<T> values, Function<T, ObjectNode> toJson) {
    ArrayNode array = JsonNodeFactory.instance.arrayNode();
    values.forEach(value -> array.add(toJson.apply(value)));
    return array;
  }

  private static ArrayNode strings(List<String> values) {
    ArrayNode array = JsonNodeFactory.instance.arrayNode();
    values.forEach(array::add);
    return array;
  }

  private static String name(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private static String time(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
