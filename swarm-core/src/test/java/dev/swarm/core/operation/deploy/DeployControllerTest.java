package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.*;
import static dev.swarm.core.stage.ServiceSpecFixtures.*;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.GetDeployRequest;
import dev.swarm.v1.Progress;
import dev.swarm.v1.RemoveRevisionsRequest;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.StackRevision;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests how an accepted deploy waits, ends and rolls back. */
class DeployControllerTest {
  private static final ServiceSpec WEB = spec("web", "one");
  private static final ServiceSpec DB = spec("db", "one");
  private static final DeployController.StackKey KEY = new DeployController.StackKey(STACK);
  private final DeployFixture stack = new DeployFixture();

  private static DeployRequest.Builder withWebAfterDb(DeployRequest.Builder request, Goal goal) {
    request.getSpecBuilder().addServices(after(image(WEB, "two"), goal, "db"));
    return request;
  }

  @Test
  void rollbackHappensAlthoughTheLeaderChangesEverySecond() {
    stack.deploy(stack.request(WEB));
    stack.start(stack.guarded(image(WEB, BROKEN), DB));
    stack.runUntil(deploy -> {
      stack.cluster.failOver();
      return !DeployReport.isActive(deploy);
    });
    stack.finish(State.ROLLED_BACK);
    assertEquals(Map.of("web", "one"), stack.images());
  }

  @Test
  void supersededDeployNeitherContinuesNorRollsBack() {
    stack.deploy(stack.request(WEB));
    DeployRequest.Builder older = withWebAfterDb(stack.guarded(image(DB, STUCK)), Goal.RUNNING);
    stack.start(older);
    stack.run(Duration.ofSeconds(5));
    stack.deploy(stack.request(spec("api", "one")));
    stack.run(TIMEOUT.multipliedBy(2));
    assertEquals(Map.of("web", "one", "db", STUCK, "api", "one"), stack.images());
    assertEquals(State.SUPERSEDED, stack.status(older.getId()).getDeployment().getState());
  }

  @Test
  void stackRollbackSupersedesTheRunningDeployAndSurvivesAnElection() {
    stack.deploy(stack.request(WEB));
    DeployRequest.Builder older = stack.guarded(image(WEB, STUCK), DB);
    stack.start(older);
    stack.run(Duration.ofSeconds(5));

    String id = rollBack(1, Duration.ZERO).getDeployId();

    assertEquals(Progress.State.WAITING, stack.status(id).getProgress().getState());
    stack.cluster.failOver();
    stack.finish(State.SUCCEEDED);
    stack.run(TIMEOUT.multipliedBy(2));
    assertEquals(Map.of("web", "one"), stack.images());
    assertEquals(State.SUPERSEDED, stack.status(older.getId()).getDeployment().getState());
    assertEquals(StackRevision.Status.SUCCEEDED, newestRevision().getStatus());
  }

  @Test
  void stackRollbackSaysWhatItWaitsForAndFailsAfterItsTimeout() {
    stack.start(stack.request(image(WEB, STUCK)));
    stack.deploy(stack.request(WEB));

    String id = rollBack(1, TIMEOUT).getDeployId();
    stack.run(Duration.ofSeconds(10));

    assertEquals(
        "service web: task web.1 on node n1: starting",
        stack.status(id).getProgress().getMessage());
    stack.finish(State.FAILED);
    assertEquals(StackRevision.Status.FAILED, newestRevision().getStatus());
  }

  private RollBackStackResponse rollBack(long revision, Duration timeout) {
    return stack.cluster.accept(
        StackTakeovers.rollBack(
            RollBackStackRequest.newBuilder()
                .setStack(STACK)
                .setNumber(revision)
                .setTimeout(Durations.toWire(timeout))
                .build()));
  }

  private StackRevision newestRevision() {
    return stack.snapshot().stackRevisions().getOrDefault(STACK, List.of()).getLast();
  }

