package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.*;
import static dev.swarm.core.stage.ServiceSpecFixtures.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.VolumeKind;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.Deployment.State;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a second replica of a project's database, whose volume has its kind automatically. */
class ProjectScaleTest {
  private static final ServiceSpec DB =
      with(
          label(volume(spec("db", "one"), "data"), ProjectLabels.PROJECT, STACK),
          spec ->
              spec.getTaskBuilder()
                  .getContainerBuilder()
                  .getMountsBuilder(0)
                  .getVolumeOptionsBuilder()
                  .putLabels(VolumeKind.LABEL, "single"));

  private final DeployFixture stack = new DeployFixture();

  @BeforeEach
  void deploy() {
    stack.deploy(stack.request(DB));
  }

  @Test
  void scalingTheServiceIsRefused() {
    Service db = stack.service("db");
    UpdateServiceRequest.Builder request =
        UpdateServiceRequest.newBuilder()
            .setServiceId(db.id().value())
            .setSpec(replicas(db.spec(), 2));
    request.getServiceVersionBuilder().setIndex(db.meta().version());

    var verdict =
        ServiceControl.update(request.build())
            .decide(stack.snapshot(), StoredDeploys.trial(stack.snapshot(), stack.cluster.now()));

    String message = assertInstanceOf(Verdict.Rejected.class, verdict).rejection().message();
    assertTrue(message.contains("corrupts a database"), message);
  }

  @Test
  void deployScalesAsDockerComposeDoesAndWarns() {
    String warnings = stack.start(stack.request(replicas(DB, 2))).getWarningsList().toString();
    stack.finish(State.SUCCEEDED);

    assertEquals(2, stack.service("db").mode().slots());
    assertTrue(warnings.contains("gets a second writer"), warnings);
  }
}
