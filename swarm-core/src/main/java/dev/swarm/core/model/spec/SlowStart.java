package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.TaskSpec;
import java.time.Duration;

/**
 * Protects a project's task until it has passed its health check once. The task may be migrating
 * its data, and Docker Compose would let it finish.
 */
public final class SlowStart {
  /** A service's label, so that adding it replaces no task. See {@link ProjectLabels}. */
  public static final String LABEL = "swarm.compose.keep-starting";

  /** The label's value that protects every task. */
  public static final String ALWAYS = "always";

  /** The label's value that protects a task only if it writes data. */
  public static final String WITH_DATA = "with-data";

  /** How long a wait without a timeout lasts after a task's health check has run out of retries. */
  public static final Duration DEFAULT_WAIT = Duration.ofMinutes(5);

  private SlowStart() {}

  /** Whether a task that has never been healthy keeps running while its health check fails. */
  public static boolean isAllowed(Annotations service, TaskSpec task) {
    String value = service.getLabelsOrDefault(LABEL, "");
    return service.containsLabels(ProjectLabels.KEEP_UNHEALTHY)
        || value.equals(ALWAYS)
        || (value.equals(WITH_DATA) && writesData(task));
  }

  /** Whether no automatic rollback may stop a task while it starts. */
  public static boolean blocksRollback(Annotations service, TaskSpec task) {
    return ProjectLabels.isProject(service) && writesData(task);
  }

  private static boolean writesData(TaskSpec task) {
    return Storage.of(task) != Storage.NONE;
  }
}
