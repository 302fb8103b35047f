package dev.swarm.core.install.upgrade;

import dev.swarm.core.base.constraint.ApplicationVersion;
import dev.swarm.core.base.text.Printable;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.PluginDescription;
import java.util.List;
import java.util.Set;

/** The properties of a node that matter to an upgrade. */
public record UpgradeNode(
    String id, String name, Role role, Software software, String version, NodeStatus.State state) {
  private static final Set<String> DAEMON_RUNTIMES = Set.of("container", "process", "none");

  /** In the order of an upgrade. The leader is last, so that only one election is needed. */
  public enum Role {
    WORKER,
    MANAGER,
    LEADER
  }

  /** An embedded node without its own runtime or version looks like a daemon. */
  public enum Software {
    DAEMON,
    EMBEDDED,
    DOCKER_ENGINE
  }

  public static UpgradeNode of(Node node) {
    NodeDescription description = node.getDescription();
    Role role = Role.WORKER;
    if (node.hasManagerStatus()) {
      role = node.getManagerStatus().getLeader() ? Role.LEADER : Role.MANAGER;
    }
    return new UpgradeNode(
        node.getId(),
        Printable.of(
            description.getHostname().isEmpty() ? node.getId() : description.getHostname()),
        role,
        software(description),
        Printable.of(description.getProgram()),
        node.getStatus().getState());
  }

  private static Software software(NodeDescription node) {
    List<String> runtimes =
        node.getEngine().getPluginsList().stream()
            .filter(plugin -> plugin.getType().equals(dev.swarm.core.model.Node.RUNTIME_PLUGIN))
            .map(PluginDescription::getName)
            .toList();
    if (!DAEMON_RUNTIMES.containsAll(runtimes)
        || ApplicationVersion.of(node) != ApplicationVersion.NONE) {
      return Software.EMBEDDED;
    }
    return node.getFeatureLevel() == 0 && runtimes.isEmpty()
        ? Software.DOCKER_ENGINE
        : Software.DAEMON;
  }

  public boolean isManager() {
    return role != Role.WORKER;
  }

  boolean isReady() {
    return state == NodeStatus.State.READY;
  }
}
