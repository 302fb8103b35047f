package dev.swarm.worker.agent.task;

import dev.swarm.worker.engine.Dependencies;
import docker.swarmkit.v1.Assignment;
import docker.swarmkit.v1.AssignmentChange;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.Task;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The immutable set of tasks, secrets and configs assigned to this node. {@link #apply} returns an
 * updated set.
 *
 * @param reference the manager's version of this set; empty if only a complete message can be
 *     applied, as at the start of a session
 */
public record AssignmentSet(
    String reference,
    SortedMap<String, Task> tasks,
    SortedMap<String, Secret> secrets,
    SortedMap<String, Config> configs)
    implements Dependencies {
  public static final AssignmentSet EMPTY =
      new AssignmentSet("", new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

  public AssignmentSet {
    tasks = Collections.unmodifiableSortedMap(tasks);
    secrets = Collections.unmodifiableSortedMap(secrets);
    configs = Collections.unmodifiableSortedMap(configs);
  }

  /** Returns a set of the tasks restored from disk, for use until a manager sends assignments. */
  public static AssignmentSet remembered(Collection<Task> tasks) {
    TreeMap<String, Task> byId = new TreeMap<>();
    tasks.forEach(task -> byId.put(task.getId(), task));
    return new AssignmentSet("", byId, new TreeMap<>(), new TreeMap<>());
  }

  /**
   * Returns a copy without a version, so that a new manager session must first send the complete
   * set.
   */
  public AssignmentSet newSession() {
    return new AssignmentSet("", tasks, secrets, configs);
  }

  /**
   * Applies a manager's full or incremental assignment update. Returns {@link Outcome.Gap} if its
   * type is unknown, or if it builds on another version of this set.
   */
  public Outcome apply(AssignmentsMessage message) {
    return switch (message.getType()) {
      case COMPLETE -> change(message, EMPTY, tasks.keySet());
      case INCREMENTAL ->
          reference.isEmpty() || !message.getAppliesTo().equals(reference)
              ? new Outcome.Gap(reference, message.getAppliesTo())
              : change(message, this, List.of());
      case UNRECOGNIZED -> new Outcome.Gap(reference, "unknown type " + message.getTypeValue());
    };
  }

  /** Applies all changes in one step, so the order of tasks, secrets and configs is irrelevant. */
  private Outcome change(
      AssignmentsMessage message, AssignmentSet base, Collection<String> suspects) {
    TreeMap<String, Task> nextTasks = new TreeMap<>(base.tasks);
    TreeMap<String, Secret> nextSecrets = new TreeMap<>(base.secrets);
    TreeMap<String, Config> nextConfigs = new TreeMap<>(base.configs);
    TreeSet<String> touched = new TreeSet<>(suspects);
    for (AssignmentChange change : message.getChangesList()) {
      boolean remove = change.getAction() == AssignmentChange.AssignmentAction.REMOVE;
      if (!remove && change.getAction() != AssignmentChange.AssignmentAction.UPDATE) {
        continue;
      }
      Assignment item = change.getAssignment();
      switch (item.getItemCase()) {
        case TASK -> {
          put(nextTasks, item.getTask().getId(), item.getTask(), remove);
          touched.add(item.getTask().getId());
        }
        case SECRET -> put(nextSecrets, item.getSecret().getId(), item.getSecret(), remove);
        case CONFIG -> put(nextConfigs, item.getConfig().getId(), item.getConfig(), remove);
        case VOLUME, ITEM_NOT_SET -> {
          // Cluster volumes travel inside their tasks. Unknown kinds are skipped.
        }
      }
    }
    AssignmentSet next =
        new AssignmentSet(message.getResultsIn(), nextTasks, nextSecrets, nextConfigs);
    return new Outcome.Applied(next, TaskChanges.between(this, next, touched));
  }

  private static <T> void put(TreeMap<String, T> map, String id, T value, boolean remove) {
    if (remove) {
      map.remove(id);
    } else {
      map.put(id, value);
    }
  }

  @Override
  public Optional<Secret> secret(String id, String taskId) {
    Secret own = secrets.get(id + "." + taskId);
    return Optional.ofNullable(own == null ? secrets.get(id) : own);
  }

  @Override
  public Optional<Config> config(String id) {
    return Optional.ofNullable(configs.get(id));
  }
}
