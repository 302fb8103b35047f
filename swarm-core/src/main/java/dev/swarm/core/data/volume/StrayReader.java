package dev.swarm.core.data.volume;

import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Snapshot;
import java.util.List;

/**
 * A service that mounts a single volume read-only, and runs on another node than the volume's data.
 * This occurs only with copies from before feature level 8, because an upgrade moves no task. The
 * tasks move to the data when they restart.
 */
public record StrayReader(Service service, NodeVolume data) {
  public static List<StrayReader> of(Snapshot snapshot) {
    VolumeRule rule = new VolumeRule(snapshot);
    return Volumes.all(snapshot).stream()
        .filter(copy -> copy.isLatest() && !copy.gathers())
        .flatMap(copy ->
            Volumes.users(snapshot, copy.name()).stream()
                .filter(user ->
                    !user.writes()
                        && user.slots(snapshot)
                            .flatMap(slot -> snapshot.tasksIn(user.service().id(), slot).stream())
                            .filter(task -> task.isRunnable() && task.state() == TaskState.RUNNING)
                            .flatMap(rule::missedByReader)
                            .anyMatch(copy::equals))
                .map(user -> new StrayReader(user.service(), copy)))
        .distinct()
        .toList();
  }
}
