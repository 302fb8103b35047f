package dev.swarm.cli.json;

import dev.swarm.v1.AdvanceMaintenanceRequest;
import dev.swarm.v1.CommandReport;
import dev.swarm.v1.MaintenanceOptions;
import dev.swarm.v1.MaintenanceStatus;
import dev.swarm.v1.ResumeMaintenanceRequest;
import dev.swarm.v1.StartMaintenanceRequest;

/** JSON mappings for rolling host maintenance. */
public final class MaintenanceJsonMappings {
  /** On resume, false differs from absent: it turns a stored option off. */
  private static final ScalarJsonConverter SWITCH =
      new ScalarJsonConverter(
          ScalarJsonConverter.BOOL.reader(), ScalarJsonConverter.BOOL.writer(), _ -> false);

  private static final ProtobufJsonMapping OPTIONS =
      ProtobufJsonMapping.of(MaintenanceOptions.getDefaultInstance())
          .always("Reboot", "reboot", SWITCH)
          .always("AllowQuorumLoss", "allow_quorum_loss", SWITCH)
          .always("AllowPending", "allow_pending", SWITCH)
          .field("DrainDeadline", "drain_deadline", ScalarJsonConverter.DURATION_OR_ABSENT)
          .field("Timeout", "timeout", ScalarJsonConverter.DURATION_OR_ABSENT)
          .field("Monitor", "monitor", ScalarJsonConverter.DURATION_OR_ABSENT)
          .build();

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
          .field("Options", "options", OPTIONS)
          .build();

  public static final ProtobufJsonMapping ADVANCE =
      ProtobufJsonMapping.of(AdvanceMaintenanceRequest.getDefaultInstance())
          .required("ClientID", "client_id")
          .field("Report", "report", REPORT)
          .field("ReadsBootID", "reads_boot_id")
          .field("BootID", "boot_id")
          .build();

  public static final ProtobufJsonMapping RESUME =
      ProtobufJsonMapping.of(ResumeMaintenanceRequest.getDefaultInstance())
          .field("Options", "options", OPTIONS)
          .field("SkipNodeID", "skip_node_id")
          .build();

  public static final ProtobufJsonMapping STATUS =
      ProtobufJsonMapping.of(MaintenanceStatus.getDefaultInstance())
          .always("State", "state")
          .field("StartedAt", "started_at")
          .field("Options", "options", OPTIONS)
          .always("Nodes", "nodes", ENTRY)
          .field("Current", "current", ENTRY)
          .always("Message", "message")
          .field("ClientID", "client_id")
          .field("WantsBootID", "wants_boot_id")
          .field("Warnings", "warnings")
          .build();

  private MaintenanceJsonMappings() {}
}
