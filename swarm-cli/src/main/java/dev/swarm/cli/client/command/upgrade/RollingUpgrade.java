package dev.swarm.cli.client.command.upgrade;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.node.Archive;
import dev.swarm.cli.client.command.node.Archives;
import dev.swarm.cli.terminal.Deadline;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.install.upgrade.UpgradeFacts;
import dev.swarm.core.install.upgrade.UpgradeFacts.Operations;
import dev.swarm.core.install.upgrade.UpgradeHealth;
import dev.swarm.core.install.upgrade.UpgradeNode;
import dev.swarm.core.install.upgrade.UpgradePlan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Stages a version on all hosts, and then swaps one host at a time, as {@link UpgradePlan} says.
 */
final class RollingUpgrade {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration OBSTACLE_WAIT = Duration.ofMinutes(1);
  private static final Duration FINAL_WATCH = Duration.ofSeconds(30);

  private final CommandContext context;
  private final UpgradeApi api;
  private final UpgradeHosts hosts;
  private final Set<String> skipped;
  private final String version;
  private final Duration timeout;

  /** The nodes that this run has swapped, each with its unlock key or an empty string. */
  private final Map<UpgradeNode, String> swapped = new LinkedHashMap<>();

  private String announcedObstacle = "";

  RollingUpgrade(
      CommandContext context,
      UpgradeHosts hosts,
      Set<String> skipped,
      String version,
      Duration timeout) {
    this.context = context;
    this.api = new UpgradeApi(context);
    this.hosts = hosts;
    this.skipped = skipped;
    this.version = version;
    this.timeout = timeout;
  }

  /** Upgrades the nodes of the plan that the user has seen. */
  void run(UpgradePlan shown, Archives archives) throws IOException {
    context.line("Checking the hosts …");
    hosts.connect(shown);
    Set<String> pending = stage(shown.order(), archives);
    UpgradePlan plan = plan();
    for (Optional<UpgradeNode> next = plan.next(pending);
        next.isPresent();
        next = plan.next(pending)) {
      upgrade(next.get());
      pending.remove(next.get().id());
      plan = plan();
    }
    if (!swapped.isEmpty()) {
      context.line("Watching the new daemons for " + FINAL_WATCH.toSeconds() + " s …");
      restoreIfAny(deadline(FINAL_WATCH).poll(this::exited, nodes -> !nodes.isEmpty()));
    }
    for (UpgradeNode node : swapped.keySet()) {
      hosts.of(node).clean();
    }
    summarize(plan, pending);
  }

  /** Returns the IDs of the nodes that run another build. */
  private Set<String> stage(List<UpgradeNode> nodes, Archives archives) throws IOException {
    Map<UpgradeNode, Archive> chosen = new LinkedHashMap<>();
    for (UpgradeNode node : nodes) {
      chosen.put(node, hosts.of(node).inspect(archives));
    }
    // An earlier client's swap may have changed a version.
    UpgradeFacts facts = awaitNoObstacle().facts();
    for (Map.Entry<UpgradeNode, Archive> each : chosen.entrySet()) {
      UpgradeNode node = facts.node(each.getKey().id()).orElse(each.getKey());
      context.line("Staging " + version + " on " + node.name() + " …");
      hosts.of(node).send(each.getValue(), node);
    }
    Set<String> pending = new HashSet<>();
    for (UpgradeNode node : nodes) {
      if (hosts.of(node).awaitStaged(context)) {
        pending.add(node.id());
      } else {
        context.line("Node " + node.name() + " already runs this build.");
      }
    }
    return pending;
  }

  private void upgrade(UpgradeNode node) throws IOException {
    UpgradeHost host = hosts.of(node);
    host.prepare(node, timeout);
    UpgradePlan plan = awaitNoObstacle();
    UpgradeCommand.refuse("upgrade", plan.refusal(version));
    if (!plan.isPinned()) {
      api.pin(plan.pin());
      context.line("Pinned the feature level at " + plan.pin().level() + ".");
    }
    String unlockKey = node.isManager() && plan.isAutolocked() ? api.unlockKey() : "";
    context.line("Restarting " + node.name() + " with " + version + " …");
    try {
      host.swap(unlockKey);
      Optional<String> regression = awaitReturn(plan.facts(), node);
      if (regression.isPresent()) {
        context.line("Restoring the previous version on " + node.name() + ": " + regression.get());
        host.revert(unlockKey);
        throw new IOException(regression.get() + "; the host runs its previous version again");
      }
    } catch (IOException e) {
      throw new IOException(
          "the upgrade stopped at node %s: %s\nUnless another client is upgrading, repeat the command to continue, or pass the archive of %s to return to it."
              .formatted(node.name(), Reason.of(e), plan.pin().from()),
          e);
    }
    swapped.put(node, unlockKey);
    context.line("Node " + node.name() + " runs " + version + ".");
  }

