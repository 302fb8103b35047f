package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.BROKEN;
import static dev.swarm.core.operation.deploy.DeployFixture.STUCK;
import static dev.swarm.core.operation.deploy.DeployFixture.TIMEOUT;
import static dev.swarm.core.operation.deploy.DeployFixture.spec;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.control.service.ServiceQueries;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.UpdateServiceRequest.Rollback;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what each kind of client sees after one of Docker's clients submits an unchanged spec. */
class ResubmissionTest {
  private static final boolean DOCKER = true;
  private static final boolean SWARM = false;

  private final DeployFixture stack = new DeployFixture();

  private void deploy(ServiceSpec... versions) {
    for (ServiceSpec version : versions) {
      stack.start(stack.request(version));
      stack.run(TIMEOUT);
    }
  }

  private void deploy(String... images) {
    List.of(images).forEach(image -> deploy(spec("api", image)));
  }

  private Service seenBy(boolean docker) {
    return ServiceQueries.list(
            stack.snapshot(), ListServicesRequest.newBuilder().setDockerClient(docker).build())
        .getServices(0);
  }

  private void submit(boolean docker, ServiceSpec spec, Rollback rollback) {
    Service service = seenBy(docker);
    stack.cluster.accept(
        ServiceControl.update(
            UpdateServiceRequest.newBuilder()
                .setServiceId(service.getId())
                .setServiceVersion(service.getMeta().getVersion())
                .setSpec(spec)
                .setRollback(rollback)
                .setDockerClient(docker)
                .build()));
  }

  private void resubmit(boolean docker) {
    submit(docker, seenBy(docker).getSpec(), Rollback.NONE);
  }

  private void changeImage(String image) {
    ServiceSpec.Builder spec = seenBy(DOCKER).getSpec().toBuilder();
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    submit(DOCKER, spec.build(), Rollback.NONE);
    stack.run(TIMEOUT);
  }

  private String imageAfterRollback(boolean docker) {
    submit(docker, seenBy(docker).getSpec(), Rollback.PREVIOUS);
    stack.run(TIMEOUT);
    return Objects.requireNonNull(stack.images().get("api"));
  }

  private long version() {
    return stack.service("api").meta().version();
  }

  @Test
  void unchangedUpdateOfANewServiceHasDockersEffects() {
    deploy("v1");
    long before = version();
    var tasks = stack.cluster.tasks();

    resubmit(DOCKER);
    stack.run(TIMEOUT);

    assertTrue(version() > before);
    assertEquals(seenBy(DOCKER).getSpec(), seenBy(DOCKER).getPreviousSpec());
    assertFalse(seenBy(SWARM).hasPreviousSpec());
    assertEquals(tasks, stack.cluster.tasks());
  }

  @Test
  void unchangedUpdateClearsACompletedStatusOnlyForDockersClients() {
    deploy("v1", "v2");
    Service completed = seenBy(DOCKER);

    resubmit(SWARM);
    assertEquals(completed, seenBy(DOCKER));
    assertEquals(UpdateState.COMPLETED, completed.getUpdateStatus().getState());

    resubmit(DOCKER);
    assertFalse(seenBy(DOCKER).hasUpdateStatus());
  }

  @Test
  void dockersRollbackOfAnUnchangedUpdateKeepsTheImageAndTheOtherClientsTarget() {
    deploy("v1", "v2");
    resubmit(DOCKER);
    resubmit(SWARM);

    assertEquals("v2", imageAfterRollback(DOCKER));
    assertEquals(UpdateState.ROLLBACK_COMPLETED, seenBy(DOCKER).getUpdateStatus().getState());
    assertEquals("v2", imageAfterRollback(DOCKER));
    resubmit(DOCKER);
    assertFalse(seenBy(DOCKER).hasUpdateStatus());

    assertEquals("v1", imageAfterRollback(SWARM));
    assertEquals(seenBy(SWARM), seenBy(DOCKER));
  }

  @Test
  void changedUpdateShowsTheReplacedSpecAgain() {
    deploy("v1", "v2");
    resubmit(DOCKER);
    changeImage("v3");

    assertEquals(seenBy(SWARM), seenBy(DOCKER));
    assertEquals("v2", imageAfterRollback(DOCKER));
  }

