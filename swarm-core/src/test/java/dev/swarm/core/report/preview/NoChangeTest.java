package dev.swarm.core.report.preview;

import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.control.revision.StackRevisionControl;
import dev.swarm.core.loop.Backlog;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RestartServiceRequest;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.StackRevision;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateNodeRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NoChangeTest {
  private static final ServiceSpec WEB = label(replicated("shop_web", 1), StackLabel.KEY, "shop");

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId node = cluster.node("n1");
  private final ServiceId web = cluster.running(WEB);

  private boolean hasNothingToDo(PreviewedOperation.Builder... operations)
      throws RejectedException {
    PreviewRequest.Builder request = PreviewRequest.newBuilder();
    List.of(operations).forEach(request::addOperations);
    return new RequestPreview(
            Backlog.unknown(cluster.snapshot()),
            Permissions.ALL,
            Voters.ALONE,
            Map.of(),
            cluster.now(),
            () -> false)
        .of(request.build())
        .getNothingToDo();
  }

  private PreviewedOperation.Builder update(ServiceId id, ServiceSpec spec) {
    return PreviewedOperation.newBuilder()
        .setUpdateService(ClusterFixture.updateOf(cluster.service(id)).setSpec(spec));
  }

  private PreviewedOperation.Builder restart(boolean onlyExited) {
    return PreviewedOperation.newBuilder()
        .setRestartService(
            RestartServiceRequest.newBuilder().setServiceId(web.value()).setExited(onlyExited));
  }

  private PreviewedOperation.Builder set(Availability availability) {
    var stored = cluster.snapshot().nodes().find(node).orElseThrow();
    UpdateNodeRequest.Builder request =
        UpdateNodeRequest.newBuilder()
            .setNodeId(node.value())
            .setSpec(stored.spec().toBuilder().setAvailability(availability));
    request.getNodeVersionBuilder().setIndex(stored.meta().version());
    return PreviewedOperation.newBuilder().setUpdateNode(request);
  }

  @Test
  void stopOfAProjectWithOnlyJobsHasNoOperations() throws RejectedException {
    assertTrue(hasNothingToDo());
  }

  @Test
  void startOfARunningServiceChangesNothing() throws RejectedException {
    assertTrue(hasNothingToDo(restart(true)));
    assertFalse(hasNothingToDo(restart(true), restart(false)));
  }

  @Test
  void updateToTheSameSpecChangesNothing() throws RejectedException {
    assertTrue(hasNothingToDo(update(web, WEB)));
    assertFalse(hasNothingToDo(update(web, replicas(WEB, 2))));
  }

  @Test
  void updateOfAJobToTheSameSpecRunsItAgain() throws RejectedException {
    ServiceId once = cluster.running(job("once", 1, 1));

    assertFalse(hasNothingToDo(update(once, cluster.service(once).spec())));
  }

  @Test
  void activationOfAnActiveNodeChangesNothing() throws RejectedException {
    assertTrue(hasNothingToDo(set(Availability.ACTIVE)));
    assertFalse(hasNothingToDo(set(Availability.PAUSE)));
  }

  @Test
  void rollbackToTheRunningRevisionChangesNothing() throws RejectedException {
    cluster.accept(
        StackRevisionControl.record(
            RecordRevisionRequest.newBuilder()
                .setStack("shop")
                .setCause(StackRevision.Cause.DEPLOY)
                .build()));
    PreviewedOperation.Builder rollback =
        PreviewedOperation.newBuilder()
            .setRollBackStack(RollBackStackRequest.newBuilder().setStack("shop").setNumber(1));
    assertTrue(hasNothingToDo(rollback));

    cluster.submit(replicas(WEB, 2));
    assertFalse(hasNothingToDo(rollback));
  }
}