  private List<UpgradeNode> exited() throws IOException {
    List<UpgradeNode> exited = new ArrayList<>();
    for (UpgradeNode node : swapped.keySet()) {
      if (hosts.of(node).hasExited()) {
        exited.add(node);
      }
    }
    return exited;
  }

  /** Undoes all swaps of this run, because a build that crashes late would crash everywhere. */
  private void restoreIfAny(List<UpgradeNode> exited) throws IOException {
    if (exited.isEmpty()) {
      return;
    }
    String cause =
        "the upgrade stopped, because the new daemon exited on node " + exited.getFirst().name();
    if (wasFinished()) {
      throw new IOException(
          cause + "; another client has finished the upgrade, so the hosts keep " + version);
    }
    List<String> report = new ArrayList<>(List.of(cause + "; see its log"));
    for (UpgradeNode node :
        Stream.concat(exited.stream(), swapped.keySet().stream()).distinct().toList()) {
      context.line("Restoring the previous version on " + node.name() + " …");
      try {
        hosts.of(node).revert(swapped.getOrDefault(node, ""));
        report.add("Node " + node.name() + " runs its previous version again.");
      } catch (IOException e) {
        report.add(Reason.of(e));
      }
    }
    throw new IOException(String.join("\n", report));
  }

  private boolean wasFinished() {
    try {
      return !plan().isPinned();
    } catch (IOException e) {
      return false; // the managers may be what has exited
    }
  }

  private UpgradePlan plan() throws IOException {
    return new UpgradePlan(api.facts(), skipped);
  }

  private UpgradePlan awaitNoObstacle() throws IOException {
    Check last = deadline(OBSTACLE_WAIT).poll(this::check, check -> check.obstacle().isEmpty());
    UpgradeCommand.refuse("upgrade", last.obstacle());
    return last.plan();
  }

  private record Check(UpgradePlan plan, Optional<String> obstacle) {}

  private Check check() throws IOException {
    restoreIfAny(exited());
    Operations operations = api.operations();
    UpgradePlan plan = plan();
    Optional<String> obstacle = plan.obstacle(operations);
    if (obstacle.isPresent() && !obstacle.get().equals(announcedObstacle)) {
      announcedObstacle = obstacle.get();
      context.line("Waiting for up to a minute, because " + Printable.of(announcedObstacle));
    }
    return new Check(plan, obstacle);
  }

  /** Throws if the managers do not answer: the client's own network may be the cause. */
  private Optional<String> awaitReturn(UpgradeFacts before, UpgradeNode node) throws IOException {
    return deadline(timeout)
        .poll(
            () -> UpgradeHealth.regression(before, api.facts(), node.id(), version),
            Optional::isEmpty);
  }

  private Deadline deadline(Duration limit) {
    return Deadline.after(
        limit, POLL_INTERVAL, context.clientEnvironment().sleeper(), "the upgrade");
  }

  private void summarize(UpgradePlan plan, Set<String> pending) {
    List<String> others =
        plan.facts().nodes().stream()
            .filter(node -> pending.contains(node.id()) || !node.version().equals(version))
            .map(UpgradeNode::name)
            .sorted()
            .toList();
    context.line(
        "All nodes run "
            + version
            + (others.isEmpty() ? "." : ", except " + String.join(", ", others) + "."));
    if (plan.unfinished().isPresent()) {
      String from = plan.pin().from();
      context.line("To unpin the feature level, run 'swarm upgrade --finish'.");
      if (!from.equals(version)) {
        context.line(
            "Until then, this command can return to " + from + " with that version's archive.");
      }
    }
  }
}
