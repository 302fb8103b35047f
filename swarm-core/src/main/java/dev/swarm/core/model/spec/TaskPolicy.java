package dev.swarm.core.model.spec;

import dev.swarm.core.api.Privilege;
import dev.swarm.core.base.constraint.Constraint;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.base.template.TaskContext;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.GenericResource;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Placement;
import docker.swarmkit.v1.PlacementPreference;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.TaskSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The part of a task spec that scheduling and restarts use, parsed once per service version.
 *
 * @param nanoCpus reserved, in billionths of a processor
 * @param memoryBytes reserved
 * @param generic the reserved count of each kind of generic resource; usually empty
 * @param spreadLabels descriptors of spread preferences, outermost first
 * @param maxReplicas per node; 0 means unlimited
 * @param hostPorts all published ports; the task binds them on a node without the routing mesh
 * @param fixedPorts the host-mode ports, which the task binds on any node
 * @param plugins the volume drivers, log drivers, mount types and privileges that the node must
 *     offer
 * @param runtime {@code container} or the kind of a generic runtime
 * @param usesHostAddresses whether a port is published on one host address
 */
public record TaskPolicy(
    long nanoCpus,
    long memoryBytes,
    Map<String, Integer> generic,
    List<Constraint> constraints,
    List<String> spreadLabels,
    List<Platform> platforms,
    int maxReplicas,
    List<NodePort> hostPorts,
    List<NodePort> fixedPorts,
    List<PluginDescription> plugins,
    String runtime,
    RestartPolicy restart,
    boolean usesHostAddresses) {

  public static final String CONTAINER = "container";

  /** The plugin that the Swarm daemon advertises if its engine supports image mounts. */
  public static final PluginDescription IMAGE_MOUNTS = plugin("Mount", "image");

  /**
   * Marks a task that has a pushed image. A node's feature level shows whether it supports that.
   */
  public static final PluginDescription PUSHED_IMAGES = plugin("Image", "pushed");

  private static final int GENERIC_MAX = Integer.MAX_VALUE / 2;

  /**
   * Extracts the scheduling and restart settings from a task spec and its published ports. Must
   * succeed for every spec that passed validation.
   */
  public static TaskPolicy parse(TaskSpec spec, Endpoint endpoint) {
    Resources reserved = spec.getResources().getReservations();
    Placement placement = spec.getPlacement();
    return new TaskPolicy(
        reserved.getNanoCpus(),
        reserved.getMemoryBytes(),
        generic(reserved),
        constraints(placement),
        placement.getPreferencesList().stream()
            .filter(PlacementPreference::hasSpread)
            .map(preference -> preference.getSpread().getSpreadDescriptor())
            .toList(),
        List.copyOf(placement.getPlatformsList()),
        Counts.of(placement.getMaxReplicas()),
        ports(endpoint, false),
        ports(endpoint, true),
        plugins(spec),
        spec.hasGeneric() ? spec.getGeneric().getKind() : CONTAINER,
        RestartPolicy.parse(spec),
        HostAddresses.anyIn(endpoint.getPortsList()));
  }

  /** Whether the task reserves CPU, memory or generic resources. */
  public boolean reserves() {
    return nanoCpus > 0 || memoryBytes > 0 || !generic.isEmpty();
  }

  /**
   * Returns a copy with the constraints, spread preferences, platforms and per-node replica limit
   * of {@code today}.
   */
  public TaskPolicy withPlacementOf(TaskPolicy today) {
    return new TaskPolicy(
        nanoCpus,
        memoryBytes,
        generic,
        today.constraints,
        today.spreadLabels,
        today.platforms,
        today.maxReplicas,
        hostPorts,
        fixedPorts,
        plugins,
        runtime,
        restart,
        usesHostAddresses);
  }

  /** Returns a policy for tasks that also need a node that allows {@code privileges}. */
  public TaskPolicy needing(Set<Privilege> privileges) {
    return needingPlugins(
        privileges.stream().sorted().map(p -> plugin(Privilege.PLUGIN_TYPE, p.key())).toList());
  }

  /** Returns a policy for tasks that also need a node that offers {@code more}. */
  public TaskPolicy needingPlugins(List<PluginDescription> more) {
    if (more.isEmpty()) {
      return this;
    }
    List<PluginDescription> needed = new ArrayList<>(plugins);
    needed.addAll(more);
    return new TaskPolicy(
        nanoCpus,
        memoryBytes,
        generic,
        constraints,
        spreadLabels,
        platforms,
        maxReplicas,
        hostPorts,
        fixedPorts,
        List.copyOf(needed),
        runtime,
        restart,
        usesHostAddresses);
  }

  /**
   * Returns the ports that a task binds on its node: only host-mode ports if the node supports
   * overlay networks, otherwise all.
   */
  public List<NodePort> portsOn(boolean supportsOverlays) {
    return supportsOverlays ? fixedPorts : hostPorts;
  }

  private static Map<String, Integer> generic(Resources reserved) {
    if (reserved.getGenericCount() == 0) {
      return Map.of();
    }
    Map<String, Integer> wanted = new TreeMap<>();
    for (GenericResource resource : reserved.getGenericList()) {
      wanted.merge(
          resource.getDiscreteResourceSpec().getKind(),
          Math.clamp(resource.getDiscreteResourceSpec().getValue(), 0, GENERIC_MAX),
          (a, b) -> Math.min(a + b, GENERIC_MAX));
    }
    return Collections.unmodifiableMap(wanted);
  }

  private static List<Constraint> constraints(Placement placement) {
    try {
      return Constraint.parseAll(placement.getConstraintsList());
    } catch (Constraint.MalformedConstraintException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  // Without a routing mesh an ingress port is bound where the task runs, as a host port is.
  private static List<NodePort> ports(Endpoint endpoint, boolean fixedOnly) {
    // The ingress network forwards a task's host ports by number, whatever their address.
    boolean byAddress =
        endpoint.getPortsList().stream()
            .allMatch(port -> port.getPublishMode() == PortConfig.PublishMode.HOST);
    List<NodePort> ports = new ArrayList<>();
    for (PortConfig port : endpoint.getPortsList()) {
      boolean counts = !fixedOnly || port.getPublishMode() == PortConfig.PublishMode.HOST;
      if (port.getPublishedPort() != 0 && counts) {
        ports.add(
            new NodePort(
                port.getPublishedPort(), port.getProtocol(), byAddress ? port.getHostIp() : ""));
      }
    }
    return List.copyOf(ports);
  }

  private static List<PluginDescription> plugins(TaskSpec spec) {
    List<PluginDescription> needed = new ArrayList<>();
    for (Mount mount : spec.getContainer().getMountsList()) {
      String driver = mount.getVolumeOptions().getDriverConfig().getName();
      if (mount.getType() == Mount.Type.VOLUME && !driver.isEmpty() && !driver.equals("local")) {
        needed.add(plugin("Volume", driver));
      }
      if (mount.getType() == Mount.Type.IMAGE) {
        needed.add(IMAGE_MOUNTS);
      }
    }
    if (PushedReference.isPushed(spec.getContainer().getImage())
        || spec.getContainer().getMountsList().stream()
            .anyMatch(mount ->
                mount.getType() == Mount.Type.IMAGE
                    && PushedReference.isPushed(mount.getSource()))) {
      needed.add(PUSHED_IMAGES);
    }
    if (spec.getContainer().getMountsList().stream().anyMatch(ProjectLabels::isFile)) {
      needed.add(ProjectLabels.PLUGIN);
    }
    if (SecretVariables.needPlugin(spec)) {
      needed.add(SecretVariables.PLUGIN);
    }
    if (LifecycleHooks.anyIn(spec.getContainer())) {
      needed.add(LifecycleHooks.PLUGIN);
    }
    if (LifecycleHooks.anyPrivileged(spec.getContainer())) {
      needed.add(plugin(Privilege.PLUGIN_TYPE, Privilege.PRIVILEGED.key()));
    }
    if (TaskContext.needsInstance(spec.getContainer())) {
      needed.add(TaskContext.INSTANCE_PLUGIN);
    }
    String logDriver = spec.getLogDriver().getName();
    if (!logDriver.isEmpty() && !logDriver.equals("none")) {
      needed.add(plugin("Log", logDriver));
    }
    return List.copyOf(needed);
  }

  private static PluginDescription plugin(String type, String name) {
    return PluginDescription.newBuilder().setType(type).setName(name).build();
  }
}
