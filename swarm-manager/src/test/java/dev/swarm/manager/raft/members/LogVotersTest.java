package dev.swarm.manager.raft.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class LogVotersTest {
  private final FakeRaftLog log = new FakeRaftLog();
  private final LogVoters voters = new LogVoters(log, true);

  private static NodeId id(String id) {
    return new NodeId(id);
  }

  private void voters(int count) {
    log.peers.clear();
    log.unreachable.clear();
    for (int i = 0; i < count; i++) {
      log.peers.add(new Peer("m" + i, "host" + i + ":2377"));
    }
  }

  @Test
  void onlyRaftMembersAreVoters() {
    voters(2);
    assertTrue(voters.votes(id("m1")));
    assertFalse(voters.votes(id("m2")));
  }

  @Test
  void dockerEngineWorkersAndWorkersOfUnknownTypeCannotBecomeVoters() {
    Node worker = FakeCluster.node("w", NodeRole.WORKER, NodeRole.WORKER);
    NodeDescription.Builder dockerEngine = NodeDescription.newBuilder();
    dockerEngine.getEngineBuilder().addPluginsBuilder().setType("Volume").setName("local");
    NodeDescription.Builder nativeNode = dockerEngine.clone();
    nativeNode.getEngineBuilder().addPluginsBuilder().setType("Runtime").setName("swarm");
    Node manager = FakeCluster.node("m", NodeRole.MANAGER, NodeRole.MANAGER);

    assertFalse(voters.couldVote(worker));
    assertFalse(voters.couldVote(worker.withDescription(dockerEngine.build())));
    assertTrue(voters.couldVote(worker.withDescription(nativeNode.build())));
    assertTrue(voters.couldVote(manager));

    var alone = new LogVoters(log, false);
    assertFalse(alone.couldVote(worker.withDescription(nativeNode.build())));
    assertFalse(alone.couldVote(manager));
  }

  @Property
  void removalRequiresAReachableMajorityOfTheRest(
      @ForAll @IntRange(min = 1, max = 9) int count, @ForAll @IntRange(max = 9) int silent) {
    voters(count);
    for (int i = 0; i < Math.min(silent, count); i++) {
      log.unreachable.add("m" + i);
    }
    for (int i = 0; i < count; i++) {
      int left = count - 1;
      int quiet = Math.min(silent, count) - (i < silent ? 1 : 0);
      assertEquals(2 * (left - quiet) > left, voters.canDoWithout(id("m" + i)));
    }
  }

  @Test
  void lastReachableManagerCannotBeRemoved() {
    voters(1);
    assertFalse(voters.canDoWithout(id("m0")));
    voters(2);
    assertTrue(voters.canDoWithout(id("m0")));
    log.unreachable.add("m1");
    assertFalse(voters.canDoWithout(id("m0")));
    assertTrue(voters.canDoWithout(id("m1")));
  }

  @Test
  void managerStatusShowsAddressLeadershipAndReachability() {
    voters(2);
    log.leader("m0", true);
    log.unreachable.add("m1");
    var leader = voters.status(id("m0")).orElseThrow();
    assertEquals("host0:2377", leader.getAddr());
    assertTrue(leader.getLeader());
    assertEquals(Reachability.REACHABLE, leader.getReachability());
    var other = voters.status(id("m1")).orElseThrow();
    assertEquals("host1:2377", other.getAddr());
    assertFalse(other.getLeader());
    assertEquals(Reachability.UNREACHABLE, other.getReachability());
    assertEquals(Optional.empty(), voters.status(id("w")));
  }

  @Test
  void managerListForAgentsIncludesEveryVoter() {
    voters(3);
    assertEquals(
        List.of("m0 host0:2377", "m1 host1:2377", "m2 host2:2377"),
        voters.weighted().stream()
            .map(one -> one.getPeer().getNodeId() + " " + one.getPeer().getAddr())
            .toList());
    voters.weighted().forEach(one -> assertTrue(one.getWeight() > 0));
  }
}
