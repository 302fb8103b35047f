package dev.swarm.worker.driver.docker;

import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.support.CsiHost;
import dev.swarm.worker.engine.support.MountWaits;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Names the mounts that depend on a file server or a plugin when a task's engine call is slow. The
 * engine does not tell which mount it waits for. Thread-safe.
 */
final class RemoteMounts {
  private final Supplier<EngineDescription> engine;
  private final EngineAvailability availability;
  private volatile Optional<MountWaits> waits = Optional.empty();

  /**
   * @param engine returns the last description, which has the shared volumes and file systems
   */
  RemoteMounts(Supplier<EngineDescription> engine, EngineAvailability availability) {
    this.engine = engine;
    this.availability = availability;
  }

  void reportTo(MountWaits receiver) {
    waits = Optional.of(receiver);
  }

  /**
   * Runs engine calls that may wait for the task's mounts.
   *
   * @param expected the time that the calls may take for other reasons
   */
  <T> T during(Task task, Duration expected, Supplier<T> calls) {
    if (waits.isEmpty() || task.getSpec().getContainer().getMountsCount() == 0) {
      return calls.get();
    }
    MountWaits.Call call =
        waits
            .get()
            .begin(
                task.getId(), expected, () -> availability.isAway() ? Optional.empty() : of(task));
    boolean succeeded = false;
    try {
      T result = calls.get();
      succeeded = true;
      return result;
    } catch (ApiException e) {
      // The call's timeout must not replace the mount's name in the task's status.
      if (e.isUnanswered() && call.error().isPresent()) {
        throw EngineException.away(call.error().orElseThrow(), e);
      }
      throw e;
    } finally {
      call.end(succeeded);
    }
  }

  /** Returns a text such as {@code volume media or host path /mnt/nfs}; empty if all are local. */
  Optional<String> of(Task task) {
    NodeDescription node = NodeDescription.newBuilder().setEngine(engine.get()).build();
    Set<String> names = new LinkedHashSet<>();
    task.getClusterVolumesList().forEach(one -> names.add("cluster volume " + one.getName()));
    for (Mount mount : task.getSpec().getContainer().getMountsList()) {
      String source = mount.getSource();
      if (mount.getType() == Mount.Type.VOLUME && isRemoteVolume(mount, node)) {
        names.add(source.isEmpty() ? "the volume at " + mount.getTarget() : "volume " + source);
      } else if (mount.getType() == Mount.Type.BIND
          && !CsiHost.isClusterVolume(task, mount)
          && HostData.isOnSharedMount(node, HostPathMount.normalize(source))) {
        names.add("host path " + source);
      }
    }
    return names.isEmpty() ? Optional.empty() : Optional.of(String.join(" or ", names));
  }

  private static boolean isRemoteVolume(Mount mount, NodeDescription node) {
    Driver driver = mount.getVolumeOptions().getDriverConfig();
    // With a name, because a volume without one counts as no storage, whatever its driver.
    return Storage.of(Storage.describe("any", driver.getName(), driver.getOptionsMap()))
            == Storage.SHARED
        || Storage.isShared(node, mount.getSource())
        || HostData.boundPath(mount)
            .filter(path -> HostData.isOnSharedMount(node, path))
            .isPresent();
  }
}
