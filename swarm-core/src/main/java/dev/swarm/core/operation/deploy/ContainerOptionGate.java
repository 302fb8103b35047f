package dev.swarm.core.operation.deploy;

import dev.swarm.core.api.Privilege;
import dev.swarm.core.base.constraint.Constraint;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.service.SchedulingWarnings;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.StackRevision;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides which container options of a stack's service take effect, such as {@code shm_size} or
 * {@code devices}. {@code docker stack deploy} ignores those Compose keys, so a file that works
 * there may have them. Applying them must neither leave the service's tasks pending, nor restart a
 * service whose file has not changed.
 */
final class ContainerOptionGate {
  private final StackCluster cluster;
  private final ServiceSpec spec;
  private final Map<String, String> labels;
  private final boolean exists;
  private final Map<String, String> before;

  /**
   * The privileges that the service gets. It keeps those that it has, even while the nodes that
   * allow them are unavailable.
   */
  private final Set<Privilege> granted = EnumSet.noneOf(Privilege.class);

  ContainerOptionGate(StackCluster cluster, ServiceSpec spec, Optional<ServiceSpec> stored) {
    this.cluster = cluster;
    this.spec = spec;
    labels = new LinkedHashMap<>(spec.getAnnotations().getLabelsMap());
    exists = stored.isPresent();
    before = stored.map(old -> old.getAnnotations().getLabelsMap()).orElse(Map.of());
    granted.addAll(ContainerOption.privilegesIn(before));
    granted.retainAll(ContainerOption.privilegesIn(labels));
  }

  /**
   * Returns the labels to deploy, and warns about each option that does not take effect now.
   *
   * @throws RejectedException if a dropped option may be a restriction, without which the tasks
   *     would be less isolated
   */
  Map<String, String> labels() throws RejectedException {
    for (ContainerOption option : ContainerOption.values()) {
      if (option.in(labels).isEmpty()) {
        continue; // validation reports a malformed label
      }
      if (cluster.featureLevel() < FeatureLevel.MINIMUM) {
        drop(
            option,
            entry -> true,
            "it needs Swarm managers with feature level " + FeatureLevel.MINIMUM);
      } else {
        grant(option);
        defer(option);
      }
    }
    return labels;
  }

  private void grant(ContainerOption option) throws RejectedException {
    List<String> entries = option.in(labels);
    Set<Privilege> needed = EnumSet.copyOf(granted);
    entries.forEach(entry -> needed.addAll(option.privilegesOf(entry)));
    if (granted.containsAll(needed)) {
      return;
    }
    String setting =
        "--%s %s"
            .formatted(
                Privilege.DAEMON_OPTION,
                needed.stream().map(Privilege::key).collect(Collectors.joining(",")));
    List<Node> nodes = eligibleNodes();
    Predicate<String> privileged = entry -> !option.privilegesOf(entry).isEmpty();
    if (nodes.stream()
        .noneMatch(
            node -> node.isReady() && node.isActive() && SchedulingWarnings.allows(node, needed))) {
      drop(
          option,
          privileged,
          "no available node that meets its constraints has the daemon option " + setting);
    } else if (needsEveryNode()
        && !nodes.stream().allMatch(node -> SchedulingWarnings.allows(node, needed))) {
      drop(
          option,
          privileged,
          "set " + setting + " on all of its nodes, or constrain it to those that have it");
    } else {
      granted.addAll(needed);
    }
  }

  private List<Node> eligibleNodes() {
    try {
      List<Constraint> constraints =
          Constraint.parseAll(spec.getTask().getPlacement().getConstraintsList());
      return cluster.nodes().stream()
          .filter(ContainerOptionGate::runsContainers)
          .filter(node -> constraints.stream().allMatch(constraint -> constraint.matches(node)))
          .toList();
    } catch (Constraint.MalformedConstraintException e) {
      return List.of(); // validation reports the constraint
    }
  }

