package dev.swarm.cli.json;

import dev.swarm.v1.AdvanceMaintenanceRequest;
import dev.swarm.v1.CommandReport;
import dev.swarm.v1.MaintenanceOptions;
import dev.swarm.v1.MaintenanceStatus;
import dev.swarm.v1.ReachedHost;
import dev.swarm.v1.ResumeMaintenanceRequest;
import dev.swarm.v1.StartMaintenanceRequest;

/** JSON mappings for rolling host maintenance. */
public final class MaintenanceJsonMappings {
  /** On resume, false differs from absent: it turns a stored option off. */
  private static final ScalarJsonConverter SWITCH =
      new ScalarJsonConverter(
          ScalarJsonConverter.BOOL.reader(), ScalarJsonConverter.BOOL.writer(), _ -> false);

  private static final ProtobufJsonMapping GIVEN_OPTIONS =
      withDurations(
          ProtobufJsonMapping.of(MaintenanceOptions.getDefaultInstance())
              .field("Reboot", "reboot", SWITCH)
              .field("AllowQuorumLoss", "allow_quorum_loss", SWITCH)
              .field("AllowPending", "allow_pending", SWITCH));

  private static final ProtobufJsonMapping STORED_OPTIONS =
      withDurations(
          ProtobufJsonMapping.of(MaintenanceOptions.getDefaultInstance())
              .always("Reboot", "reboot")
              .always("AllowQuorumLoss", "allow_quorum_loss")
              .always("AllowPending", "allow_pending"));

  private static final ProtobufJsonMapping REPORT =
      ProtobufJsonMapping.of(CommandReport.getDefaultInstance())
          .field("NodeID", "node_id")
          .field("Result", "result")
          .field("ExitCode", "exit_code")
          .field("Reboot", "reboot")
          .field("BootID", "boot_id")
          .build();

  private static final ProtobufJsonMapping ENTRY =
      ProtobufJsonMapping.of(MaintenanceStatus.Entry.getDefaultInstance())
          .always("ID", "id")
          .always("Name", "name")
          .always("Phase", "phase")
          .build();

  /** The route replaces the node names in this request with IDs. */
  public static final ProtobufJsonMapping START =
      ProtobufJsonMapping.of(StartMaintenanceRequest.getDefaultInstance())
          .field("All", "all")
          .field("Nodes", "node_ids")
          .field("Options", "options", GIVEN_OPTIONS)
          .build();

  public static final ProtobufJsonMapping ADVANCE =
      ProtobufJsonMapping.of(AdvanceMaintenanceRequest.getDefaultInstance())
          .required("ClientID", "client_id")
          .field("Report", "report", REPORT)
          .field("ReadsBootID", "reads_boot_id")
          .field("BootID", "boot_id")
          .field(
              "ReachedHost",
              "reached_host",
              ProtobufJsonMapping.conventional(ReachedHost.getDefaultInstance()))
          .build();

  public static final ProtobufJsonMapping RESUME =
      ProtobufJsonMapping.of(ResumeMaintenanceRequest.getDefaultInstance())
          .field("Options", "options", GIVEN_OPTIONS)
          .field("SkipNodeID", "skip_node_id")
          .build();

  public static final ProtobufJsonMapping STATUS =
      ProtobufJsonMapping.of(MaintenanceStatus.getDefaultInstance())
          .always("State", "state")
          .field("StartedAt", "started_at")
          .field("Options", "options", STORED_OPTIONS)
          .always("Nodes", "nodes", ENTRY)
          .field("Current", "current", ENTRY)
          .always("Message", "message")
          .field("ClientID", "client_id")
          .field("WantsBootID", "wants_boot_id")
          .field("Warnings", "warnings")
          .build();

  private MaintenanceJsonMappings() {}

  private static ProtobufJsonMapping withDurations(ProtobufJsonMapping.Builder options) {
    return options
        .field("DrainDeadline", "drain_deadline", ScalarJsonConverter.DURATION_OR_ABSENT)
        .field("Timeout", "timeout", ScalarJsonConverter.DURATION_OR_ABSENT)
        .field("Monitor", "monitor", ScalarJsonConverter.DURATION_OR_ABSENT)
        .build();
  }
}