  @Test
  void serviceIsSubmittedOnlyWhenItsDependencyHasReachedTheGoal() {
    stack.start(withWebAfterDb(stack.request(image(job("db", 1, 1), STUCK)), Goal.COMPLETED));
    stack.run(Duration.ofSeconds(10));
    assertEquals(Set.of("db"), stack.images().keySet());
    assertFalse(stack.status("").getSubmitted());
    assertEquals(
        "service db: task db on node n1: starting", stack.status("").getProgress().getMessage());
    stack.cluster.report(stack.cluster.only(stack.cluster.tasks()).id(), TaskState.COMPLETE);
    stack.cluster.settle();
    assertTrue(stack.status("").getSubmitted());
    stack.finish(State.SUCCEEDED);
    assertEquals("two", stack.images().get("web"));
  }

  @Test
  void dependencyThatTimesOutEndsTheDeployWithoutItsDependents() {
    stack.start(
        withWebAfterDb(stack.request(image(DB, STUCK)), Goal.RUNNING)
            .setTimeout(Durations.toWire(TIMEOUT)));
    stack.run(TIMEOUT.minusSeconds(1));
    assertEquals(State.RUNNING, stack.stored().getState());
    stack.run(Duration.ofSeconds(1));
    assertEquals(
        "timed out after 30s waiting for service db: task db.1 on node n1: starting\n"
            + "Not deployed, because a dependency failed: web",
        stack.status("").getProgress().getMessage());
    stack.finish(State.FAILED);
    assertEquals(Set.of("db"), stack.images().keySet());
  }

  @Test
  void failedFirstDeployKeepsItsServicesAndSaysWhy() {
    stack.start(stack.request(image(WEB, BROKEN)).setRollbackOnFailure(true));
    stack.finish(State.FAILED);
    assertEquals(Map.of("web", BROKEN), stack.images());
    assertTrue(stack.stored().getWarnings(0).startsWith("Stack shop is new"));
  }

  @Test
  void rollbackRestoresASecretAndAPrunedService() {
    DeployRequest.Builder good = stack.request(secret(WEB, "key"), DB);
    addSecret(good, "key", "old");
    stack.deploy(good);
    ServiceSpec before = stack.service("web").spec();
    DeployRequest.Builder bad = stack.guarded(secret(image(WEB, BROKEN), "key")).setPrune(true);
    addSecret(bad, "key", "new");
    stack.start(bad);
    stack.finish(State.ROLLED_BACK);
    assertEquals(before, stack.service("web").spec());
    assertEquals(Set.of("web", "db"), stack.images().keySet());
    assertEquals(DeployStep.Action.UNCHANGED, stack.plan(good).getObjects(0).getAction());
  }

  @Test
  void stepThatTheClusterNoLongerAcceptsRollsTheDeployBack() {
    stack.deploy(stack.request(DB));
    DeployRequest.Builder request = stack.guarded(image(DB, "two"));
    request.getSpecBuilder().addServices(after(meshPort(WEB, 80), Goal.RUNNING, "db"));
    stack.start(request);
    stack.cluster.service(meshPort(spec("outside", "one"), 80));
    stack.finish(State.ROLLED_BACK);
    assertEquals(Map.of("db", "one"), stack.images());
  }

  @Test
  void updateByAnotherClientPreventsTheRollback() {
    stack.deploy(stack.request(WEB));
    stack.start(stack.guarded(image(WEB, "two"), image(DB, STUCK)));
    stack.update("web", image(stack.service("web").spec(), "three"));
    stack.finish(State.FAILED);
    assertEquals("three", stack.images().get("web"));
    assertTrue(stack.stored().getWarnings(0).contains("another client changed service web"));
  }

