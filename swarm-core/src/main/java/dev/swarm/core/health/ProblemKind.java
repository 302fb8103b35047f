package dev.swarm.core.health;

import dev.swarm.v1.Problem;
import dev.swarm.v1.Problem.Severity;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The kinds of problem. Their names are part of the API. */
public enum ProblemKind {
  NO_QUORUM("swarm", Severity.CRITICAL, 30),
  ORCHESTRATION_PAUSED("swarm", Severity.WARNING, 900),
  RAFT_LOG_AHEAD("swarm", Severity.WARNING, 300),
  ROOT_CA_EXPIRING("swarm", Severity.CRITICAL, 3600),
  RESCHEDULING_HELD("swarm", Severity.WARNING, 300),
  BACKUP_OLD("swarm", Severity.WARNING, 300),
  SET_ASIDE("swarm", Severity.WARNING, 0),
  TWO_MANAGERS("swarm", Severity.INFO, 0),
  NODES_NOT_RECONNECTED("swarm", Severity.INFO, 0),
  IMAGE_PRUNING_OFF("swarm", Severity.INFO, 0),
  MANAGER_DOWN("node", Severity.WARNING, 300),
  MANAGER_FAILING("node", Severity.WARNING, 300),
  COMMITS_SLOW("node", Severity.WARNING, 600),
  MANAGER_DISK_FULL("node", Severity.CRITICAL, 60),
  NODE_DOWN("node", Severity.WARNING, 300),
  NODE_CLONED("node", Severity.WARNING, 300),
  ENGINE_DOWN("node", Severity.WARNING, 300),
  ENGINE_DISK_LOW("node", Severity.WARNING, 300),
  LEGACY_NETWORK("node", Severity.WARNING, 300),
  NODE_NETWORK_FAILED("node", Severity.CRITICAL, 60),
  NODE_ADDRESS_GONE("node", Severity.WARNING, 300),
  CERTIFICATE_NOT_RENEWED("node", Severity.WARNING, 3600),
  CERTIFICATE_INVALID("node", Severity.CRITICAL, 60),
  CLOCK_SKEW("node", Severity.WARNING, 300),
  SERVICE_CRASH_LOOPING("service", Severity.WARNING, 120),
  SERVICE_BELOW_REPLICAS("service", Severity.WARNING, 300),
  TASKS_PENDING("service", Severity.WARNING, 300),
  TASKS_WAITING("service", Severity.WARNING, 300),
  TASK_STUCK("service", Severity.WARNING, 300),
  UPDATE_PAUSED("service", Severity.WARNING, 60),
  RUN_FAILED("service", Severity.WARNING, 0),
  RUN_MISSED("service", Severity.WARNING, 0),
  VOLUME_READER_MISPLACED("service", Severity.WARNING, 300),
  VOLUME_DATA_MISSING("volume", Severity.CRITICAL, 0),
  NETWORK_FULL("network", Severity.WARNING, 300),
  SUBNET_OVERLAP("network", Severity.WARNING, 300),
  USER_EXPIRING("user", Severity.WARNING, 300),
  ALERT_DELIVERY_FAILED("receiver", Severity.WARNING, 300);

  private final String id =
      Stream.of(name().split("_"))
          .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
          .collect(Collectors.joining());
  private final String objectType;
  private final Severity severity;
  private final Duration delay;

  ProblemKind(String objectType, Severity severity, int delaySeconds) {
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
