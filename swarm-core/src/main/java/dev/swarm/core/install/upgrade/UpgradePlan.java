package dev.swarm.core.install.upgrade;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.install.upgrade.UpgradeFacts.Operations;
import dev.swarm.core.install.upgrade.UpgradeFacts.Replicas;
import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.spec.UpgradePin;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.NodeStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The order, the refusals and the pin of an upgrade. A client makes a new plan before each step, so
 * an interrupted upgrade needs no stored progress. See {@code docs/design/setup-and-upgrades.md}
 * for the invariants.
 *
 * @param skipped the IDs of the nodes that the user has excluded
 */
public record UpgradePlan(UpgradeFacts facts, Set<String> skipped) {
  /** The oldest daemon that an upgrade replaces. The earlier releases share one version number. */
  private static final String OLDEST_REPLACEABLE = "0.2.0";

  /** The first version with {@link FeatureLevel#MINIMUM}. */
  private static final String FIRST_WITH_MINIMUM_LEVEL = "0.4.0";

  /** The first version with {@link ClusterFeature#DATA_SAFETY}. */
  private static final String FIRST_WITH_DATA_SAFETY = "0.5.0";

  /** Returns the nodes whose daemons an upgrade replaces, in order. */
  public List<UpgradeNode> order() {
    return facts.nodes().stream()
        .filter(node -> exclusion(node).isEmpty())
        .sorted(
            Comparator.comparing(UpgradeNode::role)
                .thenComparing(UpgradeNode::name)
                .thenComparing(UpgradeNode::id))
        .toList();
  }

  /** Returns the first node in the order whose ID is {@code pending}. */
  public Optional<UpgradeNode> next(Set<String> pending) {
    return order().stream().filter(node -> pending.contains(node.id())).findFirst();
  }

  /** Describes each node that is not in the {@link #order}. */
  public List<String> exclusions() {
    return facts.nodes().stream()
        .flatMap(node -> exclusion(node).map(why -> "node " + node.name() + " " + why).stream())
        .sorted()
        .toList();
  }

  private Optional<String> exclusion(UpgradeNode node) {
    if (skipped.contains(node.id())) {
      return Optional.of("is named in --skip");
    }
    return switch (node.software()) {
      case DOCKER_ENGINE -> Optional.of("runs Docker Engine's swarm mode");
      case EMBEDDED -> Optional.of("is embedded in an application: upgrade that application");
      case DAEMON ->
          node.state() == NodeStatus.State.DOWN && !node.isManager()
              ? Optional.of("is Down: repeat the upgrade when it is back")
              : Optional.empty();
    };
  }

  /** Returns why the version cannot be installed in this swarm. */
  public Optional<String> refusal(String version) {
    if (facts.swarm().getFeatureLevel() < FeatureLevel.MINIMUM) {
      return Optional.of(refusalOfLevel());
    }
    if (order().isEmpty()) {
      return Optional.of("no Swarm daemon is left to upgrade: " + String.join("; ", exclusions()));
    }
    return order().stream()
        .filter(node -> Versions.isOlder(node.version(), OLDEST_REPLACEABLE))
        .findFirst()
        .map(node ->
            "node %s runs a version before %s: upgrade it by hand (see 'swarm node upgrade-order')"
                .formatted(node.name(), OLDEST_REPLACEABLE))
        .or(() -> refusalOfDowngrade(version));
  }

  private String refusalOfLevel() {
    String cause =
        "the swarm has feature level %d, but this client upgrades only swarms of level %d or higher"
            .formatted(FeatureLevel.said(facts.swarm().getFeatureLevel()), FeatureLevel.MINIMUM);
    boolean onlyPinned =
        facts.swarm().getFeatureLevelMax() != 0
            && facts.managers().stream()
                .noneMatch(node -> Versions.isOlder(node.version(), FIRST_WITH_MINIMUM_LEVEL));
    if (onlyPinned) {
      return cause
          + ": unpin the level with 'swarm upgrade --finish', or remove your own pin with 'swarm"
          + " update --feature-level newest'";
    }
    return """
    %s. Either:
      - upgrade release by release until all managers run %s, each time with that release's client; or
      - upgrade all managers at once: stop their daemons, install the new version on each, and start them.
        That cannot be undone. Then repeat this command for the workers.\
    """
        .formatted(cause, FIRST_WITH_MINIMUM_LEVEL);
  }

  private Optional<String> refusalOfDowngrade(String version) {
    UpgradePin pin = pin();
    if (Versions.isOlder(version, pin.from())) {
      return Optional.of(
          "version %s may be unable to read the swarm's data, which has feature level %d: install %s or later"
              .formatted(version, pin.level(), pin.from()));
    }
    return Optional.empty();
  }

  /** Returns why no daemon may restart now. The cause may pass by itself. */
  public Optional<String> obstacle(Operations operations) {
    for (UpgradeNode node : facts.managers()) {
      if (!facts.serving().contains(node.id()) && !skipped.contains(node.id())) {
        return Optional.of(
            "manager %s does not serve requests: start, unlock or demote it, or pass --skip for it"
                .formatted(node.name()));
      }
    }
    int managers = facts.managers().size();
    int serving = facts.serving().size();
    if (serving < managers
        && serving - 1 <= managers / 2
        && order().stream().anyMatch(UpgradeNode::isManager)) {
      return Optional.of(
          "only %d of %d managers serve requests, so a restart would lose the quorum: repair or demote the others"
              .formatted(serving, managers));
    }
    return order().stream()
        .filter(node -> !node.isReady())
        .findFirst()
        .map(node -> "node " + node.name() + " is not Ready: wait for it, or pass --skip for it")
        .or(() -> running(operations));
  }

