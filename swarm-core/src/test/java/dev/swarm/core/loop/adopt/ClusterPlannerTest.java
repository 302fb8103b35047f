package dev.swarm.core.loop.adopt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.loop.adopt.ClusterFacts.Engine;
import dev.swarm.core.loop.adopt.ClusterFacts.Host;
import dev.swarm.core.loop.adopt.ClusterFacts.Phase;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import docker.swarmkit.v1.Service;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterPlannerTest {
  @ParameterizedTest
  @CsvSource({"1,false,false", "2,false,true", "3,false,false", "3,true,true", "1,true,false"})
  void runInterruptedAtAnyStepResumesOrReverts(int managers, boolean spare, boolean workers) {
    int steps = new FakeSwarm(managers, spare, workers).run(ClusterRecord.ADOPTING, 200);
    for (int step = 0; step <= steps; step++) {
      for (String stage : List.of(ClusterRecord.ADOPTING, ClusterRecord.REVERTING)) {
        FakeSwarm swarm = new FakeSwarm(managers, spare, workers);
        ClusterFacts before = swarm.facts();
        swarm.run(ClusterRecord.ADOPTING, step);
        assertTrue(swarm.run(stage, 200) < 200);
        assertEquals(
            before.nodes(),
            swarm.facts().nodes().stream().filter(n -> !n.getId().equals("spare")).toList());
        assertEquals(before.services(), swarm.facts().services());
        boolean adopts = stage.equals(ClusterRecord.ADOPTING);
        assertEquals(adopts ? swarm.record.machines().size() : 0, swarm.converted.size());
        assertEquals(managers, swarm.managers());
        assertEquals(Set.of(), swarm.finished);
        swarm.run(ClusterRecord.FINISHING, 200);
        assertEquals(swarm.converted, swarm.finished);
      }
    }
  }

  /** Applies each step immediately, and checks that it is safe. */
  private static final class FakeSwarm {
    final Set<String> converted = new HashSet<>();
    final Set<String> finished = new HashSet<>();
    final Map<String, Node> nodes = new TreeMap<>();
    Service service;
    ClusterRecord record;
    ClusterFacts setAside;

    FakeSwarm(int managers, boolean spare, boolean workers) {
      for (int i = 0; i <= managers + 1; i++) {
        put(node("n" + i), i < managers, i == managers ? Availability.PAUSE : Availability.ACTIVE);
      }
      Service.Builder proxy = Service.newBuilder().setId("proxy");
      proxy.getSpecBuilder().getGlobalBuilder();
      proxy
          .getSpecBuilder()
          .getTaskBuilder()
          .getPlacementBuilder()
          .addConstraints("node.role != worker")
          .addConstraints("node.id!=x");
      service = proxy.build();
      setAside = facts();
      record =
          ClusterSurvey.begin(facts(), "n0", Optional.of("ssh://s").filter(_ -> spare), workers);
    }

    static Node node(String id) {
      return Node.newBuilder()
          .setId(id)
          .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY))
          .build();
    }

    void put(Node old, boolean manager, Availability availability) {
      Node.Builder node = old.toBuilder().clearManagerStatus();
      node.getSpecBuilder()
          .setDesiredRole(manager ? NodeRole.MANAGER : NodeRole.WORKER)
          .setAvailability(availability)
          .getAnnotationsBuilder();
      if (manager) {
        node.getManagerStatusBuilder().setReachability(Reachability.REACHABLE);
      }
      nodes.put(old.getId(), node.build());
    }

    long managers() {
      return nodes.values().stream().filter(Node::hasManagerStatus).count();
    }

    ClusterFacts facts() {
      Map<String, Host> hosts = new HashMap<>();
      for (String id : List.of("spare", "n0", "n1", "n2", "n3", "n4")) {
        Phase phase =
            finished.contains(id)
                ? Phase.FINISHED
                : converted.contains(id) ? Phase.ADOPTED : Phase.NONE;
        Engine engine =
            phase == Phase.NONE && nodes.containsKey(id) ? Engine.MEMBER : Engine.INACTIVE;
        hosts.put(
            id, new Host(id, engine, "28", phase, false, phase != Phase.NONE, Set.of(), List.of()));
      }
      return new ClusterFacts(
          hosts,
          List.copyOf(nodes.values()),
          List.of(service),
          Map.of(),
          Set.copyOf(nodes.keySet()));
    }

    int run(String stage, int limit) {
      for (int count = 0; count < limit; count++) {
        switch (ClusterPlanner.next(record.at(stage), facts())) {
          case ClusterStep.Done done -> {
            return count;
          }
          case ClusterStep.OnHost step -> apply(step);
          case ClusterStep.OnNode step -> apply(step);
          case ClusterStep.Label step -> {
            Node.Builder node = facts().node(step.nodeId()).orElseThrow().toBuilder();
            node.getSpecBuilder().getAnnotationsBuilder().clearLabels().putAllLabels(step.labels());
            nodes.put(step.nodeId(), node.build());
          }
          case ClusterStep.Constrain step -> {
            record = step.temporary() ? record.withConstraints("proxy", step.from()) : record;
            Service.Builder next = service.toBuilder();
            next.getSpecBuilder()
                .getTaskBuilder()
                .getPlacementBuilder()
                .clearConstraints()
                .addAllConstraints(step.to());
            service = next.build();
          }
          case ClusterStep other -> throw new AssertionError(other);
        }
        assertTrue(managers() > 0);
      }
      return limit;
    }

    void apply(ClusterStep.OnNode step) {
      Node node = facts().node(step.nodeId()).orElseThrow();
      switch (step.action()) {
        case DEMOTE -> {
          assertTrue(step.nodeId().equals("spare") || ServicePins.isPinned(service.getSpec()));
          put(node, false, node.getSpec().getAvailability());
        }
        case PROMOTE -> {
          assertEquals(!converted.isEmpty(), converted.contains(step.nodeId()));
          put(node, true, node.getSpec().getAvailability());
        }
        case DRAIN -> put(node, node.hasManagerStatus(), Availability.DRAIN);
        case ACTIVATE -> put(node, node.hasManagerStatus(), Availability.ACTIVE);
        case REMOVE -> nodes.remove(step.nodeId());
      }
    }

    void apply(ClusterStep.OnHost step) {
      String id = step.machine().id();
      boolean first = step.machine().equals(record.first());
      switch (step.action()) {
        case JOIN -> put(node(id), true, Availability.DRAIN);
        case FINISH -> finished.add(id);
        case CONVERT -> {
          assertEquals(first, facts().node(id).orElseThrow().hasManagerStatus());
          assertTrue(!first || managers() == 1);
          setAside = first ? facts() : setAside;
          converted.add(id);
        }
        case REVERT -> {
          assertEquals(1, managers());
          assertTrue(converted.remove(id));
          if (first) {
            setAside.nodes().forEach(node -> nodes.put(node.getId(), node));
            service = setAside.services().getFirst();
          }
        }
        case START, LEAVE -> throw new AssertionError(step);
      }
    }
  }
}
