package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.TaskState;
import java.time.Duration;

/**
 * Recognizes the HTTPS proxy's tasks, which drain: they finish their connections while their
 * desired state is SHUTDOWN. Any other stop has the spec's short grace period, as does every stop
 * on a Docker Engine node or an older daemon.
 */
public final class ProxyDrain {
  public static final Duration TIME_MAX = Duration.ofHours(1);

  /** The name ({@code $0}) of the shell script that runs Caddy. */
  public static final String SCRIPT_NAME = "swarm-proxy-drain";

  private ProxyDrain() {}

  public static boolean appliesTo(Annotations service, TaskSpec spec) {
    return service.getName().equals("swarm-proxy")
        && spec.getContainer().getCommandList().contains(SCRIPT_NAME)
        && OnDisconnect.of(service).isEmpty();
  }

  public static boolean appliesTo(Task task) {
    return appliesTo(task.getServiceAnnotations(), task.getSpec());
  }

  /** Whether the managers allow the task to drain now. */
  public static boolean isAllowed(Task task) {
    return task.getDesiredState() == TaskState.SHUTDOWN && appliesTo(task);
  }

  /** Returns the grace period of a draining task. */
  public static Duration grace(TaskSpec spec) {
    Duration ordinary = StopGrace.of(spec);
    return ordinary.compareTo(TIME_MAX) > 0 ? ordinary : TIME_MAX;
  }
}