  private static Optional<String> running(Operations operations) {
    if (operations.backup()) {
      return Optional.of("a backup or restore is running: wait for it (see 'swarm backup ls')");
    }
    if (operations.maintenance()) {
      return Optional.of(
          "host maintenance is running: wait for it, or run 'swarm node maintain --abort'");
    }
    return operations.deployingStacks().stream()
        .findFirst()
        .map(stack ->
            "stack %s is being deployed: wait for it, or run 'swarm stack cancel %s'"
                .formatted(stack, stack));
  }

  /**
   * Describes the last step, if the swarm has a proxy: each version writes its own configuration.
   */
  public Optional<String> proxyReplacement(String version) {
    if (order().stream().noneMatch(UpgradeNode::isManager)
        || facts.services().stream()
            .map(Replicas::service)
            .noneMatch(ProxyObject.SERVICE::equals)) {
      return Optional.empty();
    }
    boolean sameVersion =
        facts.managers().stream().allMatch(node -> node.version().equals(version));
    return Optional.of(
        "The leader then %s the HTTPS proxy's tasks, and starts the new ones first. The old tasks finish their connections, for up to an hour."
            .formatted(sameVersion ? "may replace" : "replaces"));
  }

  /** Whether the upgrade's end brings the waits of {@link DataWaitForecast}. */
  public boolean addsDataWaits(String version) {
    return !ClusterFeature.DATA_SAFETY.isIn(facts.swarm().getFeatureLevel())
        && !Versions.isOlder(version, FIRST_WITH_DATA_SAFETY);
  }

  /** Returns the side effects of the daemons' restarts. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (order().stream().anyMatch(UpgradeNode::isManager)) {
      if (facts.managers().size() < 3) {
        warnings.add(
            "with fewer than three managers, the swarm accepts no changes while a manager"
                + " restarts; tasks keep running");
      }
      if (isAutolocked()) {
        warnings.add(
            "autolock is on: the upgrade unlocks each manager, but you need the key if a host"
                + " fails meanwhile ('swarm unlock-key' shows it)");
      }
    }
    String fenced =
        facts.services().stream()
            .filter(Replicas::stopsOnDisconnect)
            .map(Replicas::service)
            .collect(Collectors.joining(", "));
    if (!fenced.isEmpty()) {
      warnings.add("the tasks of services with --on-disconnect may restart: " + fenced);
    }
    return warnings;
  }

  public boolean isAutolocked() {
    return facts.swarm().getSpec().getEncryptionConfig().getAutoLockManagers();
  }

  /** Returns the record of the unfinished upgrade, if there is one. */
  public Optional<UpgradePin> unfinished() {
    return UpgradePin.of(facts.swarm().getSpec().getAnnotations());
  }

  /** Returns the pin that must be stored before a daemon is replaced. */
  public UpgradePin pin() {
    int level = facts.swarm().getFeatureLevel();
    String from =
        unfinished()
            .filter(pin -> pin.level() == level)
            .map(UpgradePin::from)
            .or(() ->
                facts.managers().stream()
                    .filter(manager -> facts.serving().contains(manager.id()))
                    .map(UpgradeNode::version)
                    .min(Versions.ORDER))
            .or(() -> facts.managers().stream().map(UpgradeNode::version).max(Versions.ORDER))
            .orElse(FIRST_WITH_MINIMUM_LEVEL);
    return new UpgradePin(from, level, usersLimit());
  }

  public boolean isPinned() {
    Cluster swarm = facts.swarm();
    return unfinished().equals(Optional.of(pin()))
        && swarm.getFeatureLevelMax() == swarm.getFeatureLevel();
  }

  /**
   * Returns the limit of the feature level that the user set before or during the upgrade, or 0.
   */
  public int usersLimit() {
    int limit = facts.swarm().getFeatureLevelMax();
    return unfinished()
        .filter(pin -> pin.level() == limit)
        .map(UpgradePin::formerLimit)
        .orElse(limit);
  }

  /** Returns the names of the managers whose older versions may keep the feature level low. */
  public List<String> olderManagers() {
    String newest =
        facts.managers().stream().map(UpgradeNode::version).max(Versions.ORDER).orElse("");
    return facts.managers().stream()
        .filter(manager -> !manager.version().equals(newest))
        .map(UpgradeNode::name)
        .sorted()
        .toList();
  }

  /** Returns why the pin must stay. */
  public Optional<String> refusalToFinish() {
    List<UpgradeNode> nodes = order();
    String newest = nodes.stream().map(UpgradeNode::version).max(Versions.ORDER).orElse("");
    for (UpgradeNode node : nodes) {
      if (!node.version().equals(newest)) {
        return Optional.of(
            "node %s runs version %s, but others run %s: repeat 'swarm upgrade', or pass --skip for it"
                .formatted(node.name(), node.version(), newest));
      }
      // Its host may be about to restore the previous version.
      if (!node.isReady() || (node.isManager() && !facts.serving().contains(node.id()))) {
        return Optional.of(
            "node %s is not Ready: wait for it, or pass --skip for it".formatted(node.name()));
      }
    }
    return Optional.empty();
  }
}
