package dev.swarm.manager.loop;

import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Turns agents' task status reports into state changes. An internal error fails only the report
 * that caused it.
 */
final class StatusReportProcessor {
  private final StatusReportQueue statusReportQueue;
  private final Faults faults;
  private final BiConsumer<Snapshot, Delta> effects;

  StatusReportProcessor(
      StatusReportQueue statusReportQueue, Faults faults, BiConsumer<Snapshot, Delta> effects) {
    this.statusReportQueue = statusReportQueue;
    this.faults = faults;
    this.effects = effects;
  }

  /**
   * Adds up to {@code bytesMax} of the oldest task status reports to the iteration's Raft entry.
   */
  void decide(ControlLoopIteration controlLoopIteration, int bytesMax) {
    List<StatusReportQueue.Report> taken = statusReportQueue.take(bytesMax);
    try {
      add(taken, controlLoopIteration);
    } catch (RuntimeException | Error failure) {
      faults.contain("cannot apply the task status updates that nodes sent", failure);
      taken.forEach(report -> addAlone(report, controlLoopIteration));
    }
  }

  private void addAlone(
      StatusReportQueue.Report report, ControlLoopIteration controlLoopIteration) {
    try {
      add(List.of(report), controlLoopIteration);
    } catch (RuntimeException | Error failure) {
      StatusReportQueue.fail(report, new Decision.FaultException(failure));
      faults.contain("the status report of task " + report.task() + " was dropped", failure);
    }
  }

  private void add(
      List<StatusReportQueue.Report> taken, ControlLoopIteration controlLoopIteration) {
    List<Change> changes = new ArrayList<>();
    for (StatusReportQueue.Report report : taken) {
      Task task = controlLoopIteration.draft().snapshot().tasks().get(report.task());
      // After a restore, a node can run a task that has no addresses or reservations here yet.
      if (task != null
          && task.node().equals(report.node())
          && (task.isDispatched() || report.status().state().isTerminal())
          && NodeDecisions.changesStatus(task, report.status())) {
        changes.add(Change.AdvanceTask.report(report.task(), report.status()));
      }
    }
    if (!changes.isEmpty()) {
      controlLoopIteration
          .draft()
          .add(changes, controlLoopIteration.draft().encode(changes), effects);
    }
    controlLoopIteration.answer(taken);
  }
}