  @Test
  void pendingStepDoesNotOverwriteTheUpdateOfAnotherClient() {
    stack.deploy(stack.request(WEB));
    stack.start(withWebAfterDb(stack.guarded(DB), Goal.CONVERGED));

    stack.update("web", image(stack.service("web").spec(), "three"));

    stack.finish(State.FAILED);
    assertEquals(Map.of("web", "three", "db", "one"), stack.images());
    assertTrue(stack.status("").getProgress().getMessage().contains("another client changed it"));
  }

  @Test
  void serviceThatAnotherClientRemovedIsNotRestored() {
    stack.deploy(stack.request(WEB, DB));
    stack.start(stack.guarded(image(WEB, STUCK)));

    stack.cluster.apply(new Change.RemoveService(stack.service("db").id()));

    stack.finish(State.FAILED);
    assertEquals(Map.of("web", STUCK), stack.images());
  }

  @Test
  void serviceThatAnotherClientCreatedAgainPreventsTheRollback() {
    stack.deploy(stack.request(WEB));
    stack.start(stack.guarded(image(WEB, STUCK)));
    Service old = stack.service("web");

    stack.cluster.apply(new Change.RemoveService(old.id()));
    stack.cluster.service(image(old.spec(), "three"));

    stack.finish(State.FAILED);
    assertEquals(Map.of("web", "three"), stack.images());
  }

  @Test
  void scalingByAnotherClientDoesNotPreventTheRollback() {
    stack.deploy(stack.request(WEB));
    stack.start(stack.guarded(image(WEB, STUCK)));

    stack.update("web", replicas(stack.service("web").spec(), 2));

    stack.finish(State.ROLLED_BACK);
  }

  @Test
  void deployThatAClientRunsIsSupersededByANewerRevision() {
    stack.deploy(stack.request(WEB));
    stack.start(stack.guarded(image(WEB, STUCK)));
    Deployment inClient = stack.stored().toBuilder().clearStartVersion().build();
    stack.deploy(stack.request(DB));

    Instant late = stack.cluster.now().plus(TIMEOUT);
    var cluster =
        new StagedCluster(
            STACK, stack.snapshot(), StoredDeploys.trial(stack.snapshot(), late), Permissions.ALL);
    DeployStatus end = DeployRun.advance(inClient, cluster, _ -> Optional.empty(), late).status();

    assertEquals(State.SUPERSEDED, end.getDeployment().getState());
    assertEquals(List.of(), cluster.changes());
  }

  @Test
  void earlierDeploysKeepTheirOutcomes() {
    DeployRequest.Builder good = stack.request(WEB);
    stack.deploy(good);
    DeployRequest.Builder bad = stack.guarded(image(WEB, STUCK));
    stack.start(bad);
    stack.finish(State.ROLLED_BACK);
    Progress failure = stack.status("").getProgress();

    stack.start(stack.request(DB));

    assertEquals(Progress.State.DONE, stack.status(good.getId()).getProgress().getState());
    assertEquals(State.SUCCEEDED, stack.start(good).getStatus().getDeployment().getState());
    assertEquals(State.ROLLED_BACK, stack.status(bad.getId()).getDeployment().getState());
    assertEquals(failure, stack.status(bad.getId()).getProgress());
  }

  @Test
  void outcomeThatIsNoLongerStoredIsNotGuessed() {
    stack.deploy(stack.request(WEB));
    var request = GetDeployRequest.newBuilder().setStack(STACK).setId("forgotten").build();

    RejectedException error =
        assertThrows(
            RejectedException.class,
            () -> DeployControl.status(stack.snapshot(), request, stack.cluster.now()));

    assertEquals(Rejection.Kind.NOT_FOUND, error.rejection().kind());
  }

  @Test
  void stepThatSharesARaftEntryWithOtherChangesGetsThatEntrysVersion() {
    stack.start(withWebAfterDb(stack.request(DB), Goal.RUNNING));
    stack.cluster.service(spec("outside", "one"));
    stack.cluster.settle();
    Task db = stack.cluster.only(stack.cluster.tasks(stack.service("db").id()));
    stack.cluster.service(spec("late", "one"));
    stack.cluster.report(db.id(), TaskState.RUNNING);
    stack.cluster.settle();
    assertEquals(stack.service("web").meta().version(), stack.service("web").specVersion());
  }

