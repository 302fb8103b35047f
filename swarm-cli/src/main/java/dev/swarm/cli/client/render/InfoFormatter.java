package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.DockerCommandHintRewriter;
import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.model.spec.ImagePrunePolicy.Setting;
import dev.swarm.core.model.spec.RescheduleDelay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Formats the output of {@code swarm info}. */
public final class InfoFormatter {
  private static final int VALUES_AT = 22;
  private static final long DEFAULT_SUBNET_SIZE = 24;

  /**
   * Docker's default heartbeat period. Managers treat this value as "adapt to the swarm's size".
   */
  private static final long ADAPTIVE_HEARTBEAT_NANOS = 5_000_000_000L;

  private final TerminalTextBuilder terminalTextBuilder = new TerminalTextBuilder();

  private InfoFormatter() {}

  public static String render(JsonNode info) {
    InfoFormatter page = new InfoFormatter();
    JsonNode swarm = info.path("Swarm");
    page.node(info, swarm);
    JsonNode cluster = swarm.path("Cluster");
    if (cluster.path("ID").isTextual() && !cluster.path("ID").asText().isEmpty()) {
      page.cluster(swarm, cluster);
    }
    page.warnings(info.path("Warnings"));
    return page.terminalTextBuilder.toString();
  }

  private void node(JsonNode info, JsonNode swarm) {
    terminalTextBuilder.line("Node:");
    String state = swarm.path("LocalNodeState").asText();
    line("State", state + meaning(state));
    line("Name", info.path("Name").asText());
    line("ID", swarm.path("NodeID").asText());
    if (state.equals("active")) {
      line("Role", role(swarm));
    }
    line("Address", swarm.path("NodeAddr").asText());
    List<String> managers = new ArrayList<>();
    swarm.path("RemoteManagers").forEach(manager -> managers.add(manager.path("Addr").asText()));
    line("Manager addresses", String.join(", ", managers));
    line("Error", DockerCommandHintRewriter.of(swarm.path("Error").asText()));
  }

  /** A manager that starts without a quorum has no control API yet, but lists itself. */
  private static String role(JsonNode swarm) {
    if (swarm.path("ControlAvailable").asBoolean()) {
      return "manager";
    }
    boolean listed =
        swarm
            .path("RemoteManagers")
            .findValuesAsText("NodeID")
            .contains(swarm.path("NodeID").asText());
    return listed ? "manager (not ready: run 'swarm health')" : "worker";
  }

  private static String meaning(String state) {
    return switch (state) {
      case "inactive" -> " (not part of a swarm; run 'swarm init' or 'swarm join')";
      case "pending" -> " (joining a swarm; run 'swarm leave' to cancel)";
      case "locked" -> " (run 'swarm unlock' to unlock)";
      default -> "";
    };
  }

  private static String defaultDelay(int featureLevel) {
    return RescheduleDelay.forLocalVolumes(featureLevel)
        .limit()
        .map(limit -> limit.toMinutes() + "m")
        .orElse("never");
  }

  private void cluster(JsonNode swarm, JsonNode cluster) {
    JsonNode spec = cluster.path("Spec");
    terminalTextBuilder.line("Swarm:");
    line("ID", cluster.path("ID").asText());
    line("Created", TableValueFormatter.timestamp(cluster.path("CreatedAt").asText()));
    line(
        "Nodes",
        swarm.path("Nodes").asText()
            + ", "
            + swarm.path("Managers").asText()
            + " of them managers");
    List<String> pools = new ArrayList<>();
    cluster.path("DefaultAddrPool").forEach(pool -> pools.add(pool.asText()));
    line(
        "Address pool",
        pools.isEmpty()
            ? ""
            : String.join(", ", pools)
                + ", subnet size /"
                + cluster.path("SubnetSize").asLong(DEFAULT_SUBNET_SIZE));
    line("Data path port", cluster.path("DataPathPort").asText());
    line("Data path encryption", spec.path("Labels").path(DataPathEncryption.LABEL).asText());
    long history = spec.path("Orchestration").path("TaskHistoryRetentionLimit").asLong();
    line("Task history", history < 0 ? "all" : String.valueOf(history));
    JsonNode raft = spec.path("Raft");
    line(
        "Snapshots",
        "every "
            + raft.path("SnapshotInterval").asText()
            + " log entries; "
            + raft.path("KeepOldSnapshots").asLong()
            + " older snapshots kept");
    long heartbeatPeriod = spec.path("Dispatcher").path("HeartbeatPeriod").asLong();
    line(
        "Heartbeat",
        heartbeatPeriod == ADAPTIVE_HEARTBEAT_NANOS
            ? "depends on the swarm's size"
            : duration(spec.path("Dispatcher").path("HeartbeatPeriod")));
    line(
        "Reschedule after",
        spec.path("Labels")
                .path(RescheduleDelay.LABEL)
                .asText(defaultDelay(cluster.path("FeatureLevel").asInt()))
            + " (tasks with local volumes)");
    for (Setting setting : Setting.values()) {
      JsonNode value = spec.path("Labels").path(setting.label());
      if (value.isTextual()) {
        line(TableValueFormatter.capitalize(setting.flag().replace('-', ' ')), value.asText());
      }
    }
    line("Certificate validity", duration(spec.path("CAConfig").path("NodeCertExpiry")));
    cluster
        .path("Spec")
        .path("CAConfig")
        .path("ExternalCAs")
        .forEach(ca ->
            line("External CA", ca.path("Protocol").asText() + " " + ca.path("URL").asText()));
    boolean rotating = cluster.path("RootRotationInProgress").asBoolean();
    line("Root rotation", rotating ? "in progress" : "none");
    boolean locks = spec.path("EncryptionConfig").path("AutoLockManagers").asBoolean();
    line("Autolock", locks ? "on" : "off");
    long max = cluster.path("FeatureLevelMax").asLong();
    line(
        "Feature level",
        cluster.path("FeatureLevel").asText() + (max == 0 ? "" : ", pinned at " + max));
  }

  private static String duration(JsonNode nanos) {
    return nanos.isNumber()
        ? HumanReadableUnitFormatter.human(Duration.ofNanos(nanos.asLong()))
        : "";
  }

  private void warnings(JsonNode warnings) {
    if (!warnings.isEmpty()) {
      terminalTextBuilder.line("Warnings:");
      for (JsonNode warning : warnings) {
        DockerCommandHintRewriter.of(warning.asText())
            .lines()
            .forEach(text -> terminalTextBuilder.line(" " + text.strip()));
      }
    }
  }

  private void line(String label, String value) {
    if (!value.isEmpty()) {
      terminalTextBuilder.line(" " + label + ":" + " ".repeat(VALUES_AT - label.length()) + value);
    }
  }
}
