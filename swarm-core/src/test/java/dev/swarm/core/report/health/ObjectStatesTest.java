package dev.swarm.core.report.health;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.restart;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.ResponseFilter;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.operation.image.ImageCopies;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.v1.GetStatesRequest.Kind;
import dev.swarm.v1.ObjectState;
import dev.swarm.v1.ObjectState.State;
import dev.swarm.v1.RemedyAction;
import dev.swarm.v1.StateReport;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ObjectStatesTest {
  private static final ServiceSpec WEB = inShop(image(replicated("shop_web", 2), "web:1"));
  private static final ServiceSpec DB = inShop(constraint(replicated("shop_db", 1), "node.id==b"));

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId a = cluster.node("a");

  private static ServiceSpec inShop(ServiceSpec spec) {
    return label(spec, StackLabel.KEY, "shop");
  }

  private StateReport report() {
    return ObjectStates.of(cluster.snapshot(), cluster.now());
  }

  private static ObjectState find(List<ObjectState> objects, String id) {
    return objects.stream().filter(one -> one.getId().equals(id)).findFirst().orElseThrow();
  }

  private ObjectState of(ServiceId service) {
    return find(report().getServicesList(), service.value());
  }

  private ObjectState of(NodeId node) {
    return find(report().getNodesList(), node.value());
  }

  private ObjectState shop() {
    return find(report().getStacksList(), "shop");
  }

  private List<String> problems(ObjectState object) {
    StateReport report = report();
    return object.getProblemsList().stream()
        .map(at -> report.getProblems(at).getProblem().getKind())
        .toList();
  }

  private List<RemedyAction.Kind> actions(ObjectState object) {
    return report().getProblems(object.getProblems(0)).getActionsList().stream()
        .map(RemedyAction::getKind)
        .toList();
  }

  private void end(Task task, TaskState state) {
    cluster.report(task.id(), state);
    cluster.settle();
  }

  @Test
  void newAndScaledServicesAreStartingUntilTheyRun() {
    ServiceId web = cluster.service(WEB);
    assertEquals(State.STARTING, of(web).getState());
    cluster.settle();
    assertEquals(State.STARTING, of(web).getState());
    assertEquals(State.UPDATING, shop().getState());
    cluster.run();
    assertEquals(State.RUNNING, of(web).getState());
    assertEquals(State.RUNNING, shop().getState());

    cluster.update(web, replicas(WEB, 3));
    cluster.settle();
    assertEquals(State.STARTING, of(web).getState());
    cluster.advanceTime(Duration.ofMinutes(1));
    assertEquals(State.DEGRADED, of(web).getState());
    assertEquals(List.of(RemedyAction.Kind.RESTART_SERVICE), actions(of(web)));
  }

  @Test
  void crashLoopingProjectIsDegradedBetweenItsCrashes() {
    ServiceId web = cluster.running(replicas(WEB, 1));
    for (int crash = 1; crash <= 6; crash++) {
      end(cluster.liveTasks(web).getLast(), TaskState.FAILED);
      assertEquals(State.DOWN, shop().getState());
      while (of(web).getRunningTasks() == 0) {
        cluster.advanceTime(Duration.ofSeconds(1));
        cluster.run();
      }
      cluster.advanceTime(Duration.ofSeconds(20));
      assertEquals(crash < 3 ? State.RUNNING : State.DEGRADED, shop().getState());
    }
    assertEquals(State.DEGRADED, of(web).getState());
    assertEquals(List.of("ServiceCrashLooping"), problems(shop()));
  }

  @Test
  void failedScheduledRunDegradesItsProjectAndOffersAnotherRun() {
    ServiceId web = cluster.running(WEB);
    ServiceSpec spec = restart(job("shop_report", 1, 1), RestartCondition.NONE, Duration.ZERO);
    cluster.submit(inShop(label(spec, Schedule.LABEL, "0 * * * *")));
    cluster.run();
    ServiceId job = cluster.snapshot().serviceNamed("shop_report").orElseThrow().id();
    assertEquals(State.SCHEDULED, of(job).getState());

    while (cluster.liveTasks(job).isEmpty()) {
      cluster.advanceTime(Duration.ofMinutes(1));
      cluster.run();
    }
    end(cluster.liveTasks(job).getLast(), TaskState.FAILED);
    assertEquals(State.FAILED, of(job).getState());
    assertEquals(State.DEGRADED, shop().getState());
    assertEquals(List.of(RemedyAction.Kind.RUN_JOB), actions(shop()));

    cluster.update(web, replicas(WEB, 0));
    cluster.run();
    assertEquals(State.DEGRADED, shop().getState());
  }

  @Test
  void failedJobWithoutAScheduleDegradesItsProjectUntilItRunsAgain() {
    cluster.running(WEB);
    ServiceId good = cluster.job(inShop(job("shop_good", 1, 1)));
    ServiceId bad =
        cluster.job(inShop(restart(job("shop_bad", 1, 1), RestartCondition.NONE, Duration.ZERO)));
    cluster.run();
    end(cluster.liveTasks(good).getLast(), TaskState.COMPLETE);
    assertEquals(State.COMPLETED, of(good).getState());
    assertEquals(State.RUNNING, of(bad).getState());
    end(cluster.liveTasks(bad).getLast(), TaskState.FAILED);
    assertEquals(State.FAILED, of(bad).getState());
    assertEquals(1, report().getProblemsCount());
    assertEquals(List.of(0), of(bad).getProblemsList());
    assertEquals(State.DEGRADED, shop().getState());
    assertEquals(List.of(), actions(shop()));

    cluster.runAgain(bad, cluster.service(bad).spec());
    cluster.run();
    assertEquals(State.RUNNING, of(bad).getState());
    assertEquals(List.of(), report().getProblemsList());
    assertEquals(State.RUNNING, shop().getState());
  }

  @Test
  void failedJobOfComposeRunIsNoProblemOfItsProject() {
    cluster.running(WEB);
    ServiceSpec spec = restart(job("shop_web-run-1", 1, 1), RestartCondition.NONE, Duration.ZERO);
    ServiceId run = cluster.job(label(inShop(spec), ProjectLabels.PROJECT, "true"));
    cluster.run();
    end(cluster.liveTasks(run).getLast(), TaskState.FAILED);

    assertEquals(State.FAILED, of(run).getState());
    assertEquals(List.of(), report().getProblemsList());
    assertEquals(State.RUNNING, shop().getState());
  }

  @Test
  void outageOutranksAnUpdate() {
    ServiceId web = cluster.running(WEB);
    NodeId b = cluster.node("b");
    ServiceId db = cluster.running(DB);
    cluster.update(web, image(WEB, "web:2"));
    cluster.settle();
    assertEquals(State.UPDATING, of(web).getState());
    assertEquals(State.UPDATING, shop().getState());

    cluster.state(b, Node.State.DOWN);
    assertEquals(State.DOWN, of(db).getState());
    assertEquals(State.DEGRADED, shop().getState());
    assertTrue(shop().getReasonsList().contains("shop_db runs 0 of 1 tasks"));
  }

  @Test
  void pausedUpdateIsDegradedAndNamesTheImageThatRuns() {
    ServiceSpec spec =
        ServiceSpecFixtures.update(
            WEB, policy -> policy.setOrder(UpdateConfig.UpdateOrder.START_FIRST));
    ServiceId web = cluster.running(spec);
    assertEquals(List.of(), of(web).getRunningImagesList());
    cluster.update(web, image(spec, "web:missing"));
    cluster.settle();
    cluster.liveTasks(web).stream()
        .filter(task -> task.state() != TaskState.RUNNING)
        .forEach(task -> end(task, TaskState.REJECTED));

    assertEquals(2, of(web).getRunningTasks());
    assertEquals(State.DEGRADED, of(web).getState());
    assertEquals(List.of("web:1"), of(web).getRunningImagesList());
    assertEquals(
        List.of("web:1"),
        ListedStates.of(report(), Kind.SERVICES).getServices(0).getRunningImagesList());
    assertEquals(List.of(RemedyAction.Kind.ROLL_BACK_SERVICE), actions(of(web)));
  }

  @Test
  void projectThatWaitsForAnEngineNamesItsNodeAndOffersNoRestart() {
    cluster.running(ServiceSpecFixtures.volume(replicas(WEB, 1), "data"));
    cluster.runtimes(a, Node.ENGINE_AWAY);
    cluster.settle();
    cluster.advanceTime(Duration.ofMinutes(2));

    assertEquals(List.of("EngineDown", "ServiceBelowReplicas"), problems(shop()));
    var below = report().getProblems(shop().getProblems(1));
    assertEquals("start the container engine on node a", below.getProblem().getRemedy());
    assertEquals(List.of(), below.getActionsList());
  }

  @Test
  void failedRunHidesTheValuesThatItsErrorQuotes() {
    ServiceSpec.Builder spec =
        restart(job("report", 1, 1), RestartCondition.NONE, Duration.ZERO).toBuilder();
    spec.getTaskBuilder().getContainerBuilder().addEnv("DB_PW=hunter2");
    cluster.submit(label(spec.build(), Schedule.LABEL, "0 * * * *"));
    cluster.run();
    ServiceId job = cluster.snapshot().serviceNamed("report").orElseThrow().id();
    while (cluster.liveTasks(job).isEmpty()) {
      cluster.advanceTime(Duration.ofMinutes(1));
      cluster.run();
    }

    TaskStatus failed = TaskStatus.of(TaskState.FAILED, cluster.now(), "").withErr("bad hunter2");
    cluster.apply(Change.AdvanceTask.report(cluster.liveTasks(job).getLast().id(), failed));
    cluster.settle();

    String shown = report().toString();
    assertTrue(shown.contains("bad ${DB_PW}"), shown);
    assertFalse(shown.contains("hunter2"), shown);
  }

  @Test
  void downNodeHasItsProblemsAndItsTasksAreUnreachable() {
    NodeId b = cluster.node("b");
    ServiceId db = cluster.running(DB);
    TaskId task = cluster.liveTasks(db).getFirst().id();
    assertEquals(State.READY, of(b).getState());
    assertEquals(List.of(), of(b).getUnreachableTasksList());

    cluster.state(b, Node.State.DOWN);
    cluster.settle();
    assertEquals(State.DOWN, of(b).getState());
    assertEquals(List.of(task.value()), of(b).getUnreachableTasksList());
    assertEquals(List.of("NodeDown", "TasksWaiting"), problems(of(b)));
    assertEquals(State.DOWN, shop().getState());
    assertEquals(State.READY, of(a).getState());
  }

  @Test
  void viewerSeesTheStatesButNotATasksError() {
    ServiceId web = cluster.running(restart(WEB, RestartCondition.NONE, Duration.ZERO));
    TaskStatus failed = TaskStatus.of(TaskState.FAILED, cluster.now(), "").withErr("pw=hunter2");
    cluster.apply(Change.AdvanceTask.report(cluster.liveTasks(web).getFirst().id(), failed));
    cluster.settle();
    assertTrue(report().toString().contains("hunter2"));

    var viewer = new Principal("v", Role.VIEWER, List.of(), List.of());
    var seen =
        (StateReport) new ResponseFilter(viewer, cluster.snapshot()).apply(Role.VIEWER, report());
    assertEquals(report().getServicesList(), seen.getServicesList());
    assertFalse(seen.toString().contains("hunter2"));
  }

  @Test
  void listGetsOnlyTheStatesOfItsKind() {
    NodeId b = cluster.node("b");
    ServiceId db = cluster.running(DB);
    cluster.state(b, Node.State.DOWN);
    cluster.settle();
    ObjectState.Builder down = ObjectState.newBuilder().setState(State.DOWN);
    ObjectState.Builder ready = ObjectState.newBuilder().setState(State.READY).setId(a.value());
    StateReport empty = StateReport.newBuilder().setIncomplete(true).build();

    assertEquals(
        empty.toBuilder().addServices(down.setId(db.value())).build(),
        ListedStates.of(report(), Kind.SERVICES));
    assertEquals(
        empty.toBuilder().addStacks(down.setId("shop")).build(),
        ListedStates.of(report(), Kind.STACKS));
    assertEquals(
        empty.toBuilder().addNodes(ready).addNodes(down.setId(b.value())).build(),
        ListedStates.of(report(), Kind.NODES));
    assertEquals(report(), ListedStates.of(report(), Kind.ALL));
  }

  @Test
  void globalServiceIsDownIfItsOnlyNodeIs() {
    ServiceId agent = cluster.running(global("agent"));
    cluster.state(a, Node.State.DOWN);
    assertEquals(State.DOWN, of(agent).getState());
  }

  @Test
  void nodeWithoutProblemsShowsItsAvailability() {
    cluster.running(WEB);
    cluster.node("b");
    cluster.availability(a, Availability.PAUSE);
    assertEquals(State.PAUSED, of(a).getState());
    cluster.availability(a, Availability.DRAIN);
    assertEquals(State.DRAINING, of(a).getState());
    cluster.run();
    assertEquals(State.DRAINED, of(a).getState());
  }

  @Test
  void reportNeedsNoAnswerFromTheManagersButUsesTheirLastOnes() {
    cluster.heap(a, NodeRole.MANAGER, 1L << 30);
    cluster.advanceTime(Duration.ofMinutes(5));
    assertTrue(report().getIncomplete());
    assertEquals(List.of(), report().getProblemsList());

    var silent = new ManagerHealth(a.value(), "a", "a:2377", false, Optional.empty(), "timeout");
    var probes =
        new HealthProbes(
            cluster.now(),
            List.of(silent),
            Optional.empty(),
            List.of(),
            ImageCopies.NONE,
            List.of(),
            RaftObservations.NONE,
            Map.of());
    StateReport probed =
        ObjectStates.of(cluster.snapshot(), cluster.now(), probes, Optional.empty());
    assertFalse(probed.getIncomplete());
    assertEquals(State.DEGRADED, probed.getNodes(0).getState());
    assertEquals("ManagerDown", probed.getProblems(0).getProblem().getKind());
  }
}
