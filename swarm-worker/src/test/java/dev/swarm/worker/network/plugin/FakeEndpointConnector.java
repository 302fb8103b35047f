package dev.swarm.worker.network.plugin;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.worker.network.Cables;
import dev.swarm.worker.network.HostPorts;
import dev.swarm.worker.network.Outlet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

final class FakeEndpointConnector implements Cables, HostPorts {
  final Set<String> vethPairs = new TreeSet<>();
  final Map<String, List<PublishedPort>> ports = new TreeMap<>();
  volatile Runnable whilePluggingInto = () -> {};

  @Override
  public synchronized int plug(Outlet outlet) {
    vethPairs.add(outlet.network() + " " + outlet.address() + " " + outlet.suffix());
    return 1500;
  }

  @Override
  public synchronized void unplug(String network, Ipv4 address, String suffix) {
    vethPairs.remove(network + " " + address + " " + suffix);
  }

  @Override
  public List<Outlet> plugInto(Path container, List<Outlet> outlets) {
    whilePluggingInto.run();
    outlets.forEach(this::plug);
    return outlets;
  }

  @Override
  public void unplugFrom(Optional<Path> container, List<Outlet> outlets) {
    outlets.forEach(outlet -> unplug(outlet.network(), outlet.address(), outlet.suffix()));
  }

  @Override
  public synchronized void publish(String network, Ipv4 address, List<PublishedPort> published) {
    ports.put(network + " " + address, published);
  }

  @Override
  public synchronized void revoke(String network, Ipv4 address) {
    ports.remove(network + " " + address);
  }
}
