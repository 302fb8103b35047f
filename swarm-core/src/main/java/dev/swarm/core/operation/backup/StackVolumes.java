package dev.swarm.core.operation.backup;

import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeUsers;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Relates the volume names in backups to the stacks that are deployed now. */
final class StackVolumes {
  /** A project's anonymous volume: its stack, service and path, a random part, and its replica. */
  private static final Pattern ANONYMOUS = Pattern.compile("(.+_anon-.+-)[a-z]{6}(-\\d+|)");

  private StackVolumes() {}

  /** Returns the stacks that write a volume or, if no service does, those that read it. */
  static List<String> stacksOf(Snapshot state, String name) {
    List<VolumeUsers.User> users = Volumes.users(state, name);
    boolean written = users.stream().anyMatch(VolumeUsers.User::writes);
    return Stream.concat(
            users.stream().filter(user -> user.writes() == written).map(VolumeUsers.User::service),
            Volumes.named(state, name).stream()
                .flatMap(copy -> Volumes.services(state, copy).stream()))
        .map(StackVolumes::stackOf)
        .filter(stack -> !stack.isEmpty())
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns a test for the names of a stack's volumes and saved host paths. */
  static Predicate<String> belongsTo(Snapshot state, String stack) {
    List<String> paths =
        PathCoverage.all(state).stream()
            .filter(copy -> copy.isSaved() && copy.stacks().contains(stack))
            .map(PathCopy::path)
            .toList();
    return name ->
        switch (TaskData.named(name)) {
          case TaskData.HostPath(String path) -> paths.contains(path);
          case TaskData.Volume(String volume) -> stacksOf(state, volume).contains(stack);
        };
  }

  private static String stackOf(Service service) {
    return StackLabel.of(service.spec().getAnnotations());
  }

  static boolean isDeployed(Snapshot state, String stack) {
    return state.services().stream().map(StackVolumes::stackOf).anyMatch(stack::equals);
  }

  /**
   * Whether no node has the volume, and only replicas without a task would mount it, as after a
   * service was scaled down. That includes a volume that no service mounts.
   */
  static boolean isScaledAway(Snapshot state, String name) {
    return TaskData.named(name) instanceof TaskData.Volume
        && Volumes.named(state, name).isEmpty()
        && Volumes.users(state, name).stream()
            .allMatch(user ->
                user.only()
                    .filter(slot -> state.tasksIn(user.service().id(), slot).isEmpty())
                    .isPresent());
  }

  static boolean isAnonymous(String name) {
    return ANONYMOUS.matcher(name).matches();
  }

  /** Returns a key that stays the same when a project renews an anonymous volume. */
  static String lineage(String name) {
    Matcher parts = ANONYMOUS.matcher(name);
    return parts.matches() ? parts.group(1) + "*" + parts.group(2) : name;
  }

  /** Returns the name that tasks mount now, which differs for a renewed anonymous volume. */
  static String presentName(Snapshot state, String name) {
    Matcher parts = ANONYMOUS.matcher(name);
    if (!parts.matches() || !Volumes.users(state, name).isEmpty()) {
      return name;
    }
    return state.services().stream()
        .flatMap(service -> service.spec().getTask().getContainer().getMountsList().stream())
        .filter(ProjectLabels::isAnonymous)
        .map(mount -> mount.getSource().replace("-{{.Task.Slot}}", parts.group(2)))
        .filter(mounted -> lineage(mounted).equals(lineage(name)))
        .sorted()
        .findFirst()
        .orElse(name);
  }
}
