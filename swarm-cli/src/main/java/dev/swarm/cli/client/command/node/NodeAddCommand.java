package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.cluster.JoinTokenCreateCommand;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.context.ContextStore;
import dev.swarm.cli.connection.context.SshLogin;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.install.setup.HostFacts;
import dev.swarm.core.install.setup.SetupPlan;
import dev.swarm.core.install.setup.SetupPlanner;
import dev.swarm.core.install.setup.SetupRequest;
import dev.swarm.core.install.setup.SwarmFacts;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Implements {@code swarm node add}, which runs a shell script over SSH to install Swarm on a
 * machine and join it to the swarm. If a step fails or the client disconnects, the script undoes
 * its changes, unless the machine is already a manager. A member only gets the role and labels.
 */
public final class NodeAddCommand {
  private NodeAddCommand() {}

  public static Command command() {
    return Command.of(
        "node add",
        "ssh://[USER@]HOST[:PORT]",
        1,
        1,
        "Install Swarm on a machine over SSH and join it to the swarm",
        List.of(
            Archives.FLAG,
            SshFlags.IDENTITY,
            SetupCommand.INSTALL_DOCKER,
            Flag.list("label", "list", "Label of the new node (\"key=value\")"),
            Flag.value(
                    "role",
                    "string",
                    "Role of the new node (\"worker\", \"manager\") (default \"worker\")")
                .withChoices("worker", "manager")),
        NodeAddCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    SshLogin login =
        SshLogin.of(SetupCommand.target("node add", operands.getFirst()), flags.text("identity"));
    Map<String, String> labels = JoinTokenCreateCommand.labels(flags);
    String settings = HostInstaller.swarmSettings(context);
    Archives archives = Archives.read(flags);
    try (HostSession host = HostSessions.openOne(context, login)) {
      SetupRequest request = request(host.inspect(), flags, archives);
      SwarmFacts swarm = SwarmFactsReader.read(context, Map.of());
      SetupPlan plan = SetupPlanner.nodeAdd(request, swarm);
      SetupCommand.accept(context, plan);
      SetupPlan.Step step = plan.steps().getFirst();
      NodeEnrollment node = new NodeEnrollment(context, host, step);
      try {
        if (step.addsNode()) {
          host.prepare(step, archives, settings);
          node.join(labels, true);
        } else {
          context.line(host.name() + " is already a node of the swarm.");
          addLabels(context, node.id(), labels);
        }
        node.complete();
        host.keep();
      } catch (IOException e) {
        // Let the script make the node leave first, if it still can.
        IOException failure = host.abort(e);
        node.revoke();
        throw failure;
      }
      remember(context, swarm, node.id(), login, step.manager());
      node.printReady();
    }
    try {
      OverlayPathCheck.run(context);
    } catch (IOException e) {
      // The node stays, and the failed path may be between two others.
      context.warn("WARNING: " + Reason.of(e));
    }
    return 0;
  }

  private static SetupRequest request(HostFacts host, ParsedFlags flags, Archives archives) {
    boolean manager = flags.text("role").equals("manager");
    return new SetupRequest(
        manager ? List.of(host) : List.of(),
        manager ? List.of() : List.of(host),
        archives.distributions(),
        flags.on(SetupCommand.INSTALL_DOCKER.name()),
        List.of(),
        Optional.empty(),
        Optional.empty());
  }

  private static void addLabels(CommandContext context, String id, Map<String, String> labels)
      throws IOException {
    Map<String, String> current =
        ApiObjects.node(context, id).getSpec().getAnnotations().getLabelsMap();
    if (!current.entrySet().containsAll(labels.entrySet())) {
      NodeUpdateCommand.change(
          context, id, context.node(id), spec -> spec.getAnnotationsBuilder().putAllLabels(labels));
    }
  }

  /** Adds the login to the contexts that {@code swarm setup} has stored for this swarm. */
  private static void remember(
      CommandContext context, SwarmFacts swarm, String id, SshLogin login, boolean manager) {
    ContextStore contexts = new ContextStore(context.clientEnvironment().environment());
    try {
      for (String name : contexts.names()) {
        if (contexts.logins(name).keySet().stream()
            .anyMatch(known -> swarm.member(known).isPresent())) {
          contexts.addNode(name, id, login, manager);
        }
      }
    } catch (IOException e) {
      context.warn("WARNING: cannot store the node's SSH address: " + Reason.of(e));
    }
  }
}
