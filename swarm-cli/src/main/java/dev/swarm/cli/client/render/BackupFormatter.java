package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.operation.backup.BackupDates;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Formats the backups in a repository. Reads JSON, so that {@code swarm health} starts quickly. */
public final class BackupFormatter {
  private BackupFormatter() {}

  public static String render(JsonNode status, Instant now) {
    TerminalTextBuilder text = new TerminalTextBuilder();
    JsonNode settings = status.path("Settings");
    if (settings.isMissingNode()) {
      text.line("Backups are not enabled. To enable them, run 'swarm backup enable'.");
    } else if (!settings.has("Schedule")) {
      text.line("Repository: " + settings.path("Repository").asText());
    } else {
      text.line("Repository: " + settings.path("Repository").asText())
          .line(
              "Schedule: %s (%s), %s"
                  .formatted(
                      settings.path("Schedule").asText(),
                      settings.path("TimeZone").asText(),
                      status.has("NextAt")
                          ? "next at " + time(status.path("NextAt"))
                          : "suspended; see 'swarm health'"))
          .line(
              "Keeps: %d daily, %d weekly, %d monthly"
                  .formatted(
                      settings.path("KeepDaily").asInt(),
                      settings.path("KeepWeekly").asInt(),
                      settings.path("KeepMonthly").asInt()));
    }
    JsonNode operation = status.path("Operation");
    if (operation.has("Message") && !operation.path("Phase").asText().equals("done")) {
      text.line(
          (operation.has("EndedAt") ? "Failed: " : "Running: ") + cell(operation.path("Message")));
    }
    if (!status.path("Backups").isEmpty()) {
      text.line("").line("TAKEN\tVOLUMES\tSIZE\tUPLOADED\tSTATUS");
    }
    for (JsonNode backup : status.path("Backups")) {
      int failed = backup.path("FailedVolumes").asInt();
      text.line(
          String.join(
              "\t",
              time(backup.path("TakenAt")),
              Integer.toString(backup.path("Volumes").asInt()),
              bytes(backup.path("SizeBytes")),
              bytes(backup.path("AddedBytes")),
              withRepository(
                  backup,
                  failed == 0
                      ? "Complete"
                      : "Lacks %d %s".formatted(failed, failed == 1 ? "volume" : "volumes"))));
    }
    warnOfFutureDates(text, status.path("Backups"), now);
    addCoverage(text, status, now);
    return ColumnAligner.align(text.toString());
  }

  /** Adds each volume's last backup, and the data that backups leave out. */
  static void addCoverage(TerminalTextBuilder text, JsonNode status, Instant now) {
    if (!status.path("Volumes").isEmpty()) {
      text.line("").line("VOLUME\tNODE\tLAST BACKUP\tSIZE\tNOTE");
    }
    for (JsonNode volume : status.path("Volumes")) {
      text.line(
          String.join(
              "\t",
              cell(volume.path("Name")),
              cell(volume.path("NodeName")),
              age(volume, now),
              bytes(volume.at("/Snapshot/SizeBytes")),
              note(volume)));
    }
    if (!status.path("NotCovered").isEmpty()) {
      text.line("").line("Not backed up:");
    }
    status.path("NotCovered").forEach(what -> text.line("- " + cell(what)));
  }

  /** Formats one volume's backups. */
  public static String ofVolume(JsonNode status, Instant now) {
    TerminalTextBuilder text = new TerminalTextBuilder().line("TAKEN\tNODE\tSNAPSHOT\tSIZE\tNOTE");
    for (JsonNode volume : status.path("Volumes")) {
      text.line(
          String.join(
              "\t",
              time(volume.path("TakenAt")),
              cell(volume.path("NodeName")),
              cell(volume.at("/Snapshot/ID")),
              bytes(volume.at("/Snapshot/SizeBytes")),
              withRepository(volume, note(volume))));
    }
    warnOfFutureDates(text, status.path("Volumes"), now);
    return ColumnAligner.align(text.toString());
  }

  private static void warnOfFutureDates(TerminalTextBuilder text, JsonNode backups, Instant now) {
    List<String> dates =
        backups
            .valueStream()
            .filter(one -> isFuture(one, now))
            .map(one -> time(one.path("TakenAt")))
            .toList();
    if (!dates.isEmpty()) {
      text.line("")
          .line(
              "Warning: %s in the future, so a clock is or was wrong. The list starts with the backup that was taken last."
                  .formatted(
                      dates.size() == 1 ? dates.getFirst() + " is" : dates.size() + " dates are"));
    }
  }

  private static boolean isFuture(JsonNode backup, Instant now) {
    return backup.has("TakenAt")
        && BackupDates.isFuture(TableValueFormatter.time(backup.path("TakenAt")), now);
  }

  private static String age(JsonNode volume, Instant now) {
    if (!volume.has("TakenAt")) {
      return "Never";
    }
    return isFuture(volume, now)
        ? "Dated in the future"
        : TableValueFormatter.ago(TableValueFormatter.time(volume.path("TakenAt")), now);
  }

  private static String withRepository(JsonNode backup, String text) {
    return backup.has("EarlierRepository")
        ? "%s (in %s)".formatted(text, cell(backup.path("EarlierRepository"))).strip()
        : text;
  }

  private static String note(JsonNode volume) {
    if (volume.has("Error")) {
      return "the last attempt failed";
    }
    if (!volume.has("NodeName")) {
      return "the volume no longer exists";
    }
    if (volume.path("Rejected").asBoolean()) {
      return "of a rejected copy";
    }
    if (volume.path("LacksEarlierData").asBoolean()) {
      return "without its earlier data";
    }
    if (volume.path("Mode").asText().equals("stop")) {
      return "tasks stopped";
    }
    long pausedMillis = Duration.ofNanos(volume.path("Paused").asLong()).toMillis();
    return volume.path("Mode").asText().equals("live")
        ? "live"
        : pausedMillis == 0 ? "" : "writers paused for " + pausedMillis + " ms";
  }

  private static String cell(JsonNode value) {
    return value.isMissingNode() ? "-" : value.asText().replace('\t', ' ');
  }

  private static String bytes(JsonNode count) {
    return count.isMissingNode() ? "-" : HumanReadableUnitFormatter.bytes(count.asLong());
  }

  private static String time(JsonNode time) {
    return time.isMissingNode()
        ? "-"
        : TableValueFormatter.time(time).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
