package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/**
 * Formats the output of {@code swarm health}: a verdict, any problems, and tables of managers,
 * nodes, pending tasks and networks.
 */
public final class HealthReportFormatter {
  private static final String NOTHING = "-";

  /** Clock offsets below this many milliseconds are printed without a sign. */
  private static final long SHOWN_MILLIS = 50;

  private HealthReportFormatter() {}

  public static String render(JsonNode report) {
    TerminalTextBuilder terminalTextBuilder = new TerminalTextBuilder();
    terminalTextBuilder.line(verdict(report));
    report.path("Problems").forEach(problem -> terminalTextBuilder.line("- " + problem.asText()));
    Instant now = TableValueFormatter.time(report.path("At"));
    if (report.has("LastBackup")) {
      terminalTextBuilder.line("Last backup: " + ago(report.path("LastBackup"), now));
    }
    table(terminalTextBuilder, report.path("ProblemDetails"), "PROBLEM\tOBJECT\tSEVERITY\tSINCE");
    report
        .path("ProblemDetails")
        .forEach(problem -> terminalTextBuilder.line(problem(problem, now)));
    table(
        terminalTextBuilder,
        report.path("Managers"),
        "MANAGER\tADDRESS\tSTATUS\tREAD\tCHANGE\tDISK FREE\tLOG");
    report.path("Managers").forEach(manager -> terminalTextBuilder.line(manager(manager)));
    table(
        terminalTextBuilder,
        report.path("Nodes"),
        "NODE\tSTATUS\tLAST HEARTBEAT\tCLOCK\tCERTIFICATE");
    report.path("Nodes").forEach(node -> terminalTextBuilder.line(node(node)));
    table(terminalTextBuilder, report.path("Pending"), "SERVICE\tTASKS WAITING\tREASON");
    report
        .path("Pending")
        .forEach(tasks ->
            terminalTextBuilder.line(
                cells(text(tasks, "Service"), text(tasks, "Tasks"), text(tasks, "Reason"))));
    table(terminalTextBuilder, report.path("Networks"), "NETWORK\tSTATUS\tNODES\tADDRESSES IN USE");
    report.path("Networks").forEach(network -> terminalTextBuilder.line(network(network)));
    BackupFormatter.addCoverage(terminalTextBuilder, report.path("Backups"), now);
    table(
        terminalTextBuilder,
        report.path("Advice"),
        "Advice (to hide one, run 'swarm update --dismiss-advice KIND'):");
    report
        .path("Advice")
        .forEach(advice ->
            terminalTextBuilder.line(
                "- %s: %s: %s"
                    .formatted(
                        text(advice, "Kind"), text(advice, "Summary"), text(advice, "Remedy"))));
    return ColumnAligner.align(terminalTextBuilder.toString());
  }

  private static String verdict(JsonNode report) {
    JsonNode quorum = report.path("Quorum");
    String managers =
        "%s of %s managers answer"
            .formatted(quorum.path("Answering").asText(), quorum.path("Managers").asText());
    return switch (report.path("Status").asText()) {
      case "healthy" -> "Healthy: " + managers + ", " + spare(quorum);
      case "degraded" -> "Degraded: " + managers + ", " + spare(quorum);
      case "no-quorum" ->
          quorum.path("Answering").asInt() < quorum.path("Needed").asInt()
              ? "No quorum: " + managers + ", and " + quorum.path("Needed").asText() + " are needed"
              : "No leader: " + managers;
      default -> "Unknown";
    };
  }

  private static String spare(JsonNode quorum) {
    int spare = quorum.path("Spare").asInt();
    return spare == 0
        ? "quorum tolerates no further failure"
        : spare + " more can fail without losing quorum";
  }

  /** Appends a blank line and the column headers {@code heads}, unless {@code rows} is empty. */
  private static void table(TerminalTextBuilder terminalTextBuilder, JsonNode rows, String heads) {
    if (!rows.isEmpty()) {
      terminalTextBuilder.line("").line(heads);
    }
  }

  private static String cells(String... cells) {
    return String.join("\t", cells);
  }

  private static String text(JsonNode of, String field) {
    String text = of.path(field).asText().replace('\t', ' ');
    return text.isEmpty() ? NOTHING : text;
  }

  private static String problem(JsonNode problem, Instant now) {
    return cells(
        text(problem, "Kind"),
        text(problem, "Object"),
        text(problem, "Severity"),
        (problem.path("StartUnknown").asBoolean()
            ? "first seen " + ago(problem.path("Since"), now).toLowerCase(Locale.ROOT)
            : ago(problem.path("Since"), now)));
  }

  private static String ago(JsonNode time, Instant now) {
    return TableValueFormatter.ago(TableValueFormatter.time(time), now);
  }

  private static String manager(JsonNode manager) {
    String status = manager.path("Leader").asBoolean() ? "Leader" : "Reachable";
    return cells(
        text(manager, "Name"),
        text(manager, "Addr"),
        manager.path("Answers").asBoolean() ? status : "Unreachable",
        millis(manager.path("ReadMillis")),
        millis(manager.path("CommitMillis")),
        bytes(manager.path("DiskFreeBytes")),
        bytes(manager.path("LogBytes")));
  }

  private static String node(JsonNode node) {
    JsonNode days = node.path("CertificateDaysLeft");
    return cells(
        text(node, "Name"),
        TableValueFormatter.capitalize(text(node, "State")),
        node.has("LastBeatMillis")
            ? seconds(node.path("LastBeatMillis").asLong()) + " ago"
            : NOTHING,
        clock(node.path("ClockAheadMillis")),
        days.isMissingNode() ? NOTHING : days.asLong() == 1 ? "1 day" : days.asText() + " days");
  }

  private static String clock(JsonNode ahead) {
    if (ahead.isMissingNode()) {
      return NOTHING;
    }
    long off = Math.abs(ahead.asLong());
    String sign = off < SHOWN_MILLIS ? "" : ahead.asLong() < 0 ? "-" : "+";
    return sign + seconds(off);
  }

  private static String seconds(long millis) {
    return millis < Duration.ofMinutes(1).toMillis()
        ? BigDecimal.valueOf(millis, 3).setScale(1, RoundingMode.HALF_UP) + " s"
        : HumanReadableUnitFormatter.human(Duration.ofMillis(millis)).toLowerCase(Locale.ROOT);
  }

  private static String millis(JsonNode millis) {
    return millis.isMissingNode()
        ? NOTHING
        : HumanReadableUnitFormatter.number(millis.decimalValue().setScale(1, RoundingMode.HALF_UP))
            + " ms";
  }

  private static String bytes(JsonNode bytes) {
    return bytes.isMissingNode() ? NOTHING : HumanReadableUnitFormatter.bytes(bytes.asLong());
  }

  private static String network(JsonNode network) {
    return cells(
        text(network, "Name"),
        network.path("Removed").asBoolean() ? "Being removed" : "Ready",
        text(network, "Nodes"),
        addresses(network));
  }

  private static String addresses(JsonNode network) {
    BigDecimal all = network.path("Addresses").decimalValue();
    return network.path("AddressesTaken").asText()
        + (all.signum() == 0 ? "" : " of " + all.toPlainString());
  }
}