  private static boolean runsContainers(Node node) {
    List<String> runtimes =
        node.description().getEngine().getPluginsList().stream()
            .filter(plugin -> plugin.getType().equals(Node.RUNTIME_PLUGIN))
            .map(PluginDescription::getName)
            .toList();
    return runtimes.isEmpty()
        || runtimes.contains("container")
        || runtimes.contains(Node.ENGINE_AWAY);
  }

  /**
   * Whether all eligible nodes must allow a privilege. That is so if limiting the service to some
   * of them could leave tasks pending, or move a task away from its data.
   */
  private boolean needsEveryNode() {
    boolean several = spec.getReplicated().getReplicas() > 1;
    return ServiceMode.parse(spec).isGlobal()
        || labels.containsKey(PlacementRules.WITH_LABEL)
        || ((exists || several) && limitsTasksPerNode())
        || (exists && writesToItsNode());
  }

  private boolean limitsTasksPerNode() {
    return spec.getTask().getPlacement().getMaxReplicas() > 0
        || labels.containsKey(PlacementRules.CONFLICTS_LABEL)
        || spec.getEndpoint().getPortsList().stream()
            .anyMatch(port -> port.getPublishMode() == PortConfig.PublishMode.HOST);
  }

  private boolean writesToItsNode() {
    return spec.getTask().getContainer().getMountsList().stream()
        .anyMatch(mount -> mount.getType() != Mount.Type.TMPFS && !mount.getReadonly());
  }

  /**
   * Marks an option as deferred if the service was deployed while its Compose key was ignored. A
   * deferred option applies only to new tasks, so the running ones are not replaced.
   */
  private void defer(ContainerOption option) {
    String value = labels.getOrDefault(option.label(), "");
    if (value.isEmpty() || !ContainerOption.privilegesIn(Map.of(option.label(), value)).isEmpty()) {
      return;
    }
    boolean first = exists && !before.containsKey(option.label()) && keysWereIgnored();
    if (first || value.equals(before.get(option.deferredLabel()))) {
      labels.put(option.deferredLabel(), value);
    }
    if (first) {
      cluster.warn(
          ("service %1$s was deployed without %2$s, which only its next tasks get; to replace"
                  + " the tasks now, run 'swarm service update --force %1$s'")
              .formatted(spec.getAnnotations().getName(), composeKey(option)));
    }
  }

  /**
   * Whether the stack was deployed only by versions that ignored the keys for container options.
   * Every version that applies them records its deploys as revisions. A failed deploy does not
   * count, because it may have been rolled back to specs without the options.
   */
  private boolean keysWereIgnored() {
    return cluster.history().stream()
        .noneMatch(each ->
            each.getCause() == StackRevision.Cause.DEPLOY
                && each.getStatus() != StackRevision.Status.FAILED);
  }

  private void drop(ContainerOption option, Predicate<String> dropped, String why)
      throws RejectedException {
    List<String> entries = option.in(labels);
    if (entries.stream().filter(dropped).anyMatch(option::mayRestrict)) {
      throw new RejectedException(
          Refuse.precondition(
              "its %s cannot be applied: %s. To run the tasks without that restriction, remove it"
                  .formatted(composeKey(option), why)));
    }
    List<String> kept = entries.stream().filter(dropped.negate()).toList();
    labels.compute(option.label(), (key, _) -> kept.isEmpty() ? null : option.join(kept));
    cluster.warn(
        "ignoring %s of service %s: %s"
            .formatted(composeKey(option), spec.getAnnotations().getName(), why));
  }

  private static String composeKey(ContainerOption option) {
    return switch (option) {
      case SHM_SIZE -> "shm_size";
      case DEVICES -> "devices";
      case GPUS -> "the GPU reservation";
      case SECURITY_OPT -> "security_opt";
      case PRIVILEGED -> "privileged";
      case IPC -> "ipc";
      case PID -> "pid";
    };
  }
}
