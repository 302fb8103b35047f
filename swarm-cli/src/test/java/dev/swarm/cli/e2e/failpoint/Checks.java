package dev.swarm.cli.e2e.failpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.health.HealthReport;
import dev.swarm.core.report.health.HealthCheckResult;
import dev.swarm.core.report.health.ManagerHealth;
import dev.swarm.node.LocalRole;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeStatus;
import java.nio.file.Files;
import java.util.List;

/** Compares what the swarm shows its users with what the operator asked for. */
record Checks(TrialSwarm swarm, Operator operator, Workload workload) {
  void awaitRoles() {
    swarm.await(
        "each node has its role",
        () -> {
          List<Node> nodes = operator.client().nodes().list();
          assertEquals(
              ids(operator.managers()),
              nodes.stream().filter(Node::hasManagerStatus).map(Node::getId).sorted().toList(),
              "voters");
          operator.roles().forEach((machine, role) -> assertRole(machine, role, nodes));
          return true;
        });
  }

  private static void assertRole(Machine machine, NodeRole role, List<Node> nodes) {
    Node node =
        nodes.stream().filter(one -> one.getId().equals(machine.id())).findAny().orElseThrow();
    assertEquals(role, node.getRole(), machine.name);
    if (!machine.isConnected()) {
      return;
    }
    String description = machine + ": " + machine.node().status();
    assertEquals(NodeStatus.State.READY, node.getStatus().getState(), description);
    if (role == NodeRole.MANAGER) {
      assertTrue(machine.role().isManager(), description);
      assertEquals(machine.address(), node.getManagerStatus().getAddr());
    } else {
      assertEquals(LocalRole.WORKER, machine.role(), description);
      assertFalse(Files.exists(machine.directory.resolve("swarm/manager")), description);
    }
  }

  void awaitService() {
    for (Machine manager : running()) {
      swarm.await(
          manager + " writes and reads", () -> workload.write(manager) && workload.read(manager));
    }
  }

  /** Returns how many more managers can fail, according to health. */
  int awaitTrueHealth() {
    HealthReport.Quorum expected =
        new HealthReport.Quorum(
            operator.managers().size(), running().size(), operator.managers().size() / 2 + 1);
    for (Machine manager : List.of(running().getFirst(), running().getLast())) {
      swarm.await(
          "health on " + manager + " is true",
          () -> {
            HealthCheckResult check = manager.node().checkHealth();
            HealthReport report = check.report();
            assertEquals(expected, report.quorum());
            assertEquals(
                ids(running()),
                check.facts().managers().stream()
                    .filter(ManagerHealth::serves)
                    .map(ManagerHealth::id)
                    .sorted()
                    .toList());
            return report.status() != HealthReport.Status.NO_QUORUM;
          });
    }
    return expected.spare();
  }

  List<Machine> running() {
    return operator.managers().stream().filter(Machine::isOn).toList();
  }

  private static List<String> ids(List<Machine> machines) {
    return machines.stream().map(Machine::id).sorted().toList();
  }
}
