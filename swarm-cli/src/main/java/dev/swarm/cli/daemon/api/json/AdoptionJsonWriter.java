package dev.swarm.cli.daemon.api.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.json.AdoptionBodies.Awaited;
import dev.swarm.cli.json.AdoptionBodies.Change;
import dev.swarm.cli.json.AdoptionBodies.Manager;
import dev.swarm.cli.json.AdoptionBodies.Preview;
import dev.swarm.cli.json.AdoptionBodies.Report;
import dev.swarm.cli.json.AdoptionBodies.Revert;
import dev.swarm.cli.json.AdoptionBodies.Source;
import dev.swarm.cli.json.AdoptionBodies.Status;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.core.loop.adopt.AdoptionReport;
import dev.swarm.core.loop.adopt.RevertPreview;
import dev.swarm.node.adopt.AdoptionPreview;
import dev.swarm.node.adopt.AdoptionStatus;
import dev.swarm.worker.api.LocalNodeStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/** Writes the responses of the {@code /swarm/adopt} routes. */
public final class AdoptionJsonWriter {
  private AdoptionJsonWriter() {}

  public static ObjectNode status(AdoptionStatus status, LocalNodeStatus.State nodeState) {
    return RecordJson.write(
        new Status(
            name(status.phase()),
            name(nodeState),
            status.source().map(AdoptionJsonWriter::source).orElse(RecordJson.empty(Source.class)),
            status.nodes().stream()
                .map(node -> new Awaited(node.id(), node.hostname(), node.reconnected()))
                .toList(),
            status.awaitsEngine(),
            status.holdEndsAt().map(AdoptionJsonWriter::time),
            status.advice()));
  }

  private static Source source(AdoptionStatus.Source source) {
    return new Source(
        source.from().toString(),
        source.setAside().toString(),
        name(source.role()),
        source.clusterId(),
        source.nodeId(),
        source.address(),
        Optional.of(time(source.startedAt())));
  }

  public static ObjectNode preview(AdoptionPreview preview) {
    return RecordJson.write(
        new Preview(
            new Source(
                preview.from().toString(),
                preview.setAside().toString(),
                name(preview.role()),
                preview.clusterId(),
                preview.nodeId(),
                preview.address(),
                Optional.empty()),
            preview.dockerRunning(),
            preview.report().map(AdoptionReport::isSupported).orElse(true),
            preview.isReady(),
            preview.obstacles(),
            preview
                .report()
                .map(AdoptionJsonWriter::report)
                .orElse(RecordJson.empty(Report.class))));
  }

  private static Report report(AdoptionReport report) {
    return new Report(
        report.hostname(),
        report.autolock(),
        report.refusal(),
        report.managers().stream()
            .map(m -> new Manager(m.nodeId(), m.hostname(), m.address(), m.engineVersion()))
            .toList(),
        report.affected(),
        report.imported(),
        report.restarts(),
        report.blockers(),
        report.warnings(),
        report.procedures());
  }

  public static ObjectNode revertPreview(RevertPreview preview) {
    return RecordJson.write(
        new Revert(
            preview.nodeId(),
            preview.manager() ? "manager" : "worker",
            preview.directory(),
            preview.allowed(),
            preview.compared(),
            preview.changes().stream()
                .map(change -> new Change(name(change.kind()), change.name(), change.effect()))
                .toList(),
            preview.warnings(),
            preview.refusals(),
            preview.nextSteps()));
  }

  private static String name(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private static String time(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
