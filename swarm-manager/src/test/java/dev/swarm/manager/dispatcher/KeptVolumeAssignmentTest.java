package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.KeptVolumes;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.KeptVolumeSet;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A running task is sent again when its node must treat its anonymous volumes differently. */
class KeptVolumeAssignmentTest {
  private static final String VOLUME = "a".repeat(64);

  private final AssignmentFixture cluster = new AssignmentFixture();
  private final SentAssignmentsTracker tracker =
      new SentAssignmentsTracker(
          AssignmentFixture.NODE, (task, why) -> {}, (snapshot, task) -> Optional.of(Map.of()));

  @BeforeEach
  void runOneOfTwoReplicas() {
    cluster.service("db", "postgres");
    cluster.assigned("first", "db", 1);
    cluster.report("first", TaskState.RUNNING);
    cluster.snapshot = apply(scaled(2)).snapshot();
    assertFalse(only(tracker.complete(cluster.snapshot)).getKeepsAnonymousVolumes());
  }

  @Test
  void taskIsWatchedOnlyWhileItIsTheSingleReplica() {
    assertTrue(commit(scaled(1)).orElseThrow().getKeepsAnonymousVolumes());
    assertEquals(Optional.empty(), commit(scaled(0)));
    assertFalse(commit(scaled(2)).orElseThrow().getKeepsAnonymousVolumes());
  }

  @Test
  void writerGetsTheMountOfItsRecordedVolume() {
    KeptVolumeSet.Builder kept = KeptVolumeSet.newBuilder().setServiceId("db").setReplica(1);
    kept.addVolumesBuilder().setName(VOLUME).setTarget("/data").setTaskId("first");

    Task sent =
        commit(new Change.Put<>(StoredKinds.KEPT_VOLUMES, new KeptVolumes(Meta.NONE, kept.build())))
            .orElseThrow();

    assertEquals(VOLUME, sent.getSpec().getContainer().getMounts(0).getSource());
    assertEquals(VOLUME, sent.getVolumeClaims(0).getName());
  }

  private Change scaled(int replicas) {
    Service old = cluster.snapshot.serviceNamed("db").orElseThrow();
    ServiceSpec.Builder spec = old.spec().toBuilder();
    spec.getReplicatedBuilder().setReplicas(replicas);
    return new Change.PutService(
        old.withSpec(spec.build(), old.endpoint(), old.specVersion(), Optional.empty()));
  }

  private Snapshot.Step apply(Change change) {
    return cluster.snapshot.apply(cluster.snapshot.index() + 1, Instant.EPOCH, List.of(change));
  }

  /** Returns the task that the agent receives because of the change. */
  private Optional<Task> commit(Change change) {
    Snapshot.Step step = apply(change);
    cluster.snapshot = step.snapshot();
    List<TaskId> changed =
        new AgentChangeBuffer.Changes(false, List.of(step.delta()), step.snapshot())
            .tasks()
            .getOrDefault(AssignmentFixture.NODE, List.of());
    return tracker.incremental(step.snapshot(), changed).map(KeptVolumeAssignmentTest::only);
  }

  private static Task only(AssignmentsMessage message) {
    assertEquals(1, message.getChangesCount());
    return message.getChanges(0).getAssignment().getTask();
  }
}
