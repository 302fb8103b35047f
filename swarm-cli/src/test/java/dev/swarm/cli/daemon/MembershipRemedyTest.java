package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.cli.remedy.Remedy;
import dev.swarm.cli.remedy.Repairs;
import dev.swarm.core.health.HealthReport;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.report.health.ProblemKind;
import docker.swarmkit.v1.NodeRole;
import org.junit.jupiter.api.Test;

/** Follows the remedies that change which nodes and managers the swarm has. */
class MembershipRemedyTest extends NodeRemedyScenario {
  @Test
  @Repairs({ProblemKind.MANAGER_DOWN, ProblemKind.NODE_DOWN})
  void reinstalledManagerIsDemotedAndRemovedByItsId() throws Exception {
    nodes.joined("m2", manager, NodeRole.MANAGER);
    TestNode lost = nodes.joined("m3", manager, NodeRole.MANAGER);
    assertTrue(await(() -> manager.hasManager(lost)));
    powerOff(lost);
    try (InProcessNodes newDisks = new InProcessNodes(folder.resolve("reinstalled"))) {
      newDisks.joined("m3", manager, NodeRole.MANAGER);

      repair(remedy -> remedy.from("if the node is permanently gone").run());

      assertEquals(new HealthReport.Quorum(3, 3, 2), manager.node().health().quorum());
      assertEquals(3, manager.nodes().size());
    }
  }

  @Test
  @Repairs(ProblemKind.NO_QUORUM)
  void forcedNewClusterKeepsTheState() throws Exception {
    TestNode lost = nodes.joined("m2", manager, NodeRole.MANAGER);
    assertTrue(await(() -> manager.hasManager(lost)));
    succeeds("node update --label-add kept=yes m1");
    NodeId id = new NodeId(lost.id());
    lost.close();

    repair(remedy -> {
      remedy.from("if a majority is permanently lost").run();
      markDown(id);
      remedy(problems().getFirst().getRemedy()).from("if the node is permanently gone").run();
    });

    assertTrue(manager.node(manager).getSpec().getAnnotations().containsLabels("kept"));
  }

  @Test
  @Repairs(ProblemKind.TWO_MANAGERS)
  void demotionLeavesOneManager() throws Exception {
    nodes.joined("m2", manager, NodeRole.MANAGER);

    repair(remedy -> {
      remedy.run();
      remedy.obey("demote one", () -> succeeds("node demote m2"));
    });
  }

  @Test
  @Repairs(ProblemKind.NODES_NOT_RECONNECTED)
  void workerRejoinsASoleManagerAtItsNewAddress() throws Exception {
    TestNode worker = nodes.joined("w1", manager, NodeRole.WORKER);
    powerOff(worker);
    String address = InProcessNodes.freeAddress();
    succeeds("update --advertise-addr %1$s --listen-addr %1$s".formatted(address));
    start(worker);
    logInTo(worker);

    repair(Remedy::run);
  }
}
