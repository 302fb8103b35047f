package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Classifies a task's mounts and computes its reschedule delay, independently of the production
 * code.
 */
final class Mounts {
  /** The feature level from which only a consent separates a task from its data. */
  static final int SAFE_LEVEL = 12;

  static final String DELAY_LABEL = "dev.swarm.reschedule-after";
  static final Duration NEVER = Duration.ofDays(10_000);

  private Mounts() {}

  /** The storage that a task writes. */
  enum Kind {
    NONE,
    SHARED,
    LOCAL;

    static Kind of(TaskSpec spec) {
      return written(spec)
          .map(mount -> isLocalVolume(mount) ? LOCAL : SHARED)
          .max(Comparator.naturalOrder())
          .orElse(NONE);
    }

    boolean isLocal() {
      return this == LOCAL;
    }

    boolean writes() {
      return this != NONE;
    }
  }

  static boolean isLocalVolume(Mount mount) {
    return mount.getType() == Mount.Type.VOLUME
        && !mount.getVolumeOptions().getDriverConfig().containsOptions("type");
  }

  static Stream<Mount> written(TaskSpec spec) {
    return spec.getContainer().getMountsList().stream()
        .filter(mount -> !mount.getReadonly() && !mount.getSource().endsWith(".sock"));
  }

  static Stream<Mount> localVolumes(TaskSpec spec) {
    return spec.getContainer().getMountsList().stream().filter(Mounts::isLocalVolume);
  }

  static Stream<Mount> clusterVolumes(TaskSpec spec) {
    return spec.getContainer().getMountsList().stream()
        .filter(mount -> mount.getType() == Mount.Type.CLUSTER);
  }

  static Stream<String> localVolumes(Task task, NodeId node) {
    return localVolumes(task.template().spec()).map(mount -> source(mount, task, node));
  }

  /** Whether a task of any slot may mount the local volume. */
  static boolean mayMount(TaskSpec spec, String volume) {
    return localVolumes(spec)
        .anyMatch(mount -> volume.matches(mount.getSource().replace("{{.Task.Slot}}", ".+")));
  }

  /** Returns the source of a mount, as an engine resolves it. */
  static String source(Mount mount, docker.swarmkit.v1.Task task) {
    return source(mount, task.getSlot(), task.getNodeId());
  }

  static String source(Mount mount, Task task, NodeId node) {
    // A job counts its slots from 0.
    int first = task.template().jobIteration().isPresent() ? 1 : 0;
    return source(
        mount, task.slot() instanceof Slot.Replica(int number) ? number - first : 0, node.value());
  }

  private static String source(Mount mount, long slot, String node) {
    return mount.getSource().replace("{{.Task.Slot}}", slot == 0 ? node : Long.toString(slot));
  }

  /** Returns the least time for which the task waits for a Down node. */
  static Duration rescheduleDelay(Snapshot state, ServiceSpec service, Task task) {
    return delay(service.getAnnotations())
        .orElseGet(() ->
            switch (Kind.of(task.template().spec())) {
              case NONE -> Duration.ZERO;
              case SHARED -> Duration.ofSeconds(30);
              case LOCAL -> swarmDelay(state);
            });
  }

  /** Returns the delay for a local volume of a service that sets none. */
  static Duration swarmDelay(Snapshot state) {
    return state
        .cluster()
        .flatMap(cluster -> delay(cluster.object().getSpec().getAnnotations()))
        .orElse(state.featureLevel() >= SAFE_LEVEL ? NEVER : Duration.ofMinutes(5));
  }

  static Optional<Duration> delay(Annotations object) {
    return Optional.ofNullable(object.getLabelsMap().get(DELAY_LABEL))
        .map(label -> label.equals("never") ? NEVER : ScriptLine.seconds(label));
  }

  /** Whether the operator has drained the node and given up its local data. */
  static boolean isLeft(Snapshot state, Node node) {
    return node.isDrained()
        && (state.featureLevel() >= SAFE_LEVEL
            ? node.drain().filter(drain -> drain.paced() && !drain.keepVolumes()).isPresent()
            : node.drain().filter(Drain::keepVolumes).isEmpty());
  }
}
