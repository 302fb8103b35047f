package dev.swarm.core.model.wire;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.SecurityOption;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Expresses the container options that need no opt-in with SwarmKit's own fields, for Docker Engine
 * nodes and unsupported daemons, which may ignore the labels.
 */
public final class ContainerOptionFallback {
  private static final String SHM = "/dev/shm";

  /** Without a mode, runc 1.3.3 lets only root write to the mount. */
  private static final int SHM_MODE = 01777;

  private ContainerOptionFallback() {}

  /** Returns the task to send to {@code node}. */
  public static Task forNode(Task task, @Nullable Node node) {
    if (node == null || node.runsSupportedDaemon() || !task.getSpec().hasContainer()) {
      return task;
    }
    Map<String, String> labels = task.getServiceAnnotations().getLabelsMap();
    if (!labels.containsKey(ContainerOption.SHM_SIZE.label())
        && !labels.containsKey(ContainerOption.SECURITY_OPT.label())) {
      return task;
    }
    long shmBytes = ContainerOption.shmBytesIn(labels);
    boolean noNewPrivileges =
        ContainerOption.SECURITY_OPT.in(labels).stream()
            .map(SecurityOption::parse)
            .anyMatch(SecurityOption.NO_NEW_PRIVILEGES::equals);
    if (shmBytes == 0 && !noNewPrivileges) {
      return task;
    }
    Task.Builder adapted = task.toBuilder();
    ContainerSpec.Builder container = adapted.getSpecBuilder().getContainerBuilder();
    if (shmBytes > 0 && container.getMountsList().stream().noneMatch(m -> isShm(m.getTarget()))) {
      container
          .addMountsBuilder()
          .setType(Mount.Type.TMPFS)
          .setTarget(SHM)
          .getTmpfsOptionsBuilder()
          .setSizeBytes(shmBytes)
          .setMode(SHM_MODE);
    }
    if (noNewPrivileges) {
      container.getPrivilegesBuilder().setNoNewPrivileges(true);
    }
    return adapted.build();
  }

  private static boolean isShm(String target) {
    return target.equals(SHM) || target.equals(SHM + "/");
  }
}
