package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.*;
import static dev.swarm.core.stage.ServiceSpecFixtures.*;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests stacks with large or many objects. The fixture rejects a Raft entry above the limit. */
class LargeDeployTest {
  private final DeployFixture stack = new DeployFixture();

  private static ServiceSpec padded(ServiceSpec spec, String letter, int kib) {
    return with(
        spec,
        s -> {
          for (int i = 0; i < kib / 10; i++) {
            s.getTaskBuilder()
                .getContainerBuilder()
                .addEnv("V" + i + "=" + letter.repeat(10 << 10));
          }
        });
  }

  private DeployRequest.Builder huge(String letter) {
    DeployRequest.Builder request = stack.request();
    for (int i = 0; i < 6; i++) {
      addSecret(request, "key" + i, letter.repeat(450 << 10));
      request
          .getSpecBuilder()
          .addServicesBuilder()
          .setSpec(padded(secret(spec("s" + i, letter), "key" + i), letter, 480));
    }
    return request;
  }

  private DeployRequest.Builder many(int count, IntFunction<ServiceSpec> spec) {
    return stack.request(IntStream.range(0, count).mapToObj(spec).toArray(ServiceSpec[]::new));
  }

  @Test
  void stackLargerThanARaftEntryIsCreatedAndUpdated() {
    stack.deploy(huge("a"));
    stack.start(huge("b"));
    stack.cluster.failOver();
    stack.finish(State.SUCCEEDED);
    assertEquals(Collections.nCopies(6, "b"), List.copyOf(stack.images().values()));
  }

  @Test
  void invalidStackUploadsNothing() {
    DeployRequest.Builder request = huge("a");
    request.getSpecBuilder().addServicesBuilder().setSpec(secret(spec("web", "one"), "missing"));
    assertThrows(RejectedException.class, () -> stack.upload(request.build()));
    assertEquals(0, stack.parts());
  }

  @Test
  void servicesThatTogetherExceedTheTaskLimitAreRefusedWhole() {
    stack.cluster.heap(stack.cluster.node("manager"), NodeRole.MANAGER, 256 << 20);

    String why = refusal(many(3, i -> replicated("s" + i, 50_000)).build());

    assertTrue(why.startsWith("failed to create service s2: cannot give"), why);
    assertTrue(why.endsWith("nothing was changed"), why);
  }

  @Test
  void stackWithTooManyObjectsIsPlannedButNotDeployed() throws RejectedException {
    DeployRequest request =
        many(DeployRequests.OBJECTS_MAX + 1, i -> replicated("s" + i, 0)).build();

    assertEquals(Optional.empty(), validation(request));
    assertEquals(DeployRequests.tooLarge().message(), refusal(request));
  }

  @Test
  void stackWithTooManyBytesIsValidatedWithoutItsData() throws RejectedException {
    DeployRequest.Builder request = stack.request(secret(spec("web", "one"), "key0"));
    ByteString data = ByteString.copyFromUtf8("a".repeat(450 << 10));
    for (int i = 0; i < 150; i++) {
      request
          .getSpecBuilder()
          .addSecretsBuilder()
          .setData(data)
          .getAnnotationsBuilder()
          .setName("key" + i);
    }
    assertFalse(DeployRequests.fitsPlan(request.build()));
    assertEquals(Optional.empty(), validation(request.build()));

    addSecret(request, "large", "a".repeat(500 << 10));
    assertTrue(validation(request.build()).orElseThrow().contains("secret large"));
  }

  @Test
  void stackTooLargeForAPlanIsRefused() {
    DeployRequest request =
        many(DeployRequests.PLANNED_OBJECTS_MAX + 1, i -> replicated("s" + i, 0)).build();

    RejectedException refused = assertThrows(RejectedException.class, () -> validation(request));

    assertEquals(
        "the stack has more than 10000 objects or 64 MiB: split it", refused.rejection().message());
  }

  private Optional<String> validation(DeployRequest request) throws RejectedException {
    DeployControl.Preview preview =
        DeployControl.preview(
            stack.snapshot(),
            DeployRequests.forValidation(request),
            stack.cluster.now(),
            stack.caller);
    return StackPlans.refusal(preview.plan()).map(Rejection::message);
  }

