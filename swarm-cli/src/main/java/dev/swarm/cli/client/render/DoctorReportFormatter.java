package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.install.doctor.Finding;
import dev.swarm.core.install.doctor.Finding.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Formats the output of {@code swarm doctor}. */
public final class DoctorReportFormatter {
  private DoctorReportFormatter() {}

  public static String render(List<Finding> findings) {
    StringBuilder page = new StringBuilder();
    for (Finding finding : findings) {
      page.append(
          "%-8s %-11s %s\n"
              .formatted(word(finding.status()), finding.check(), Printable.of(finding.message())));
      if (!finding.remedy().isEmpty()) {
        page.repeat(' ', 21).append("Remedy: ").append(Printable.of(finding.remedy())).append('\n');
      }
    }
    return page.append(
            "\nFailures: %d, warnings: %d\n"
                .formatted(count(findings, Status.FAILED), count(findings, Status.WARNING)))
        .toString();
  }

  /** Returns the findings as a JSON report. Its overall status is that of the worst finding. */
  public static JsonNode json(List<Finding> findings) {
    Status worst =
        Stream.concat(Stream.of(Status.OK), findings.stream().map(Finding::status))
            .max(Comparator.naturalOrder())
            .orElseThrow();
    ObjectNode report = Json.object().put("Status", word(worst));
    ArrayNode checks = report.putArray("Checks");
    for (Finding finding : findings) {
      checks
          .addObject()
          .put("Name", finding.check())
          .put("Status", word(finding.status()))
          .put("Message", finding.message())
          .put("Remedy", finding.remedy());
    }
    return report;
  }

  /** Returns one line for each check in {@code report} whose result is {@code status}. */
  public static List<String> lines(JsonNode report, Status status) {
    return report
        .path("Checks")
        .valueStream()
        .filter(check -> check.path("Status").asText().equals(word(status)))
        .map(check ->
            new Finding("", status, check.path("Message").asText(), check.path("Remedy").asText()))
        .map(finding -> Printable.of(finding.text()))
        .toList();
  }

  private static long count(List<Finding> findings, Status status) {
    return findings.stream().filter(finding -> finding.status() == status).count();
  }

  private static String word(Status status) {
    return status.name().toLowerCase(Locale.ROOT);
  }
}
