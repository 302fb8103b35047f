package dev.swarm.worker.agent.task;

import docker.swarmkit.v1.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Stream;

/** The tasks added, updated and removed between two assignment sets, each sorted by task ID. */
public record TaskChanges(List<Task> started, List<Task> updated, List<String> removed) {
  public TaskChanges {
    started = List.copyOf(started);
    updated = List.copyOf(updated);
    removed = List.copyOf(removed);
  }

  public List<Task> wanted() {
    return Stream.concat(updated.stream(), started.stream()).toList();
  }

  public boolean isEmpty() {
    return started.isEmpty() && updated.isEmpty() && removed.isEmpty();
  }

  static TaskChanges between(AssignmentSet old, AssignmentSet next, SortedSet<String> ids) {
    List<Task> started = new ArrayList<>();
    List<Task> updated = new ArrayList<>();
    List<String> removed = new ArrayList<>();
    for (String id : ids) {
      Task before = old.tasks().get(id);
      Task after = next.tasks().get(id);
      if (after == null) {
        // Report even a task that the old set lacks: the node may still have a record of it.
        removed.add(id);
      } else if (before == null) {
        started.add(after);
      } else if (!before.equals(after)) {
        updated.add(after);
      }
    }
    return new TaskChanges(started, updated, removed);
  }
}
