package dev.swarm.core.report.preview;

import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.PreviewBasis;
import dev.swarm.core.control.RetriedRequest;
import dev.swarm.core.control.revision.StagedChanges;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ChangeStackRequest;
import dev.swarm.v1.ChangeStackResponse;
import docker.swarmkit.v1.NodeSpec.Availability;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests what can happen between the check of a confirmed request and its commit. */
class ConfirmedRequestTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId node = cluster.node("n1");
  private final ServiceId web = service("shop");
  private final ServiceId blog = service("blog");
  private final RetriedRequest checked =
      new RetriedRequest("request", Optional.of(new PreviewBasis(cluster.snapshot())));

  private ServiceId service(String stack) {
    return cluster.running(label(replicated(stack + "_web", 1), StackLabel.KEY, stack));
  }

  private Decision<ChangeStackResponse> scale(Permissions caller, ServiceId... services) {
    ChangeStackRequest.Builder request = ChangeStackRequest.newBuilder().setStack("shop");
    for (ServiceId id : services) {
      var service = cluster.service(id);
      request
          .addOperationsBuilder()
          .setUpdateService(ClusterFixture.updateOf(service).setSpec(replicas(service.spec(), 0)));
    }
    return new StackChange(request.build(), caller);
  }

  private Decision<ChangeStackResponse> confirmedScale() {
    return checked.once(scale(Permissions.ALL, web));
  }

  private Rejection.Kind rejection(Decision<?> decision) {
    var context = new Decision.Context(cluster.now(), cluster.snapshot().index() + 1, () -> "id");
    StagedChanges staged = new StagedChanges(cluster.snapshot(), context);
    return assertThrows(RejectedException.class, () -> staged.submit(decision)).rejection().kind();
  }

  @Test
  void changedNodeNeedsAnotherCheck() {
    cluster.availability(node, Availability.PAUSE);
    assertEquals(Rejection.Kind.UNAVAILABLE, rejection(confirmedScale()));
  }

  @Test
  void lostTaskOfTheChangedServiceNeedsAnotherCheck() {
    cluster.apply(new Change.RemoveTask(cluster.only(cluster.liveTasks(web)).id()));
    assertEquals(Rejection.Kind.UNAVAILABLE, rejection(confirmedScale()));
  }

  @Test
  void lostTaskOfAnotherServiceDoesNotMatter() {
    cluster.apply(new Change.RemoveTask(cluster.only(cluster.liveTasks(blog)).id()));
    var _ = cluster.accept(confirmedScale());
    assertTrue(checked.wasApplied(cluster.snapshot()));
  }

  @Test
  void concurrentAttemptIsRejectedAndWithdrawalIsTooLate() {
    var _ = cluster.accept(confirmedScale());
    assertEquals(Rejection.Kind.ALREADY_EXISTS, rejection(confirmedScale()));
    assertTrue(cluster.accept(checked.withdraw()));
  }

  @Test
  void withdrawalAfterTheCheckStopsTheRequestAndItsNode() {
    assertFalse(cluster.accept(checked.withdraw()));
    assertEquals(Rejection.Kind.FAILED_PRECONDITION, rejection(confirmedScale()));
    assertEquals(Rejection.Kind.FAILED_PRECONDITION, rejection(checked.beforeNodeActs()));
  }

  @Test
  void actionOfANodeIsRecordedWhateverHappensMeanwhile() {
    var _ = cluster.accept(checked.beforeNodeActs());
    assertTrue(cluster.accept(checked.withdraw()));
    cluster.availability(node, Availability.PAUSE);
    var _ = cluster.accept(checked.afterNodeActed(scale(Permissions.ALL, web)));
    assertTrue(checked.wasApplied(cluster.snapshot()));
  }

  @Test
  void changeOfAStackCannotIncludeAnotherStacksService() {
    Permissions deployer =
        Permissions.of(new Principal("ci", Role.DEPLOYER, List.of("shop"), List.of()));
    assertEquals(Rejection.Kind.PERMISSION_DENIED, rejection(scale(deployer, web, blog)));
    assertEquals(Rejection.Kind.NOT_FOUND, rejection(scale(Permissions.ALL, web, blog)));
  }
}
