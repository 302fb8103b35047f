package dev.swarm.core.placement.job;

import static dev.swarm.core.stage.ServiceSpecFixtures.globalJob;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.Readmission;
import dev.swarm.core.control.node.ReadmissionGate;
import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.control.node.Returned;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.operation.backup.SkippedJobs;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.report.health.ServiceHealth;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RestoredJobsTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId node = cluster.node("n1");
  private ServiceId id = ServiceId.NONE;

  RestoredJobsTest() {
    cluster.historyLimit(5);
  }

  private void create(ServiceSpec spec) {
    var request = CreateServiceRequest.newBuilder().setSpec(spec).build();
    id = new ServiceId(cluster.accept(ServiceControl.create(request)).getService().getId());
  }

  private void runTasks(TaskState state) {
    cluster.run();
    cluster.liveTasks(id).forEach(task -> cluster.report(task.id(), state));
    cluster.run();
  }

  private void restore(Returned... reports) {
    cluster.restore(cluster.snapshot(), new NodeId("m"));
    cluster.state(node, Node.State.READY);
    cluster.accept(Restoration.finish(List.of(reports)));
    cluster.run();
  }

  private Progress.State progress() {
    var request = ServiceProgressRequest.newBuilder().setServiceId(id.value()).build();
    return ServiceConvergence.of(cluster.snapshot(), request, cluster.now())
        .orElseThrow()
        .getProgress()
        .getState();
  }

  private void assertFailedWithoutTasks() {
    assertEquals(List.of(), cluster.liveTasks(id));
    assertEquals(Progress.State.FAILED, progress());
    assertTrue(
        ServiceHealth.of(cluster.snapshot(), cluster.now()).getFirst().failedRun().isPresent());
  }

  @Test
  void jobWhoseTaskIsGoneRunsAgainOnlyAfterAnUpdate() {
    create(job("job", 3, 1));
    runTasks(TaskState.RUNNING);
    restore(new Returned(node, List.of()));
    assertFailedWithoutTasks();

    UpdateServiceRequest.Builder update =
        UpdateServiceRequest.newBuilder().setServiceId(id.value()).setSpec(job("job", 3, 1));
    update.getServiceVersionBuilder().setIndex(cluster.service(id).meta().version());
    cluster.accept(ServiceControl.update(update.build()));
    cluster.run();
    assertEquals(1, cluster.liveTasks(id).size());
    assertEquals(Progress.State.WAITING, progress());
  }

  @Test
  void jobWithoutTasksInTheBackupGetsNone() {
    create(job("job", 1, 1));
    restore();
    assertFailedWithoutTasks();
  }

  @Test
  void unstartedTaskIsNotSentToANodeThatHasNotReported() {
    create(job("job", 1, 1));
    cluster.settle();
    assertEquals(TaskState.ASSIGNED, cluster.only(cluster.tasks()).state());
    restore();
    assertEquals(List.of(), cluster.tasks().stream().filter(Task::isRunnable).toList());
    assertEquals(Progress.State.FAILED, progress());
  }

  @Test
  void taskThatStillRunsCompletesTheJob() {
    create(job("job", 1, 1));
    runTasks(TaskState.RUNNING);
    restore();
    assertEquals(Progress.State.WAITING, progress());
    runTasks(TaskState.COMPLETE);
    assertEquals(Progress.State.DONE, progress());
  }

  @Test
  void finishedGlobalJobRunsOnlyOnNewNodesUntilItsNextUpdate() {
    NodeId down = cluster.node("down");
    cluster.state(down, Node.State.DOWN);
    create(globalJob("job"));
    runTasks(TaskState.COMPLETE);
    cluster.restore(cluster.snapshot(), new NodeId("m"));
    NodeId late = new NodeId("late");
    cluster.accept(ReadmissionGate.recordRequest(late, "late", "10.0.0.9"));
    cluster.accept((draft, context) -> Readmission.grant(draft, late, context.now()));
    List.of(node, down, late).forEach(old -> cluster.state(old, Node.State.READY));
    NodeId fresh = cluster.node("fresh");
    assertLinesMatch(
        List.of("Job job does not run on down, late, .*"),
        SkippedJobs.warnings(cluster.snapshot()));
    cluster.accept(Restoration.finish(List.of()));
    cluster.run();
    assertEquals(Set.of(node, fresh, new NodeId("m")), nodesWithTasks());

    UpdateServiceRequest.Builder update =
        UpdateServiceRequest.newBuilder().setServiceId(id.value()).setSpec(globalJob("job"));
    update.getServiceVersionBuilder().setIndex(cluster.service(id).meta().version());
    update.getSpecBuilder().getTaskBuilder().setForceUpdate(1);
    cluster.state(new NodeId("m"), Node.State.READY);
    runTasks(TaskState.COMPLETE);
    cluster.accept(ServiceControl.update(update.build()));
    cluster.run();
    assertTrue(nodesWithTasks().containsAll(Set.of(down, late)));
  }

  private Set<NodeId> nodesWithTasks() {
    return cluster.tasks().stream().map(Task::node).collect(Collectors.toSet());
  }

  @Test
  void completedJobStaysAsItIs() {
    create(job("job", 1, 1));
    runTasks(TaskState.COMPLETE);
    Service completed = cluster.service(id);
    restore();
    assertEquals(completed, cluster.service(id));
  }
}
