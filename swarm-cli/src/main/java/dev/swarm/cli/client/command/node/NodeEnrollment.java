package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.cluster.JoinTokenCreateCommand;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.NewJoinToken;
import dev.swarm.cli.json.SwarmBodies.CreatedJoinToken;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.install.setup.SetupPlan;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The managers' side of adding a host: its join token, the wait for its node, and its role. */
final class NodeEnrollment {
  private static final Duration TOKEN_LIFE = Duration.ofMinutes(30);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final CommandContext manager;
  private final HostSession host;
  private final SetupPlan.Step step;

  /** The node's ID; empty until the host has joined. */
  private String id;

  NodeEnrollment(CommandContext manager, HostSession host, SetupPlan.Step step) {
    this.manager = manager;
    this.host = host;
    this.step = step;
    id = step.addsNode() ? "" : step.host().daemon().nodeId();
  }

  static boolean isReady(Node node) {
    return node.getStatus().getState() == NodeStatus.State.READY;
  }

  String id() {
    return id;
  }

  /** Joins the host as a worker, with a token for one use. */
  void join(Map<String, String> labels, boolean revocable) throws IOException {
    manager.line("Joining " + host.name() + " …");
    String address = HostInstaller.managerAddress(manager);
    CreatedJoinToken token =
        JoinTokenCreateCommand.create(
            manager,
            new NewJoinToken("worker", "active", TOKEN_LIFE, Optional.of(1L), Optional.of(labels)));
    try {
      id = host.join(token.token(), address, step.address(), revocable);
    } finally {
      deleteOrWarn(RequestTarget.of("swarm", "join-tokens", token.id()));
    }
  }

  /** Waits until the node is ready, and gives it the planned role. */
  void complete() throws IOException {
    await("ready", NodeEnrollment::isReady, "see 'swarm info' on the host");
    if (step.manager() && step.action() != SetupPlan.Action.NONE) {
      promote();
    }
  }

  void printReady() throws IOException {
    String name = Printable.of(ApiObjects.node(manager, id).getDescription().getHostname());
    manager.line(
        "Node " + name + " (" + id + ") is ready" + (step.manager() ? " and is a manager." : "."));
  }

  /** Promotion is the last step, because it is hard to undo. */
  private void promote() throws IOException {
    manager.line("Promoting " + host.name() + " to manager …");
    try {
      setRole(NodeRole.MANAGER);
      await(
          "a manager",
          node -> node.getManagerStatus().getReachability() == Reachability.REACHABLE,
          "check that the other managers can connect to its TCP port 2377");
    } catch (IOException e) {
      setRole(NodeRole.WORKER);
      await("a worker again", node -> !node.hasManagerStatus(), "see 'swarm health'");
      throw e;
    }
  }

  private void setRole(NodeRole role) throws IOException {
    NodeUpdateCommand.change(manager, id, manager.node(id), spec -> spec.setDesiredRole(role));
  }

  /** Removes the node if {@link #join} has created it. */
  void revoke() throws IOException {
    if (step.addsNode() && !id.isEmpty()) {
      deleteOrWarn(RequestTarget.of("nodes", id).with("force", "1"));
    }
  }

  private void await(String what, Predicate<Node> reached, String remedy) throws IOException {
    DaemonPoller poller = new DaemonPoller(manager, "the node to become " + what);
    if (!poller
        .deadline(TIMEOUT)
        .await(() -> reached.test(poller.retry(() -> ApiObjects.node(manager, id))))) {
      throw new IOException(
          "%s joined the swarm, but was not %s within %d s: %s"
              .formatted(host.name(), what, TIMEOUT.toSeconds(), remedy));
    }
  }

  private void deleteOrWarn(RequestTarget target) throws IOException {
    try {
      manager.api().delete(target);
    } catch (DaemonErrorException e) {
      manager.warn(String.valueOf(e.getMessage()));
    }
  }
}