  @ParameterizedTest
  @ValueSource(strings = {BROKEN, STUCK})
  void retriesOfAPausedOrRunningUpdateKeepTheTarget(String image) {
    deploy("v1", image);
    for (int retry = 0; retry < 3; retry++) {
      long before = version();
      resubmit(DOCKER);
      assertTrue(version() > before);
      stack.run(TIMEOUT);
    }

    assertEquals("v1", imageAfterRollback(DOCKER));
  }

  @ParameterizedTest
  @ValueSource(booleans = {DOCKER, SWARM})
  void retryMonitorsTheReplacementThatThePauseLeftWaiting(boolean docker) {
    deploy(replicas(spec("api", "v1"), 2));
    submit(docker, replicas(spec("api", "v2"), 2), Rollback.NONE);
    ServiceId id = stack.service("api").id();
    while (stack.cluster.tasks(id).size() < 4) {
      stack.run(Duration.ofSeconds(1));
    }
    Task first = stack.cluster.liveTasks(id, 1).getLast();
    Task second = stack.cluster.liveTasks(id, 2).getLast();
    stack.cluster.report(first.id(), TaskState.FAILED);
    stack.cluster.run();
    stack.run(Duration.ofSeconds(2));
    assertEquals(UpdateState.PAUSED, seenBy(docker).getUpdateStatus().getState());

    resubmit(docker);
    stack.run(Duration.ofSeconds(3));
    assertEquals(UpdateState.UPDATING, seenBy(docker).getUpdateStatus().getState());
    stack.cluster.report(second.id(), TaskState.FAILED);
    stack.run(Duration.ofSeconds(1));

    assertEquals(UpdateState.PAUSED, seenBy(docker).getUpdateStatus().getState());
    resubmit(docker);
    assertEquals("v1", imageAfterRollback(docker));
  }

  @Test
  void retryOfAnUpdateWithoutOldTasksFailsInItsCrashLoop() {
    deploy("v1", BROKEN);
    resubmit(SWARM);
    stack.run(Duration.ofMinutes(2));

    ServiceProgress progress =
        ServiceConvergence.of(
                stack.snapshot(),
                ServiceProgressRequest.newBuilder()
                    .setServiceId(stack.service("api").id().value())
                    .build(),
                stack.cluster.now())
            .orElseThrow();
    assertEquals(Progress.State.FAILED, progress.getProgress().getState());
  }

  @Test
  void resubmittedCanariesStayAndKeepTheTarget() {
    ServiceSpec.Builder canary = spec("api", "v2").toBuilder();
    canary.getAnnotationsBuilder().putLabels(CanaryPolicy.COUNT_LABEL, "1");
    deploy(spec("api", "v1"), canary.build());
    var status = seenBy(DOCKER).getUpdateStatus();

    resubmit(DOCKER);

    assertTrue(status.hasCanary());
    assertEquals(status, seenBy(DOCKER).getUpdateStatus());
    assertEquals("v1", imageAfterRollback(DOCKER));
  }

  @Test
  void automaticRollbackSkipsABadVersionThatWasResubmitted() {
    ServiceSpec.Builder bad = spec("api", BROKEN).toBuilder();
    bad.getUpdateBuilder().setFailureAction(FailureAction.CONTINUE);
    deploy(spec("api", "v1"), bad.build());
    resubmit(DOCKER);
    assertEquals(BROKEN, imageAfterRollback(DOCKER));

    bad.getUpdateBuilder().setFailureAction(FailureAction.ROLLBACK);
    bad.getTaskBuilder().setForceUpdate(1);
    deploy(bad.build());

    assertEquals("v1", stack.images().get("api"));
  }

  @Test
  void returnToTheGoodVersionLeavesAPreviousSpecThatIsNotTheBadOne() {
    deploy("v1");
    String good = seenBy(DOCKER).getSpec().getTask().getContainer().getImage();
    changeImage(BROKEN);
    changeImage(good);

    assertTrue(seenBy(DOCKER).hasPreviousSpec());
    assertEquals("v1", imageAfterRollback(DOCKER));
  }
}
