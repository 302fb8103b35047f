package dev.swarm.cli.client.command.upgrade;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ConfirmationPrompt;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.node.Archives;
import dev.swarm.cli.client.command.node.SshFlags;
import dev.swarm.cli.client.command.node.SshOptions;
import dev.swarm.cli.connection.SshTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.install.upgrade.DataWaitForecast;
import dev.swarm.core.install.upgrade.UpgradeFacts;
import dev.swarm.core.install.upgrade.UpgradeNode;
import dev.swarm.core.install.upgrade.UpgradePlan;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Implements {@code swarm upgrade}. */
public final class UpgradeCommand {
  /** Leaves time to restore the previous version before the node is Down, after 60 s. */
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

  private UpgradeCommand() {}

  public static Command command() {
    return Command.of(
        "upgrade",
        "[ssh://[USER@]HOST[:PORT]...]",
        0,
        Command.ANY,
        "Upgrade Swarm on all nodes over SSH, while tasks keep running",
        List.of(
            Archives.FLAG,
            Flag.toggle(
                "finish", "Unpin the feature level, which rules out a return to the old version"),
            SshFlags.IDENTITY,
            Flag.list("skip", "node", "Leave out a node"),
            SshFlags.HOST,
            SshFlags.PORT,
            SshFlags.USER,
            Flag.value(
                    "timeout",
                    "duration",
                    "Time for a node to return before it gets its previous version back")
                .withDefault(TIMEOUT.toSeconds() + "s"),
            Flag.toggle("yes", "Do not ask for confirmation")),
        UpgradeCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    if (!flags.on("finish")) {
      upgrade(context, flags, operands.stream().map(UpgradeCommand::target).toList());
    } else if (flags.has("archive") || !operands.isEmpty()) {
      throw UsageError.conflict(
          "--finish takes no archive or host: upgrade first, and then finish");
    } else {
      finish(context, plan(context, flags));
    }
    return 0;
  }

  private static SshTarget target(String operand) {
    try {
      return SshTarget.parse(operand);
    } catch (IllegalArgumentException e) {
      throw UsageError.conflict("'swarm upgrade' takes " + e.getMessage());
    }
  }

  private static Duration timeout(String text) {
    Duration timeout = Duration.ofNanos(DurationParser.parseNanos(text));
    if (timeout.toSeconds() < 1 || timeout.compareTo(TIMEOUT_MAX) > 0) {
      throw new InvalidValueException("a duration from 1s to 1h", text);
    }
    return timeout;
  }

  private static void upgrade(CommandContext context, ParsedFlags flags, List<SshTarget> named)
      throws IOException {
    Duration timeout = flags.value("timeout", UpgradeCommand::timeout).orElse(TIMEOUT);
    SshOptions ssh = SshFlags.read(flags);
    Archives archives = Archives.read(flags);
    if (archives.distributions().isEmpty()) {
      throw new IOException(
          "cannot upgrade: this client does not include the daemon; add --archive with the new"
              + " version's .tar.gz or .deb file");
    }
    String version = archives.distributions().getFirst().version();
    UpgradePlan plan = plan(context, flags);
    refuse("upgrade", plan.refusal(version));

    context.line("Version " + version + " will be installed in this order:");
    for (UpgradeNode node : plan.order()) {
      context.line(
          "  %s (%s, runs %s)"
              .formatted(node.name(), node.role().name().toLowerCase(Locale.ROOT), node.version()));
    }
    plan.proxyReplacement(version).ifPresent(context::line);
    if (plan.addsDataWaits(version)) {
      printDataWaits(context, plan);
    }
    plan.exclusions().forEach(exclusion -> context.warn("Not included: " + exclusion));
    plan.warnings().forEach(warning -> context.warn("WARNING: " + warning));
    if (DataPrompt.of(context, flags).mayAsk()
        && !ConfirmationPrompt.confirm(context, "Continue?")) {
      throw new IOException("cancelled: no host was changed");
    }
    try (UpgradeHosts hosts = new UpgradeHosts(context, ssh, named)) {
      new RollingUpgrade(context, hosts, plan.skipped(), version, timeout).run(plan, archives);
    }
  }

  private static void printDataWaits(CommandContext context, UpgradePlan plan) throws IOException {
    List<String> waiting =
        new DataWaitForecast(
                plan.facts().swarm().getSpec().getAnnotations(), ApiObjects.nodes(context))
            .waiting(new UpgradeApi(context).services());
    if (!waiting.isEmpty()) {
      context.line("After 'swarm upgrade --finish', " + DataWaitForecast.WAITS + ":");
      waiting.forEach(service -> context.line("  " + service));
      context.line(DataWaitForecast.REMEDY);
    }
    context.line(DataWaitForecast.IMAGE_VOLUMES);
  }

  private static UpgradePlan plan(CommandContext context, ParsedFlags flags) throws IOException {
    UpgradeFacts facts = new UpgradeApi(context).facts();
    Set<String> skipped = new HashSet<>();
    for (String node : flags.all("skip")) {
      skipped.add(ApiObjects.node(context, context.nodeReference(node)).getId());
    }
    return new UpgradePlan(facts, skipped);
  }

  private static void finish(CommandContext context, UpgradePlan plan) throws IOException {
    if (plan.unfinished().isEmpty()) {
      context.line("There is no upgrade to finish.");
    } else {
      refuse("finish the upgrade", plan.refusalToFinish());
      plan.exclusions().forEach(exclusion -> context.warn("Not checked: " + exclusion));
      new UpgradeApi(context).unpin(plan.usersLimit());
      context.line("The upgrade is finished.");
      for (String manager : plan.olderManagers()) {
        context.warn(
            "WARNING: the new features stay off until manager "
                + manager
                + " is upgraded or demoted");
      }
    }
    if (plan.usersLimit() != 0) {
      context.line(
          "Your own pin limits the feature level to %d. To remove it, run 'swarm update --feature-level newest'."
              .formatted(plan.usersLimit()));
    }
  }

  static void refuse(String operation, Optional<String> reason) throws IOException {
    if (reason.isPresent()) {
      throw new IOException("cannot " + operation + ": " + reason.get());
    }
  }
}
