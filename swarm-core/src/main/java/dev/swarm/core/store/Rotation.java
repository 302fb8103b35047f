package dev.swarm.core.store;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.NodePort;
import docker.swarmkit.v1.IPAMConfig;
import docker.swarmkit.v1.PortConfig;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The round-robin allocation cursors for subnets, VXLAN IDs and published ports. Each search starts
 * after the last allocated value, so that a value that is still being released is reused last.
 *
 * @param subnet the last allocated subnet; initially empty
 * @param vxlanId the last allocated VXLAN ID; initially 0
 * @param port the last allocated routing mesh port; initially 0
 */
public record Rotation(String subnet, int vxlanId, int port) {
  public static final Rotation START = new Rotation("", 0, 0);

  /**
   * Records a new network's subnet and VXLAN ID as the last allocated, unless the user chose them.
   */
  Rotation after(Network made) {
    var spec = made.object().getSpec();
    String given = subnet;
    if (spec.getIpam().getConfigsCount() == 0) {
      for (IPAMConfig config : made.object().getIpam().getConfigsList()) {
        given = config.getSubnet();
      }
    }
    boolean chosen = spec.getDriverConfig().containsOptions(Network.VXLAN_IDS);
    Optional<Integer> id =
        chosen ? Optional.empty() : made.vxlanIds().stream().reduce((one, next) -> next);
    return new Rotation(given, id.orElse(vxlanId), port);
  }

  /**
   * Returns a copy whose {@code port} is the last one newly auto-assigned to the service {@code
   * made}, if any.
   */
  Rotation after(Optional<Service> before, Service made) {
    Set<NodePort> known = new HashSet<>();
    before.ifPresent(
        service -> service.endpoint().getPortsList().forEach(p -> known.add(hostPort(p))));
    made.spec().getEndpoint().getPortsList().forEach(p -> known.add(hostPort(p)));
    int given = port;
    for (PortConfig config : made.endpoint().getPortsList()) {
      if (config.getPublishedPort() != 0 && !known.contains(hostPort(config))) {
        given = config.getPublishedPort();
      }
    }
    return given == port ? this : new Rotation(subnet, vxlanId, given);
  }

  private static NodePort hostPort(PortConfig config) {
    return new NodePort(config.getPublishedPort(), config.getProtocol());
  }
}
