package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.PortStatus;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class TaskReplacementReasonTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();
  private final NodeId a = clusterFixture.node("a");

  private ServiceId running(ServiceSpec spec) {
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    return id;
  }

  private Cause causeOf(TaskId id) {
    return clusterFixture.task(id).attempt().cause();
  }

  private void replaced(ServiceId id, TaskId old, Cause cause) {
    assertEquals(cause, causeOf(old));
    List<Task> wanted = clusterFixture.liveTasks(id);
    assertEquals(cause, clusterFixture.only(wanted).attempt().cause());
  }

  private void ends(TaskId id, TaskState state, String err, int exitCode) {
    TaskStatus.Run run = new TaskStatus.Run("c1", 0, exitCode, PortStatus.getDefaultInstance());
    clusterFixture.apply(
        Change.AdvanceTask.report(
            id, new TaskStatus(state, clusterFixture.now(), "ended", err, run)));
    clusterFixture.settle();
  }

  @Test
  void firstTaskRecordsThatItWasCreatedBecauseTheServiceRequiresIt() {
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 1));
    assertEquals(
        Cause.Plain.ASKED_FOR, clusterFixture.only(clusterFixture.liveTasks(id)).attempt().cause());
  }

  @Test
  void downNodeIsRecordedAsCauseWithItsTime() {
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 1));
    TaskId old = clusterFixture.only(clusterFixture.liveTasks(id)).id();
    clusterFixture.node("b");
    clusterFixture.node("c");
    Instant since = clusterFixture.now();
    clusterFixture.state(a, Node.State.DOWN);
    clusterFixture.run();
    replaced(id, old, new Cause.NodeDown(a, since));
  }

  @Test
  void massFailureIsRecordedAsCauseAfterGracePeriod() {
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 1));
    TaskId old = clusterFixture.only(clusterFixture.liveTasks(id)).id();
    NodeId b = clusterFixture.node("b");
    clusterFixture.node("c");
    clusterFixture.state(b, Node.State.DOWN);
    Instant since = clusterFixture.now();
    clusterFixture.state(a, Node.State.DOWN);
    clusterFixture.settle();
    assertEquals(
        old,
        clusterFixture.only(clusterFixture.liveTasks(id)).id(),
        "it is waited whether they come back");
    clusterFixture.advanceTime(MassFailure.GRACE.plusSeconds(1));
    clusterFixture.run();
    replaced(id, old, new Cause.MassFailure(a, since));
  }

  @Test
  void drainedNodeIsRecordedAsCause() {
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 1));
    TaskId old = clusterFixture.only(clusterFixture.liveTasks(id)).id();
    clusterFixture.node("b");
    clusterFixture.availability(a, Availability.DRAIN);
    clusterFixture.settle();
    replaced(id, old, new Cause.Drained(a));
  }

  @Test
  void unmetConstraintIsRecordedAsCause() {
    clusterFixture.label(a, "zone", "x");
    ServiceId id =
        running(
            ServiceSpecFixtures.constraint(
                ServiceSpecFixtures.replicated("web", 1), "node.labels.zone == x"));
    TaskId old = clusterFixture.only(clusterFixture.liveTasks(id)).id();
    clusterFixture.label(a, "zone", "y");
    clusterFixture.settle();
    replaced(id, old, new Cause.ConstraintUnmet(a, "node.labels.zone==x"));
  }

  @Test
  void exitCodeIsRecordedAsCauseOfRestart() {
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 1));
    TaskId old = clusterFixture.only(clusterFixture.liveTasks(id)).id();
    ends(old, TaskState.FAILED, "task: non-zero exit (3)", 3);
    replaced(id, old, new Cause.Exited(3));
  }

  @Test
  void failedHealthCheckIsRecordedAsUnhealthy() {
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 1));
    TaskId old = clusterFixture.only(clusterFixture.liveTasks(id)).id();
    String dockerError = "task: non-zero exit (143): dockerexec: unhealthy container";
    ends(old, TaskState.FAILED, dockerError, 143);
    replaced(id, old, Cause.Plain.UNHEALTHY);
  }

  @Test
  void updateRecordsSpecVersionAsCause() {
    ServiceSpec spec = ServiceSpecFixtures.replicated("web", 1);
    ServiceId id = running(spec);
    TaskId old = clusterFixture.only(clusterFixture.liveTasks(id)).id();
    clusterFixture.update(id, ServiceSpecFixtures.image(spec, "two"));
    clusterFixture.run();
    replaced(id, old, new Cause.SpecChanged(clusterFixture.service(id).specVersion()));
  }

  @Test
  void surplusTasksRecordScaleDownAsCause() {
    ServiceSpec spec = ServiceSpecFixtures.replicated("web", 3);
    ServiceId id = running(spec);
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, 1));
    clusterFixture.settle();
    List<Task> gone = clusterFixture.tasks(id).stream().filter(task -> !task.isRunnable()).toList();
    assertEquals(2, gone.size());
    gone.forEach(task -> assertEquals(new Cause.ScaledDown(1), task.attempt().cause()));
  }

  @Test
  void delayedReplacementKeepsItsCauseAfterStarting() {
    ServiceId id = running(ServiceSpecFixtures.replicated("web", 1));
    ends(
        clusterFixture.only(clusterFixture.liveTasks(id)).id(),
        TaskState.FAILED,
        "task: non-zero exit (3)",
        3);
    clusterFixture.run();
    clusterFixture.advanceTime(Duration.ofSeconds(10));
    clusterFixture.run();
    Task newest = clusterFixture.only(clusterFixture.liveTasks(id));
    assertEquals(TaskState.RUNNING, newest.state());
    assertEquals(new Cause.Exited(3), newest.attempt().cause());
  }
}
