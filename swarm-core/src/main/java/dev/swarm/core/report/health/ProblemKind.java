package dev.swarm.core.report.health;

import dev.swarm.v1.Problem;
import dev.swarm.v1.Problem.Severity;
import java.time.Duration;
import java.util.stream.Stream;

/** The kinds of problem. Their IDs are part of the API. */
public enum ProblemKind {
  NO_QUORUM("NoQuorum", "swarm", Severity.CRITICAL, 30),
  ORCHESTRATION_PAUSED("OrchestrationPaused", "swarm", Severity.WARNING, 900),
  RAFT_LOG_AHEAD("RaftLogAhead", "swarm", Severity.WARNING, 300),
  ROOT_CA_EXPIRING("RootCaExpiring", "swarm", Severity.CRITICAL, 3600),
  RESCHEDULING_HELD("ReschedulingHeld", "swarm", Severity.WARNING, 300),
  BACKUP_OLD("BackupOld", "swarm", Severity.WARNING, 300),
  SET_ASIDE("SetAside", "swarm", Severity.WARNING, 0),
  TWO_MANAGERS("TwoManagers", "swarm", Severity.INFO, 0),
  NODES_NOT_RECONNECTED("NodesNotReconnected", "swarm", Severity.INFO, 0),
  IMAGE_PRUNING_OFF("ImagePruningOff", "swarm", Severity.INFO, 0),
  MANAGER_DOWN("ManagerDown", "node", Severity.WARNING, 300),
  MANAGER_FAILING("ManagerFailing", "node", Severity.WARNING, 300),
  COMMITS_SLOW("CommitsSlow", "node", Severity.WARNING, 600),
  MANAGER_DISK_FULL("ManagerDiskFull", "node", Severity.CRITICAL, 60),
  NODE_DOWN("NodeDown", "node", Severity.WARNING, 300),
  NODE_CLONED("NodeCloned", "node", Severity.WARNING, 300),
  SWARM_SPLIT("SwarmSplit", "swarm", Severity.CRITICAL, 60),
  ENGINE_DOWN("EngineDown", "node", Severity.WARNING, 300),
  ENGINE_DISK_LOW("EngineDiskLow", "node", Severity.WARNING, 300),
  LEGACY_NETWORK("LegacyNetwork", "node", Severity.WARNING, 300),
  NODE_NETWORK_FAILED("NodeNetworkFailed", "node", Severity.CRITICAL, 60),
  NODE_ADDRESS_GONE("NodeAddressGone", "node", Severity.WARNING, 300),
  CERTIFICATE_NOT_RENEWED("CertificateNotRenewed", "node", Severity.WARNING, 3600),
  CERTIFICATE_INVALID("CertificateInvalid", "node", Severity.CRITICAL, 60),
  CLOCK_SKEW("ClockSkew", "node", Severity.WARNING, 300),
  SERVICE_CRASH_LOOPING("ServiceCrashLooping", "service", Severity.WARNING, 120),
  TASK_OUT_OF_MEMORY("TaskOutOfMemory", "service", Severity.WARNING, 0),
  SERVICE_BELOW_REPLICAS("ServiceBelowReplicas", "service", Severity.WARNING, 300),
  TASKS_PENDING("TasksPending", "service", Severity.WARNING, 300),
  TASKS_WAITING("TasksWaiting", "service", Severity.WARNING, 300),
  TASK_STUCK("TaskStuck", "service", Severity.WARNING, 300),
  TASK_PAUSED("TaskPaused", "service", Severity.WARNING, 120),
  MOUNT_STUCK("MountStuck", "service", Severity.WARNING, 120),
  UPDATE_PAUSED("UpdatePaused", "service", Severity.WARNING, 60),
  RUN_FAILED("RunFailed", "service", Severity.WARNING, 0),
  RUN_MISSED("RunMissed", "service", Severity.WARNING, 0),
  IMAGE_MISSING("ImageMissing", "service", Severity.WARNING, 300),
  VOLUMES_UNUSABLE("VolumesUnusable", "service", Severity.WARNING, 300),
  VOLUME_READER_MISPLACED("VolumeReaderMisplaced", "service", Severity.WARNING, 300),
  VOLUME_DATA_MISSING("VolumeDataMissing", "volume", Severity.CRITICAL, 0),
  VOLUME_CONFLICT("VolumeConflict", "volume", Severity.CRITICAL, 60),
  FILE_SYSTEM_MISSING("FileSystemMissing", "volume", Severity.CRITICAL, 60),
  VOLUME_MOVE_FAILED("VolumeMoveFailed", "volume", Severity.WARNING, 300),
  NETWORK_FULL("NetworkFull", "network", Severity.WARNING, 300),
  SUBNET_OVERLAP("SubnetOverlap", "network", Severity.WARNING, 300),
  USER_EXPIRING("UserExpiring", "user", Severity.WARNING, 300),
  ALERT_DELIVERY_FAILED("AlertDeliveryFailed", "receiver", Severity.WARNING, 300),
  IMAGE_STORAGE_FULL("ImageStorageFull", "node", Severity.WARNING, 300),
  JOIN_TOKEN_EXPIRING("JoinTokenExpiring", "join-token", Severity.WARNING, 300),
  SERVER_CERTIFICATE_EXPIRING("ServerCertificateExpiring", "node", Severity.WARNING, 300),
  BACKUP_FAILED("BackupFailed", "swarm", Severity.WARNING, 0),
  BACKUP_DAMAGED("BackupDamaged", "swarm", Severity.CRITICAL, 0),
  BACKUP_INCOMPLETE("BackupIncomplete", "swarm", Severity.WARNING, 300),
  VOLUME_BACKUP_FAILED("VolumeBackupFailed", "volume", Severity.WARNING, 0),
  DOMAIN_FAILED("DomainFailed", "domain", Severity.WARNING, 300),
  DOMAIN_CERTIFICATE_EXPIRING("DomainCertificateExpiring", "domain", Severity.WARNING, 300),
  ROUTE_EXPOSED("RouteExposed", "service", Severity.WARNING, 60),
  PROXY_OUTDATED("ProxyOutdated", "service", Severity.WARNING, 60),
  RECONCILER_BLOCKED("ReconcilerBlocked", "node", Severity.WARNING, 300),
  ROLE_LISTENER_FAILING("RoleListenerFailing", "node", Severity.WARNING, 60),
  RECONCILER_FAILING("ReconcilerFailing", "node", Severity.WARNING, 300),
  TASK_IGNORES_STOP("TaskIgnoresStop", "node", Severity.CRITICAL, 0),
  NO_BACKUP("NoBackup", "swarm", Severity.INFO, 0),
  NO_ALERT_RECEIVER("NoAlertReceiver", "swarm", Severity.INFO, 0),
  LOGS_UNLIMITED("LogsUnlimited", "swarm", Severity.INFO, 0),
  UPGRADE_UNFINISHED("UpgradeUnfinished", "swarm", Severity.INFO, 0),
  ADDRESS_NOT_LOCAL("AddressNotLocal", "swarm", Severity.INFO, 0),
  DECLARATION_NOT_APPLIED("DeclarationNotApplied", "service", Severity.WARNING, 60),
  SOCKET_UNRESTRICTED("SocketUnrestricted", "service", Severity.WARNING, 300),
  OTHER_WRITER("OtherWriter", "node", Severity.WARNING, 60),
  OVERLAY_PATH_FAILED("OverlayPathFailed", "path", Severity.CRITICAL, 60),
  NODE_ISOLATED("NodeIsolated", "node", Severity.CRITICAL, 60),
  OVERLAY_UNENCRYPTED("OverlayUnencrypted", "swarm", Severity.WARNING, 300),
  HOST_MEMORY_LOW("HostMemoryLow", "node", Severity.WARNING, 300),
  CLUSTER_VOLUME_FAILING("ClusterVolumeFailing", "volume", Severity.WARNING, 120),
  CLUSTER_VOLUME_STRANDED("ClusterVolumeStranded", "volume", Severity.CRITICAL, 60),
  SERVICE_TOO_LARGE("ServiceTooLarge", "service", Severity.WARNING, 60);

  private final String id;
  private final String objectType;
  private final Severity severity;
  private final Duration delay;

  ProblemKind(String id, String objectType, Severity severity, int delaySeconds) {
    this.id = id;
    this.objectType = objectType;
    this.severity = severity;
    delay = Duration.ofSeconds(delaySeconds);
  }

  /** Returns the kind of a problem that this version has found. */
  public static ProblemKind of(Problem problem) {
    return Stream.of(values()).filter(kind -> kind.matches(problem)).findFirst().orElseThrow();
  }

  /** Identifies a problem for as long as it lasts. */
  public static String key(Problem problem) {
    return problem.getKind() + " " + problem.getObject();
  }

  /** Returns the name that users see, such as {@code NodeDown}. */
  public String id() {
    return id;
  }

  public boolean matches(Problem problem) {
    return problem.getKind().equals(id);
  }

  /** Returns the object of a problem of this kind. The swarm's own name is empty. */
  public String object(String name) {
    return name.isEmpty() ? objectType : objectType + "/" + name;
  }

  public Severity severity() {
    return severity;
  }

  /** Returns how long a problem must last before it causes an alert. */
  public Duration delay() {
    return delay;
  }
}
