package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.cluster.SwarmSpecFlags;
import dev.swarm.cli.client.command.context.ContextCommands;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ConfirmationPrompt;
import dev.swarm.cli.client.render.SetupPlanFormatter;
import dev.swarm.cli.connection.SshTarget;
import dev.swarm.cli.connection.context.ContextStore;
import dev.swarm.cli.connection.context.SshLogin;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.Terminal;
import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.install.setup.HostFacts;
import dev.swarm.core.install.setup.SetupPlan;
import dev.swarm.core.install.setup.SetupPlanner;
import dev.swarm.core.install.setup.SetupRequest;
import dev.swarm.core.net.Subnet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Implements {@code swarm setup}, which makes hosts the nodes of a swarm over SSH. */
public final class SetupCommand {
  static final Flag INSTALL_DOCKER =
      Flag.toggle(
          "install-docker", "Install Docker Engine and the network tools with apt if missing");

  /** A pool needs a /24 for the ingress network, and at least one more. */
  private static final int POOL_BITS_MAX = 23;

  private SetupCommand() {}

  public static Command command() {
    return Command.of(
        "setup",
        "NAME [ssh://[USER@]MANAGER[:PORT]...]",
        1,
        Command.ANY,
        "Install Swarm on hosts over SSH, form a swarm, and store its context",
        List.of(
            Archives.FLAG,
            SwarmSpecFlags.DATA_PATH_ENCRYPTION,
            Flag.value(
                "default-addr-pool",
                "cidr",
                "Address pool of a new swarm (default: a range that no host has a route to)"),
            SshFlags.IDENTITY,
            INSTALL_DOCKER,
            Flag.list(
                "interface",
                "list",
                "Interface or subnet for traffic between nodes (default: the shared private"
                    + " network)"),
            Flag.list("worker", "list", "Host to add as a worker (ssh://[USER@]HOST[:PORT])"),
            Flag.toggle("yes", "Do not prompt for confirmation").withLetter('y')),
        SetupCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    String name = operands.getFirst();
    ContextStore contexts = new ContextStore(context.clientEnvironment().environment());
    var _ = contexts.directory(name); // validates the name
    List<String> managers = operands.subList(1, operands.size());
    List<SshLogin> logins =
        logins(managers, flags, contexts.names().contains(name) ? contexts.logins(name) : Map.of());
    Optional<Subnet> pool = flags.value("default-addr-pool", SetupCommand::pool);
    Optional<DataPathEncryption> encryption = SwarmSpecFlags.dataPathEncryption(flags);
    Archives archives = Archives.read(flags);

    try (HostSessions hosts = new HostSessions();
        SetupRunner runner = new SetupRunner(context, hosts, contexts, name)) {
      hosts.open(context, logins);
      List<HostFacts> facts = hosts.inspect();
      SetupRequest request =
          new SetupRequest(
              facts.subList(0, managers.size()),
              facts.subList(managers.size(), facts.size()),
              archives.distributions(),
              flags.on(INSTALL_DOCKER.name()),
              flags.all("interface"),
              pool,
              encryption);
      SetupPlan plan = SetupPlanner.setup(request, runner.findSwarm(facts));
      accept(context, plan);
      if (runner.replacesContext()) {
        context.warn(
            "WARNING: no host of context %s is in its swarm any more, so the context will refer to another swarm; to recover the former swarm instead, use 'swarm restore'"
                .formatted(name));
      }
      if (plan.changesNothing() && !runner.replacesContext()) {
        context.line("All hosts are already nodes of the swarm.");
      } else {
        context.print(SetupPlanFormatter.render(name, plan));
        confirm(context, flags);
      }
      try {
        runner.execute(plan, archives);
      } catch (IOException e) {
        throw new IOException(
            Reason.of(e) + "\nFix the cause, and repeat the command to continue.", e);
      }
      ContextCommands.select(context, name);
      context.line("The swarm is set up, and the current context is " + name + ".");
      plan.formerMembers().forEach(former -> context.warn(SetupPlanFormatter.remainder(former)));
    }
    return 0;
  }

  private static void confirm(CommandContext context, ParsedFlags flags) throws IOException {
    if (flags.on("yes")) {
      return;
    }
    if (!Terminal.current().suppliesInput()) {
      throw new IOException(
          "cannot ask for confirmation, because standard input is not a terminal: add --yes."
              + " Nothing was changed.");
    }
    if (!ConfirmationPrompt.confirm(context, "Continue?")) {
      throw new IOException("cancelled: nothing was changed");
    }
  }

  /** Throws a plan's refusals, or prints its warnings. */
  static void accept(CommandContext context, SetupPlan plan) throws IOException {
    if (!plan.refusals().isEmpty()) {
      throw new IOException(SetupPlanFormatter.refusal(plan.refusals()));
    }
    plan.warnings().forEach(warning -> context.warn("WARNING: " + warning));
  }

  /** Without {@code --identity}, a known host keeps its stored key. */
  private static List<SshLogin> logins(
      List<String> managers, ParsedFlags flags, Map<String, SshLogin> stored) {
    List<SshLogin> logins = new ArrayList<>();
    for (String url : Stream.concat(managers.stream(), flags.all("worker").stream()).toList()) {
      SshTarget target = target("setup", url);
      SshLogin login =
          stored.values().stream()
              .filter(known -> known.target().equals(target) && !flags.has("identity"))
              .findFirst()
              .orElse(SshLogin.of(target, flags.text("identity")));
      if (logins.contains(login)) {
        throw UsageError.conflict(url + " is named twice: name each host once");
      }
      logins.add(login);
    }
    if (logins.isEmpty()) {
      throw UsageError.conflict(
          "'swarm setup' needs a host, such as ssh://root@HOST, after the name");
    }
    return logins;
  }

  static SshTarget target(String command, String url) {
    try {
      return SshTarget.parse(url);
    } catch (IllegalArgumentException e) {
      throw UsageError.conflict("'swarm " + command + "' takes " + e.getMessage());
    }
  }

  private static Subnet pool(String text) {
    return Subnet.parse(text)
        .filter(pool -> pool.isIpv4() && pool.bits() <= POOL_BITS_MAX)
        .orElseThrow(() ->
            new InvalidValueException(
                "an IPv4 subnet larger than /24, such as 10.20.0.0/16", text));
  }
}
