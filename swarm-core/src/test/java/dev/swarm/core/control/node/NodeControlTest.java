package dev.swarm.core.control.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.Kind;
import docker.swarmkit.v1.BlacklistedCertificate;
import docker.swarmkit.v1.GetNodeRequest;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.ManagerStatus;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.UpdateNodeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class NodeControlTest {
  private final ControlApiFixture controlApiFixture = new ControlApiFixture();
  private final FakeVoters voters = new FakeVoters(true);
  private final FakeVoters ineligibleVoters = new FakeVoters(false);

  /** All managers vote; some may be needed for quorum. */
  private final class FakeVoters implements Voters {
    private final boolean any;
    private Set<NodeId> needed = Set.of();
    private Set<NodeId> down = Set.of();
    private int spare = Integer.MAX_VALUE;

    private FakeVoters(boolean any) {
      this.any = any;
    }

    @Override
    public boolean couldVote(Node node) {
      return any;
    }

    @Override
    public boolean votes(NodeId node) {
      return NodeControlTest.this.node(node).role() == NodeRole.MANAGER;
    }

    @Override
    public boolean isReachable(NodeId node) {
      return votes(node) && !down.contains(node);
    }

    @Override
    public boolean canDoWithout(NodeId node) {
      return !needed.contains(node);
    }

    @Override
    public boolean canDoWithoutAll(Set<NodeId> nodes) {
      return nodes.size() <= spare && Voters.super.canDoWithoutAll(nodes);
    }
  }

  @Test
  void updateDrainsNodeAndStaleRepeatIsRejected() {
    NodeId id = controlApiFixture.node("n1", Node.State.READY, NodeRole.WORKER);
    UpdateNodeRequest drain = update(id, s -> s.setAvailability(NodeSpec.Availability.DRAIN));

    controlApiFixture.accept(NodeControl.update(drain, voters));

    assertTrue(node(id).isDrained());
    assertEquals(Rejection.stale(), controlApiFixture.reject(NodeControl.update(drain, voters)));
  }

  @Test
  void invalidNodeUpdateIsRejected() {
    NodeId id = controlApiFixture.node("n1", Node.State.READY, NodeRole.WORKER);
    List<UpdateNodeRequest> bad =
        List.of(
            update(id, s -> s.setAvailabilityValue(9)),
            update(id, s -> s.setDesiredRoleValue(9)),
            update(id, s -> s.setMembershipValue(9)),
            update(id, s -> s.getAnnotationsBuilder().putLabels("a", "b".repeat(70_000))),
            update(id, s -> {}).toBuilder().clearNodeVersion().build(),
            update(id, s -> {}).toBuilder().clearSpec().build(),
            update(id, s -> {}).toBuilder().clearNodeId().build());
    for (UpdateNodeRequest request : bad) {
      assertEquals(
          Kind.INVALID, controlApiFixture.reject(NodeControl.update(request, voters)).kind());
    }
    assertEquals(
        "node nobody not found",
        controlApiFixture
            .reject(
                NodeControl.update(
                    update(id, s -> {}).toBuilder().setNodeId("nobody").build(), voters))
            .message());
  }

  @Test
  void demotionIsRejectedForLastManagerOrQuorumLoss() {
    NodeId first = controlApiFixture.node("m1", Node.State.READY, NodeRole.MANAGER);
    UpdateNodeRequest demote = update(first, s -> s.setDesiredRole(NodeRole.WORKER));
    assertEquals(
        Kind.FAILED_PRECONDITION,
        controlApiFixture.reject(NodeControl.update(demote, voters)).kind());

    controlApiFixture.node("m2", Node.State.READY, NodeRole.MANAGER);
    voters.needed = Set.of(first);
    assertEquals(
        "can't remove member from the raft: this would result in a loss of quorum",
        controlApiFixture.reject(NodeControl.update(demote, voters)).message());

    voters.needed = Set.of();
    controlApiFixture.accept(NodeControl.update(demote, voters));
    assertEquals(NodeRole.WORKER, node(first).spec().getDesiredRole());
  }

  @Test
  void refusalForTheQuorumNamesTheUnreachableManagers() {
    NodeId first = controlApiFixture.node("m1", Node.State.READY, NodeRole.MANAGER);
    controlApiFixture.node("m2", Node.State.READY, NodeRole.MANAGER);
    voters.down = Set.of(controlApiFixture.node("m3", Node.State.DOWN, NodeRole.MANAGER));
    voters.needed = Set.of(first);

    UpdateNodeRequest demote = update(first, s -> s.setDesiredRole(NodeRole.WORKER));

    assertEquals(
        "can't remove member from the raft: this would result in a loss of quorum, because manager"
            + " host-m3 is unreachable: start or demote it first",
        controlApiFixture.reject(NodeControl.update(demote, voters)).message());
  }

  @Test
  void demotionCountsTheDemotionsThatAreNotCarriedOutYet() {
    NodeId first = controlApiFixture.node("m1", Node.State.READY, NodeRole.MANAGER);
    NodeId second = controlApiFixture.node("m2", Node.State.READY, NodeRole.MANAGER);
    controlApiFixture.node("m3", Node.State.READY, NodeRole.MANAGER);
    voters.spare = 1;
    controlApiFixture.accept(
        NodeControl.update(update(first, s -> s.setDesiredRole(NodeRole.WORKER)), voters));

    UpdateNodeRequest demote = update(second, s -> s.setDesiredRole(NodeRole.WORKER));

    assertEquals(
        "can't remove member from the raft: this would result in a loss of quorum",
        controlApiFixture.reject(NodeControl.update(demote, voters)).message());
  }

  @Test
  void nodeThatCannotJoinRaftCannotBePromoted() {
    NodeId id = controlApiFixture.node("n1", Node.State.READY, NodeRole.WORKER);
    UpdateNodeRequest promote = update(id, s -> s.setDesiredRole(NodeRole.MANAGER));
    var rejection = controlApiFixture.reject(NodeControl.update(promote, ineligibleVoters));
    assertEquals(Kind.FAILED_PRECONDITION, rejection.kind());
    assertTrue(rejection.message().contains("swarm adopt"), rejection.message());
    controlApiFixture.accept(NodeControl.update(promote, voters));
  }

  @Test
  void removingDownNodeBlacklistsItAndOrphansItsTasks() {
    controlApiFixture.cluster();
    blacklist("long-gone", Duration.ofDays(-8));
    blacklist("lately-gone", Duration.ofDays(-6));
    NodeId id = controlApiFixture.node("n1", Node.State.DOWN, NodeRole.WORKER);
    controlApiFixture.create(ControlApiFixture.spec("web"));
    TaskId running = controlApiFixture.task("web", 1, id, TaskState.RUNNING);
    TaskId failed = controlApiFixture.task("web", 2, id, TaskState.FAILED);

    controlApiFixture.accept(NodeControl.remove(remove(id, false)));

    assertFalse(controlApiFixture.snapshot.nodes().contains(id));
    assertEquals(
        Set.of("n1", "lately-gone"),
        controlApiFixture
            .snapshot
            .cluster()
            .orElseThrow()
            .object()
            .getBlacklistedCertificatesMap()
            .keySet());
    assertEquals(
        TaskState.ORPHANED, controlApiFixture.snapshot.tasks().find(running).orElseThrow().state());
    assertEquals(
        TaskState.FAILED, controlApiFixture.snapshot.tasks().find(failed).orElseThrow().state());
  }

  @Test
  void aNodeThatMayBeAliveIsRemovedOnlyByForce() {
    NodeId ready = controlApiFixture.node("n1", Node.State.READY, NodeRole.WORKER);
    NodeId unknown = controlApiFixture.node("n2", Node.State.UNKNOWN, NodeRole.WORKER);
    for (NodeId id : List.of(ready, unknown)) {
      String name = id.equals(ready) ? "n1" : "n2";
      assertEquals(
          "node host-" + name + " is not down and can't be removed: stop it first, or use --force",
          controlApiFixture.reject(NodeControl.remove(remove(id, false))).message());
      controlApiFixture.accept(NodeControl.remove(remove(id, true)));
    }
  }

  @Test
  void managerCannotBeRemovedEvenWithForce() {
    NodeId id = controlApiFixture.node("m1", Node.State.DOWN, NodeRole.MANAGER);
    assertEquals(
        Kind.FAILED_PRECONDITION,
        controlApiFixture.reject(NodeControl.remove(remove(id, true))).kind());
  }

  @Test
  void nodeQueriesIncludeRaftStatusOnlyForManagers() {
    NodeId id = controlApiFixture.node("m1", Node.State.READY, NodeRole.MANAGER);
    controlApiFixture.node("n1", Node.State.READY, NodeRole.WORKER);
    Map<NodeId, ManagerStatus> members =
        Map.of(id, ManagerStatus.newBuilder().setLeader(true).setAddr("10.0.0.1:2377").build());
    java.util.function.Function<NodeId, Optional<ManagerStatus>> managers =
        node -> Optional.ofNullable(members.get(node));

    List<docker.swarmkit.v1.Node> nodes =
        NodeQueries.list(
                controlApiFixture.snapshot, ListNodesRequest.getDefaultInstance(), managers)
            .getNodesList();
    assertTrue(nodes.get(0).getManagerStatus().getLeader());
    assertFalse(nodes.get(1).hasManagerStatus());
    assertEquals(
        nodes.get(0),
        controlApiFixture
            .query(
                NodeQueries.get(
                    controlApiFixture.snapshot,
                    GetNodeRequest.newBuilder().setNodeId("m1").build(),
                    managers))
            .getNode());
  }

  private void blacklist(String node, Duration expiry) {
    controlApiFixture
        .snapshot
        .cluster()
        .ifPresent(cluster ->
            controlApiFixture.apply(
                new Change.PutCluster(
                    cluster.withObject(
                        cluster.object().toBuilder()
                            .putBlacklistedCertificates(
                                node,
                                BlacklistedCertificate.newBuilder()
                                    .setExpiry(Durations.toWire(controlApiFixture.now.plus(expiry)))
                                    .build())
                            .build()))));
  }

  private Node node(NodeId id) {
    return controlApiFixture.snapshot.nodes().find(id).orElseThrow();
  }

  private UpdateNodeRequest update(NodeId id, Consumer<NodeSpec.Builder> edit) {
    NodeSpec.Builder spec = node(id).spec().toBuilder();
    edit.accept(spec);
    UpdateNodeRequest.Builder request =
        UpdateNodeRequest.newBuilder().setNodeId(id.value()).setSpec(spec);
    request.getNodeVersionBuilder().setIndex(node(id).meta().version());
    return request.build();
  }

  private static RemoveNodeRequest remove(NodeId id, boolean force) {
    return RemoveNodeRequest.newBuilder().setNodeId(id.value()).setForce(force).build();
  }
}
