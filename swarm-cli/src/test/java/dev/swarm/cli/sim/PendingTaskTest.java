package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.sim.PendingTask.Reason;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests that neither a task's status nor the managers' records can justify a wait. */
@ExtendWith(QuietLog.class)
class PendingTaskTest {
  @Test
  void everyReasonIsFalseForANodeThatNeverHadTheTask() {
    Script script =
        Script.of(
            """
            cluster --seed=1
            swarm service create --name=db --constraint=node.hostname==host-0 \
            --mount=target=/data,source=data db:0 serve
            """);
    Simulation simulation = new Simulation(script.setup());
    simulation.simulate(script);
    Snapshot real = simulation.invariants().newest();
    assertTrue(pending(simulation, real, "host-0", Reason.VOLUME).falseReason().isEmpty());
    for (NodeVolume.State state : NodeVolume.State.values()) {
      NodeVolume invented =
          NodeVolume.of("data", simulation.hosts().getLast().nodeId()).withState(state);
      Snapshot wrong =
          real.apply(
                  real.index() + 1,
                  real.at(),
                  List.of(new Change.Put<>(StoredKinds.VOLUMES, invented)))
              .snapshot();
      for (Reason reason : Reason.values()) {
        assertEquals(
            Optional.of(reason),
            pending(simulation, wrong, "host-1", reason).falseReason(),
            state::toString);
      }
    }
  }

  private static PendingTask pending(
      Simulation simulation, Snapshot now, String host, Reason reason) {
    Task old = now.tasks().stream().findFirst().orElseThrow();
    TaskStatus status =
        new TaskStatus(
            TaskState.PENDING, now.at(), "", host + " " + reason.phrase, TaskStatus.Run.NONE);
    return new PendingTask(
        simulation,
        now,
        new Task(
            new TaskId("next"),
            old.meta(),
            old.template(),
            old.slot(),
            NodeId.NONE,
            TaskState.RUNNING,
            status));
  }
}
