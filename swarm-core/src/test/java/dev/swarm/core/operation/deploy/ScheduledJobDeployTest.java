package dev.swarm.core.operation.deploy;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.control.service.JobControl;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.RunJobRequest;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ScheduledJobDeployTest {
  private static final ServiceSpec JOB = label(job("shop_job", 1, 1), Schedule.LABEL, "* * * * *");

  private final DeployFixture stack = new DeployFixture();

  private static Permissions deployer(String stack) {
    return Permissions.of(new Principal("dee", Role.DEPLOYER, List.of(stack), List.of()));
  }

  private List<JobRun> runs() {
    return JobRuns.of(stack.service("shop_job")).orElseThrow().getRunsList();
  }

  @Test
  void deployDoesNotRunTheJobOrWaitForIt() {
    for (String image : List.of("one", "two", "two")) {
      DeployRequest.Builder request = stack.request(image(JOB, image));
      request
          .getSpecBuilder()
          .addServices(
              DeployFixture.after(
                  DeployFixture.spec("shop_web", "web"), Goal.CONVERGED, "shop_job"));
      stack.deploy(request);
    }
    assertEquals(List.of(), runs());
  }

  @Test
  void dependencyOnCompletionIsRejected() {
    DeployRequest.Builder request = stack.request(JOB);
    request
        .getSpecBuilder()
        .addServices(
            DeployFixture.after(DeployFixture.spec("shop_web", "web"), Goal.COMPLETED, "shop_job"));
    assertTrue(stack.rejection(request).orElseThrow().message().contains("has a schedule"));
  }

  @Test
  void deployThatRemovesTheScheduleDoesNotStartADependentBeforeTheJobHasRun() {
    stack.deploy(stack.request(JOB));
    DeployRequest.Builder request = stack.request(job("shop_job", 1, 1));
    request
        .getSpecBuilder()
        .addServices(
            DeployFixture.after(DeployFixture.spec("shop_web", "web"), Goal.COMPLETED, "shop_job"));
    stack.start(request);
    stack.finish(Deployment.State.FAILED);
    assertEquals(Set.of("shop_job"), stack.images().keySet());
  }

  @Test
  void runDuringADeployDoesNotPreventItsRollbackWhichRestoresTheJob() {
    stack.deploy(stack.request(image(JOB, "one"), DeployFixture.spec("shop_web", "web")));
    stack.run(Duration.ofSeconds(40));
    stack.start(
        stack.guarded(image(JOB, "two"), DeployFixture.spec("shop_web", DeployFixture.STUCK)));
    stack.finish(Deployment.State.ROLLED_BACK);
    assertEquals(Map.of("shop_job", "one", "shop_web", "web"), stack.images());
    assertEquals(1, runs().size());
  }

  @Test
  void deployerSchedulesAndRunsOnlyTheJobsOfItsStacks() throws RejectedException {
    stack.actAs(deployer("shop"));
    stack.deploy(stack.request(label(JOB, Schedule.TIME_ZONE_LABEL, "Europe/Berlin")));
    RunJobRequest run =
        RunJobRequest.newBuilder().setServiceId(stack.service("shop_job").id().value()).build();
    assertThrows(
        RejectedException.class,
        () -> deployer("blog").admit(Role.DEPLOYER, run, stack.snapshot()));
    stack.cluster.accept(
        stack.caller.guard(
            JobControl.run(stack.caller.admit(Role.DEPLOYER, run, stack.snapshot()))));
    assertEquals(1, runs().size());
  }

  @Test
  void deployerSuspendsAJobWithAnAdministratorsSettings() {
    stack.deploy(stack.request(bind(JOB, "/srv")));
    Service job = stack.service("shop_job");
    UpdateServiceRequest.Builder update =
        UpdateServiceRequest.newBuilder()
            .setServiceId(job.id().value())
            .setSpec(label(job.spec(), Schedule.SUSPENDED_LABEL, "true"));
    update.getServiceVersionBuilder().setIndex(job.meta().version());
    stack.cluster.accept(deployer("shop").guard(ServiceControl.update(update.build())));
    assertEquals(Optional.empty(), JobRuns.next(stack.service("shop_job")));
  }

  @Test
  void restoreCancelsADeployWhoseJobMayHaveRunSince() {
    DeployRequest.Builder request = stack.request(DeployFixture.spec("shop_db", "db"));
    request
        .getSpecBuilder()
        .addServices(DeployFixture.after(job("shop_job", 1, 1), Goal.CONVERGED, "shop_db"));
    stack.start(request);
    stack.cluster.restore(stack.snapshot(), new NodeId("m"));
    stack.cluster.accept(Restoration.finish(List.of()));
    stack.run(Duration.ofSeconds(10));
    assertTrue(stack.stored().getCancelled());
    assertTrue(stack.snapshot().serviceNamed("shop_job").isEmpty());
  }
}
