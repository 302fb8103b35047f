package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.context.ClientContext;
import dev.swarm.cli.context.ContextStore;
import dev.swarm.cli.http.ApiClient;
import dev.swarm.core.port.Reason;
import dev.swarm.core.setup.HostFacts;
import dev.swarm.core.setup.SetupPlan;
import dev.swarm.core.setup.SetupPlan.Action;
import dev.swarm.core.setup.SetupPlan.Step;
import dev.swarm.core.setup.SwarmFacts;
import java.io.Closeable;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the swarm of {@code swarm setup}, executes the plan, and records each node's login. */
final class SetupRunner implements Closeable {
  private final CommandContext terminal;
  private final HostSessions hosts;
  private final ContextStore contexts;
  private final String name;
  private Optional<CommandContext> manager = Optional.empty();

  SetupRunner(CommandContext terminal, HostSessions hosts, ContextStore contexts, String name) {
    this.terminal = terminal;
    this.hosts = hosts;
    this.contexts = contexts;
    this.name = name;
  }

  /** Returns the swarm of the stored context or, without one, that of the named managers. */
  SwarmFacts findSwarm(List<HostFacts> facts) throws IOException {
    boolean stored = contexts.names().contains(name);
    ClientContext named = ClientContext.EMPTY;
    for (HostFacts host : facts) {
      String id = host.daemon().nodeId();
      if (host.daemon().state() == HostFacts.State.MANAGER
          && (!stored || contexts.logins(name).containsKey(id))) {
        named = named.withNode(id, hosts.of(host).login(), true);
      }
    }
    if (!named.hosts().isEmpty()) {
      connect(named);
      return NodeEnrollment.readSwarm(manager.orElseThrow());
    }
    if (!stored) {
      return SwarmFacts.NONE;
    }
    try {
      connect(contexts.load(name));
      return NodeEnrollment.readSwarm(manager.orElseThrow());
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException(
          ("context %1$s already exists, but its swarm does not answer: %2$s\n"
                  + "To create a new swarm, choose another name, or run 'swarm context rm --force"
                  + " %1$s'.")
              .formatted(name, Reason.of(e)),
          e);
    }
  }

  private void connect(ClientContext swarm) {
    ApiClient api = new ApiClient(swarm.endpoint());
    manager = Optional.of(new CommandContext(api, terminal.clientEnvironment()));
  }

  void execute(SetupPlan plan, Archives archives) throws IOException {
    String settings = manager.isEmpty() ? "" : HostInstaller.swarmSettings(manager.get());
    hosts.forEach(
        plan.steps().stream().filter(Step::addsNode).toList(),
        (host, step) -> {
          host.prepare(step, archives, settings);
          host.keep();
        });
    // A new context needs a manager's address, so the managers come first.
    for (Step step : steps(plan, Action.NONE)) {
      remember(step, step.host().daemon().nodeId());
    }
    for (Step step : steps(plan, Action.INIT)) {
      init(step, plan);
    }
    // Raft adds one member at a time.
    for (Step step : steps(plan, Action.PROMOTE, Action.JOIN)) {
      enroll(step);
    }
  }

  /** Returns the steps with one of the actions, managers first. */
  private static List<Step> steps(SetupPlan plan, Action... actions) {
    return plan.steps().stream()
        .filter(step -> List.of(actions).contains(step.action()))
        .sorted(Comparator.comparing(step -> !step.manager()))
        .toList();
  }

  private void init(Step step, SetupPlan plan) throws IOException {
    HostSession first = hosts.of(step.host());
    terminal.line("Initializing the swarm on " + first.name() + " …");
    remember(step, first.init(step.address(), plan.pool().orElseThrow()));
    connect(contexts.load(name));
    String settings = HostInstaller.swarmSettings(manager.orElseThrow());
    try {
      hosts.forEach(steps(plan, Action.JOIN), (host, _) -> host.checkConnection(settings));
    } catch (IOException e) {
      throw new IOException(
          ("%s\nTo use another --interface, first delete the new swarm: run 'swarm --context %2$s"
                  + " leave --force' and 'swarm context rm --force %2$s'.")
              .formatted(Reason.of(e), name),
          e);
    }
  }

  private void enroll(Step step) throws IOException {
    NodeEnrollment node = new NodeEnrollment(manager.orElseThrow(), hosts.of(step.host()), step);
    if (step.addsNode()) {
      node.join(Map.of(), false);
    }
    node.complete();
    remember(step, node.id());
    node.printReady();
  }

  private void remember(Step step, String nodeId) throws IOException {
    contexts.addNode(name, nodeId, hosts.of(step.host()).login(), step.manager());
  }

  @Override
  public void close() throws IOException {
    if (manager.isPresent()) {
      manager.get().api().close();
    }
  }
}
