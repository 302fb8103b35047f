package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.cluster.SwarmUpdateCommand;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.context.ClientContext;
import dev.swarm.cli.connection.context.ContextStore;
import dev.swarm.cli.connection.context.SshLogin;
import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.install.setup.FormerMember;
import dev.swarm.core.install.setup.HostFacts;
import dev.swarm.core.install.setup.SetupPlan;
import dev.swarm.core.install.setup.SetupPlan.Action;
import dev.swarm.core.install.setup.SetupPlan.Step;
import dev.swarm.core.install.setup.SwarmFacts;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Finds the swarm of {@code swarm setup}, executes the plan, and records each node's login. */
final class SetupRunner implements Closeable {
  private static final Duration DEMOTION_TIMEOUT = Duration.ofMinutes(1);

  private final CommandContext terminal;
  private final HostSessions hosts;
  private final ContextStore contexts;
  private final String name;
  private Optional<CommandContext> manager = Optional.empty();

  /** Whether the stored context must forget its swarm, because none of its hosts is in it. */
  private boolean replacesContext;

  SetupRunner(CommandContext terminal, HostSessions hosts, ContextStore contexts, String name) {
    this.terminal = terminal;
    this.hosts = hosts;
    this.contexts = contexts;
    this.name = name;
  }

  /** Returns the swarm of the stored context or, without one, that of the named managers. */
  SwarmFacts findSwarm(List<HostFacts> facts) throws IOException {
    if (!contexts.names().contains(name)) {
      return swarmOf(managers(facts, _ -> true), Map.of());
    }
    ClientContext stored = contexts.load(name);
    ClientContext known = managers(facts, stored.logins()::containsKey);
    if (!known.hosts().isEmpty()) {
      return swarmOf(known, stored.logins());
    }
    try {
      return swarmOfContext(stored);
    } catch (IOException | IllegalArgumentException e) {
      if (hasLostAllHosts(stored, facts)) {
        replacesContext = true;
        return swarmOf(managers(facts, _ -> true), Map.of());
      }
      throw new IOException(
          ("context %1$s already exists, but its swarm does not answer: %2$s\n"
                  + "To create a new swarm, choose another name, or run 'swarm context rm --force"
                  + " %1$s'.")
              .formatted(name, Reason.of(e)),
          e);
    }
  }

  boolean replacesContext() {
    return replacesContext;
  }

  private ClientContext managers(List<HostFacts> facts, Predicate<String> nodeIds) {
    ClientContext named = ClientContext.EMPTY;
    for (HostFacts host : facts) {
      String id = host.daemon().nodeId();
      if (host.daemon().state() == HostFacts.State.MANAGER && nodeIds.test(id)) {
        named = named.withNode(id, hosts.of(host).login(), true);
      }
    }
    return named;
  }

  private SwarmFacts swarmOf(ClientContext managers, Map<String, SshLogin> logins)
      throws IOException {
    close();
    if (managers.hosts().isEmpty()) {
      return SwarmFacts.NONE;
    }
    connect(managers);
    return SwarmFactsReader.read(manager.orElseThrow(), logins);
  }

  /** An older client's context has no ID, so only its nodes show whose manager has answered. */
  private SwarmFacts swarmOfContext(ClientContext stored) throws IOException {
    SwarmFacts swarm = swarmOf(stored, stored.logins());
    if (stored.swarmId().isEmpty()
        && stored.tls().isEmpty()
        && !stored.logins().isEmpty()
        && stored.logins().keySet().stream().allMatch(id -> swarm.member(id).isEmpty())) {
      throw new IOException("a host of another swarm has answered: name one of the managers");
    }
    return swarm;
  }

  /** Whether the command names every host of the context, and none is the node that it was. */
  private boolean hasLostAllHosts(ClientContext stored, List<HostFacts> facts) {
    return stored.tls().isEmpty()
        && !stored.logins().isEmpty()
        && facts.stream()
            .filter(host -> !stored.logins().containsKey(host.daemon().nodeId()))
            .map(host -> hosts.of(host).login().target().url())
            .toList()
            .containsAll(stored.hosts());
  }

  private void connect(ClientContext swarm) {
    ApiClient api = new ApiClient(swarm.endpoint());
    manager = Optional.of(new CommandContext(api, terminal.clientEnvironment()));
  }

  void execute(SetupPlan plan, Archives archives) throws IOException {
    // A dead voter could deny the quorum that a promotion needs.
    for (FormerMember former : plan.demotions()) {
      demote(former.node());
    }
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
    forgetFormerMembers();
    OverlayPathCheck.run(manager.orElseThrow());
  }

  private void demote(SwarmFacts.Member node) throws IOException {
    terminal.line("Demoting the former manager " + node.hostname() + " (" + node.id() + ") …");
    CommandContext swarm = manager.orElseThrow();
    NodeUpdateCommand.change(
        swarm, node.id(), swarm.node(node.id()), spec -> spec.setDesiredRole(NodeRole.WORKER));
    DaemonPoller poller = new DaemonPoller(swarm, "the demotion");
    if (!poller
        .deadline(DEMOTION_TIMEOUT)
        .await(() -> !poller.retry(() -> ApiObjects.node(swarm, node.id())).hasManagerStatus())) {
      throw new IOException(
          "node %s did not leave the Raft group within %d s: see 'swarm health'"
              .formatted(node.id(), DEMOTION_TIMEOUT.toSeconds()));
    }
  }

  private void forgetFormerMembers() throws IOException {
    Set<String> nodeIds = new HashSet<>();
    Set<String> managerIds = new HashSet<>();
    for (Node node : ApiObjects.nodes(manager.orElseThrow())) {
      nodeIds.add(node.getId());
      if (node.hasManagerStatus()) {
        managerIds.add(node.getId());
      }
    }
    contexts.change(name, context -> context.retaining(nodeIds, managerIds));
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
    String nodeId = first.init(step.address(), plan.pool().orElseThrow());
    connect(ClientContext.EMPTY.withNode(nodeId, first.login(), true));
    remember(step, nodeId);
    setEncryption(plan.encryption().orElseThrow());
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

  /** Replaces the first node's own decision. An older version has no such setting. */
  private void setEncryption(DataPathEncryption planned) throws IOException {
    CommandContext swarm = manager.orElseThrow();
    JsonNode current = swarm.swarm();
    if (SwarmFactsReader.encryption(current).filter(setting -> setting != planned).isPresent()) {
      SwarmUpdateCommand.change(
          swarm,
          current,
          spec -> spec.getAnnotationsBuilder().putLabels(DataPathEncryption.LABEL, planned.text()),
          UnaryOperator.identity());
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
    String swarmId = manager.orElseThrow().swarm().path("ID").asText();
    SshLogin login = hosts.of(step.host()).login();
    boolean replaces = replacesContext;
    contexts.change(
        name,
        stored ->
            (replaces ? ClientContext.EMPTY : stored)
                .forSwarm(swarmId)
                .withNode(nodeId, login, step.manager()));
    replacesContext = false;
  }

  @Override
  public void close() throws IOException {
    if (manager.isPresent()) {
      manager.get().api().close();
      manager = Optional.empty();
    }
  }
}
