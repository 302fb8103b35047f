package dev.swarm.core.operation.deploy;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.ProjectDefault;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.model.spec.Storage;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the {@linkplain ProjectDefault update settings} that a project's file omits. An update
 * starts the new task before it stops the old one if the service gets requests from outside, and
 * two of its tasks can safely run together.
 *
 * <p>For a sidecar that gets requests through its owner's network, the only default is the
 * automatic rollback. Its old and new tasks would share that network, and compete for the same
 * ports.
 */
record StartFirstDefault(StackCluster cluster) {
  /** Returns the spec to store, which keeps the label only if the defaults apply. */
  ServiceSpec resolve(ServiceSpec spec) {
    List<ProjectDefault> omitted = ProjectDefault.in(spec);
    if (omitted.isEmpty()) {
      return spec;
    }
    boolean applies =
        ClusterFeature.READINESS_GATES.isIn(cluster.featureLevel())
            && getsRequests(spec)
            && mayOverlap(spec);
    if (!applies) {
      return ProjectDefault.apply(spec, List.of());
    }
    if (Sidecar.joinsNetwork(spec.getAnnotations())) {
      return ProjectDefault.apply(
          spec, omitted.stream().filter(ProjectDefault.FAILURE_ACTION::equals).toList());
    }
    return ProjectDefault.apply(spec, omitted);
  }

  private boolean getsRequests(ServiceSpec spec) {
    ServiceSpec owner = networkOwner(spec);
    return !ServiceMode.parse(spec).isJob()
        && (owner.getEndpoint().getPortsCount() > 0 || !DomainRoute.of(owner).isEmpty());
  }

  /** Follows a chain of sidecars to the service that has the networks, which is deployed first. */
  private ServiceSpec networkOwner(ServiceSpec spec) {
    Set<String> seen = new HashSet<>();
    ServiceSpec current = spec;
    while (Sidecar.joinsNetwork(current.getAnnotations())
        && seen.add(current.getAnnotations().getName())) {
      String owner = Sidecar.of(current.getAnnotations()).orElseThrow().owner();
      current = cluster.service(owner).map(Service::spec).orElse(current);
    }
    return current;
  }

  /**
   * Whether an old and a new task can safely run together. All networks must be overlays, because
   * on another network, such as the host's, both tasks could need the same address.
   */
  private boolean mayOverlap(ServiceSpec spec) {
    return spec.getTask().hasContainer()
        && Storage.of(spec.getTask()) == Storage.NONE
        && !FixedAddress.isUsedBy(spec.getTask())
        && OnDisconnect.of(spec.getAnnotations()).isEmpty()
        && !usesDevices(spec.getAnnotations().getLabelsMap())
        && spec.getEndpoint().getPortsList().stream()
            .allMatch(port -> port.getPublishMode() == PortConfig.PublishMode.INGRESS)
        && spec.getTask().getNetworksList().stream()
            .allMatch(network -> cluster.isOverlay(network.getTarget()));
  }

  /**
   * Whether the task may use a device exclusively. A second task could find a serial port locked,
   * or a GPU's memory taken.
   */
  private static boolean usesDevices(Map<String, String> labels) {
    return labels.containsKey(ProjectLabels.ON_NODE)
        || !ContainerOption.DEVICES.in(labels).isEmpty()
        || !ContainerOption.GPUS.in(labels).isEmpty();
  }
}
