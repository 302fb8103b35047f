package dev.swarm.worker.network.plugin;

import dev.swarm.core.network.Ipv4;
import dev.swarm.core.network.PublishedPort;
import dev.swarm.worker.network.Cables;
import dev.swarm.worker.network.HostPorts;
import dev.swarm.worker.network.Outlet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

final class FakeEndpointConnector implements Cables, HostPorts {
  final Set<String> vethPairs = new TreeSet<>();
  final Map<String, List<PublishedPort>> ports = new TreeMap<>();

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
  public synchronized void publish(String network, Ipv4 address, List<PublishedPort> published) {
    ports.put(network + " " + address, published);
  }

  @Override
  public synchronized void revoke(String network, Ipv4 address) {
    ports.remove(network + " " + address);
  }
}
