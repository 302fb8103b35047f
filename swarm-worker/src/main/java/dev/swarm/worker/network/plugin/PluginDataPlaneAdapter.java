package dev.swarm.worker.network.plugin;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.worker.network.Cables;
import dev.swarm.worker.network.HostPorts;
import dev.swarm.worker.network.KernelException;
import dev.swarm.worker.network.Outlet;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Forwards the network plugin's veth and port operations to the data plane. Until {@link #connect}
 * supplies the data plane, removals are ignored. This is safe because the data plane is initialized
 * only with the endpoints that still exist.
 */
final class PluginDataPlaneAdapter implements Cables, HostPorts {
  private final AwaitedStartupDependency<Networks> networks = new AwaitedStartupDependency<>();

  private record Networks(Cables cables, HostPorts ports) {}

  void connect(Cables cables, HostPorts ports) {
    networks.set(new Networks(cables, ports));
  }

  void disconnect(String why) {
    networks.fail(why);
  }

  @Override
  public int plug(Outlet outlet) throws KernelException {
    return networks.await().cables().plug(outlet);
  }

  @Override
  public void unplug(String network, Ipv4 address, String suffix) {
    networks
        .getIfPresent()
        .ifPresent(connected -> connected.cables().unplug(network, address, suffix));
  }

  @Override
  public List<Outlet> plugInto(Path container, List<Outlet> outlets) throws KernelException {
    return networks.await().cables().plugInto(container, outlets);
  }

  @Override
  public void unplugFrom(Optional<Path> container, List<Outlet> outlets) {
    networks
        .getIfPresent()
        .ifPresent(connected -> connected.cables().unplugFrom(container, outlets));
  }

  @Override
  public void publish(String network, Ipv4 address, List<PublishedPort> ports)
      throws KernelException {
    networks.await().ports().publish(network, address, ports);
  }

  @Override
  public void revoke(String network, Ipv4 address) {
    networks.getIfPresent().ifPresent(connected -> connected.ports().revoke(network, address));
  }
}
