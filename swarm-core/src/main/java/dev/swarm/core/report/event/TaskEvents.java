package dev.swarm.core.report.event;

import dev.swarm.core.auth.permission.VisibleErrors;
import dev.swarm.core.model.MemoryKill;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.HistoryEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Finds the tasks of one Raft entry that failed, ended or were lost. It groups the tasks that are
 * alike, so that the work beyond counting does not grow with their number.
 */
final class TaskEvents {
  /** An error can quote a container's ID, and so differ for each task. */
  private static final int ERRORS_PER_SERVICE_MAX = 10;

  private static final String OTHER_ERRORS = "other errors";

  private enum Kind {
    TASK_FAILED,
    TASK_EXITED,
    TASK_LOST,
    JOB_SUCCEEDED
  }

  private record Key(Kind kind, long version, int exitCode, String error) {}

  /** The first tasks that are alike, and the number of all. */
  private static final class Group {
    final List<Task> first = new ArrayList<>();
    long count;
  }

  private final Snapshot state;
  private final Map<ServiceId, Map<Key, Group>> groups = new LinkedHashMap<>();

  TaskEvents(Snapshot state) {
    this.state = state;
  }

  void note(Delta.Changed<Task> changed) {
    if (changed.before().isEmpty() || changed.after().isEmpty()) {
      return;
    }
    Task before = changed.before().get();
    Task task = changed.after().get();
    if (before.state().isTerminal()) {
      return;
    }

    if (task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED) {
      add(Kind.TASK_FAILED, task, task.status().err());
    } else if (task.state() == TaskState.COMPLETE && before.isRunnable()) {
      noteCompletion(task);
    } else if (before.isRunnable() && !task.isRunnable() && task.attempt().cause().isTrouble()) {
      add(Kind.TASK_LOST, task, task.attempt().cause().words(state::nodeName));
    }
  }

  /** A scheduled job's runs have events of their own. */
  private void noteCompletion(Task task) {
    if (task.template().jobIteration().isEmpty()) {
      add(Kind.TASK_EXITED, task, "");
    } else if (state.services().find(task.serviceId()).flatMap(JobRuns::of).isEmpty()) {
      add(Kind.JOB_SUCCEEDED, task, "");
    }
  }

  private void add(Kind kind, Task task, String error) {
    if (task.template().service().getName().isEmpty()) {
      return; // a standalone container's network attachment
    }

    Map<Key, Group> ofService =
        groups.computeIfAbsent(task.serviceId(), _ -> new LinkedHashMap<>());
    // Each run of a job has another version.
    long version = task.template().jobIteration().isPresent() ? 0 : task.template().specVersion();
    Key key = new Key(kind, version, task.status().run().exitCode(), error);
    if (ofService.size() >= ERRORS_PER_SERVICE_MAX && !ofService.containsKey(key)) {
      key = new Key(kind, 0, 0, OTHER_ERRORS);
    }

    Group group = ofService.computeIfAbsent(key, _ -> new Group());
    group.count++;
    if (group.first.size() < EventHistory.ALIKE_MAX) {
      group.first.add(task);
    }
  }

  List<Occurrence> ended() {
    return occurrences(kind -> kind != Kind.TASK_LOST);
  }

  List<Occurrence> lost() {
    return occurrences(kind -> kind == Kind.TASK_LOST);
  }

  private List<Occurrence> occurrences(Predicate<Kind> wanted) {
    List<Occurrence> found = new ArrayList<>();
    for (Map<Key, Group> ofService : groups.values()) {
      ofService.forEach((key, group) -> {
        if (wanted.test(key.kind())) {
          describe(key, group, found);
        }
      });
    }
    return found;
  }

  private void describe(Key key, Group group, List<Occurrence> found) {
    String message = message(key);
    boolean succeeded = key.kind() == Kind.TASK_EXITED || key.kind() == Kind.JOB_SUCCEEDED;
    for (int i = 0; i < group.first.size(); i++) {
      Task task = group.first.get(i);
      HistoryEvent.Builder event =
          Occurrence.event(
                  Occurrence.word(key.kind()), "service", task.template().service(), message)
              .setTaskId(task.id().value())
              .setNode(state.nodeName(task.node()))
              .setOutOfMemory(MemoryKill.in(key.error()).isPresent())
              .setCount(i < group.first.size() - 1 ? 1 : group.count - i);
      if (succeeded || key.exitCode() != 0) {
        event.setExitCode(key.exitCode());
      }
      found.add(new Occurrence(event.build(), key.version() + " " + message, succeeded));
    }
  }

  /** The rest of an error can quote a secret in any form, so no role's event has it. */
  private static String message(Key key) {
    if (key.kind() == Kind.TASK_LOST || key.error().equals(OTHER_ERRORS)) {
      return key.error();
    }

    String code = TaskPhrase.EXIT_CODE.text(key.exitCode());
    String cause =
        VisibleErrors.ofTask(key.error())
            .replace(TaskPhrase.NON_ZERO_EXIT.text(key.exitCode()), code);
    if (cause.isEmpty()) {
      return key.kind() == Kind.TASK_FAILED && key.exitCode() == 0 ? "no error reported" : code;
    }
    return key.exitCode() == 0 || cause.startsWith(code) ? cause : code + ": " + cause;
  }
}