  @Test
  void stackThatIsRemovedJustBeforeItsRollbackStaysRemoved() {
    stack.deploy(stack.request(WEB));
    stack.start(stack.guarded(WEB, image(DB, BROKEN)));
    stack.runUntil(deploy -> deploy.getState() == State.ROLLING_BACK);
    removeServices();
    stack.finish(State.FAILED);
    assertEquals(Map.of(), stack.images());
  }

  @Test
  void removalOfTheServicesEndsTheDeployWhichIsThenForgotten() {
    stack.deploy(stack.request(WEB));
    stack.start(withWebAfterDb(stack.guarded(image(DB, STUCK)), Goal.RUNNING));
    removeServices();
    stack.finish(State.FAILED);
    assertEquals(Map.of(), stack.images());
    stack.cluster.advanceTime(DeployController.RETENTION);
    assertEquals(Optional.empty(), StoredDeploys.find(stack.snapshot(), STACK));
  }

  @Test
  void stackRmForgetsTheRunningDeployAndItsParts() {
    stack.start(withWebAfterDb(stack.guarded(DB), Goal.RUNNING));
    stack.cluster.accept(
        StackTakeovers.forget(RemoveRevisionsRequest.newBuilder().setStack(STACK).build()));
    assertEquals(0, stack.parts());
    stack.run(TIMEOUT);
    assertEquals(Set.of("db"), stack.images().keySet());
    assertEquals(Optional.empty(), StoredDeploys.find(stack.snapshot(), STACK));
  }

  private void removeServices() {
    stack
        .images()
        .keySet()
        .forEach(name -> stack.cluster.apply(new Change.RemoveService(stack.service(name).id())));
  }

  @Test
  void waitingDeployWritesNothingAndFinishedDeployNeedsNoWork() {
    stack.start(stack.request(image(WEB, STUCK)));
    stack.run(Duration.ofSeconds(5));
    assertEquals(Plan.NOTHING, stack.cluster.reconcileKey(KEY));
    stack.deploy(stack.request(WEB));
    assertEquals(Plan.NOTHING, stack.cluster.reconcileKey(KEY));
    Task task = stack.cluster.only(stack.cluster.liveTasks(stack.service("web").id()));
    Snapshot.Step step =
        stack
            .snapshot()
            .apply(
                stack.snapshot().index() + 1,
                stack.cluster.now(),
                List.of(
                    new Change.PutService(stack.service("web")), new Change.RemoveTask(task.id())));
    new DeployController().wake(step.snapshot(), step.delta(), key -> fail(key + " was woken"));
    stack.cluster.advanceTime(DeployController.RETENTION);
    removeServices();
    stack.cluster.settle();
    assertEquals(Optional.empty(), StoredDeploys.find(stack.snapshot(), STACK));
  }

  @Test
  void changeOfANodeWakesOnlyTheDeploysWithATaskOnIt() {
    stack.start(stack.request(image(WEB, STUCK)));
    stack.run(Duration.ofSeconds(1));
    NodeId used = stack.cluster.tasks().getFirst().node();
    NodeId unused = stack.cluster.node("unused");

    assertEquals(List.of(), wokenByRemovalOf(unused));
    assertEquals(Set.of(KEY), Set.copyOf(wokenByRemovalOf(used)));
  }

  private List<DeployController.StackKey> wokenByRemovalOf(NodeId node) {
    Snapshot before = stack.snapshot();
    Snapshot.Step step =
        before.apply(before.index() + 1, before.at(), List.of(new Change.RemoveNode(node)));
    List<DeployController.StackKey> woken = new ArrayList<>();
    new DeployController().wake(step.snapshot(), step.delta(), woken::add);
    return woken;
  }
}
