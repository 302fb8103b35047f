package dev.swarm.core.model;

import dev.swarm.v1.BackupData;

/**
 * The backup plan, or one backup, operation, install or held path. The plan has credentials and
 * keys.
 */
public record BackupObject(Meta meta, BackupData data) {
  public static final String PLAN_ID = "plan";

  public String id() {
    return switch (data.getKindCase()) {
      case BACKUP -> "backup/" + data.getBackup().getId();
      case OPERATION -> operationId(data.getOperation().getId());
      case INSTALL ->
          installId(data.getInstall().getName(), new NodeId(data.getInstall().getNodeId()));
      case HELD_PATH ->
          heldPathId(data.getHeldPath().getPath(), new NodeId(data.getHeldPath().getNodeId()));
      case PLAN, KIND_NOT_SET -> PLAN_ID;
    };
  }

  public static String operationId(String operation) {
    return "operation/" + operation;
  }

  public static String installId(String volume, NodeId node) {
    return "install/" + NodeVolume.id(volume, node);
  }

  public static String heldPathId(String path, NodeId node) {
    return "path/" + node.value() + path;
  }

  public BackupObject withMeta(Meta changed) {
    return new BackupObject(changed, data);
  }

  @Override
  public String toString() {
    return "backup object " + id();
  }
}
