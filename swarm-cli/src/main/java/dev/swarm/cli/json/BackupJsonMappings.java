package dev.swarm.cli.json;

import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupStatus;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.EnableBackupsResponse;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.v1.VolumeBackup;

/** JSON mappings for the backups in a repository. */
public final class BackupJsonMappings {
  public static final ProtobufJsonMapping OPERATION =
      ProtobufJsonMapping.of(BackupOperation.getDefaultInstance())
          .always("ID", "id")
          .always("Kind", "kind")
          .always("Phase", "phase")
          .field("StartedAt", "started_at")
          .field("EndedAt", "ended_at")
          .field("Message", "message")
          .field("Notes", "notes")
          .field("Incomplete", "incomplete")
          .build();

  private static final ProtobufJsonMapping VOLUME =
      ProtobufJsonMapping.of(VolumeBackup.getDefaultInstance())
          .always("Name", "name")
          .field("NodeID", "node_id")
          .field("NodeName", "node_name")
          .always("Mode", "mode")
          .field(
              "Snapshot",
              "snapshot",
              ProtobufJsonMapping.conventional(ResticSnapshot.getDefaultInstance()))
          .field("TakenAt", "taken_at")
          .field("Paused", "paused")
          .field("Error", "error")
          .field("LacksEarlierData", "lacks_earlier_data")
          .field("Rejected", "rejected")
          .field("Stacks", "stacks")
          .field("EarlierRepository", "earlier_repository")
          .build();

  public static final ProtobufJsonMapping ENABLE =
      ProtobufJsonMapping.conventional(EnableBackupsRequest.getDefaultInstance());
  public static final ProtobufJsonMapping ENABLED =
      ProtobufJsonMapping.conventional(EnableBackupsResponse.getDefaultInstance(), OPERATION);
  public static final ProtobufJsonMapping RUN =
      ProtobufJsonMapping.conventional(RunBackupRequest.getDefaultInstance());
  public static final ProtobufJsonMapping RESTORE_VOLUME =
      ProtobufJsonMapping.of(RestoreVolumeRequest.getDefaultInstance())
          .field("At", "at", ScalarJsonConverter.REQUESTED_TIME)
          .field("Node", "node")
          .field("NewName", "new_name")
          .field("FromNode", "from_node")
          .field("Names", "names")
          .field("Stack", "stack")
          .build();
  public static final ProtobufJsonMapping STATUS =
      ProtobufJsonMapping.conventional(
          BackupStatus.getDefaultInstance(), OPERATION, VOLUME, RESTORE_VOLUME);
  public static final ProtobufJsonMapping CONTINUE_RESTORE =
      ProtobufJsonMapping.conventional(ContinueRestoreRequest.getDefaultInstance());

  private BackupJsonMappings() {}
}