  private String refusal(DeployRequest request) {
    var context =
        new Decision.Context(stack.cluster.now(), stack.snapshot().index() + 1, () -> "new");
    Verdict<?> verdict =
        DeployControl.start(request, stack.caller).decide(stack.snapshot(), context);
    return assertInstanceOf(Verdict.Rejected.class, verdict).rejection().message();
  }

  @Test
  void abandonedUploadExpiresAlthoughTheLeaderChanges() throws RejectedException {
    stack.upload(huge("a").build());
    stack.cluster.failOver();
    stack.cluster.advanceTime(DeployController.RETENTION.minusSeconds(1));
    assertEquals(12, stack.parts());
    stack.cluster.advanceTime(Duration.ofSeconds(1));
    assertEquals(0, stack.parts());
    assertTrue(stack.snapshot().secrets().isEmpty());
  }

  @Test
  void abandonedUploadDoesNotReplaceTheObjectsOfARequestWithItsId() throws RejectedException {
    DeployRequest abandoned = huge("a").build();
    stack.upload(abandoned);
    DeployRequest.Builder request = stack.request(spec("db", "one")).setId(abandoned.getId());
    request.getSpecBuilder().addServices(after(spec("s0", "one"), Goal.RUNNING, "db"));
    stack.start(request);
    stack.runUntil(deploy -> !DeployReport.isActive(deploy));
    assertEquals(Map.of("db", "one", "s0", "one"), stack.images());
  }

  @Test
  void rollbackThatExceedsARaftEntryEndsTheDeploy() {
    stack.deploy(many(6, i -> spec("s" + i, "one")));
    // Each completed version is stored again, as its service's previous spec.
    DeployRequest.Builder request = many(6, i -> padded(spec("s" + i, "one"), "a", 480));
    request.getSpecBuilder().addServicesBuilder().setSpec(spec("late", DeployFixture.STUCK));
    stack.start(
        request.setRollbackOnFailure(true).setTimeout(Durations.toWire(DeployFixture.TIMEOUT)));
    stack.finish(State.FAILED);
    assertTrue(
        stack.status("").getProgress().getMessage().contains("failed to roll back stack shop"));
  }

  @Test
  void dependencyIsAwaitedOnceHoweverManyStagesNeedIt() {
    DeployRequest.Builder request = stack.request();
    List<String> earlier = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      request
          .getSpecBuilder()
          .addServices(after(spec("s" + i, "one"), Goal.RUNNING, earlier.toArray(String[]::new)));
      earlier.add("s" + i);
    }
    stack.start(request);
    assertEquals(
        29,
        stack.stored().getPendingList().stream()
            .filter(step -> step.getKind() == DeployStep.Kind.WAIT)
            .count());
  }

  @Test
  void taskChangesDoNotWakeTheDeployOfManyServices() {
    assertPolled(many(600, i -> spec("s" + i, "one")));
  }

  @Test
  void taskChangesDoNotWakeTheDeployOfManyReplicas() {
    assertPolled(stack.request(replicated("web", 600)));
  }

  @Test
  void timeBetweenTheChecksOfADeployGrowsWithItsServices() {
    stack.start(many(600, i -> spec("s" + i, DeployFixture.STUCK)));
    stack.cluster.settle();
    Instant now = stack.cluster.now();

    Plan plan =
        new DeployController()
            .reconcile(stack.snapshot(), new DeployController.StackKey(DeployFixture.STACK), now);

    assertEquals(now.plusMillis(200 + 600 + 30), plan.wakeAt());
  }

  private void assertPolled(DeployRequest.Builder request) {
    stack.start(request);
    stack.cluster.settle();
    Change report =
        Change.AdvanceTask.report(
            stack.cluster.tasks().getFirst().id(),
            TaskStatus.of(TaskState.RUNNING, stack.cluster.now(), ""));
    Snapshot.Step step =
        stack.snapshot().apply(stack.snapshot().index() + 1, stack.cluster.now(), List.of(report));
    new DeployController().wake(step.snapshot(), step.delta(), key -> fail(key + " was woken"));
    stack.finish(State.SUCCEEDED);
  }
}
