package dev.swarm.core.network.kernel;

import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.store.Table;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Selects the addresses, ports and services of an overlay network whose kernel configuration must
 * be recomputed after a change. These are the changed objects and all that share a service, address
 * or port with one. It may select too many, but never too few.
 */
final class ChangeImpactFilter {
  private final Set<Ipv4> addresses;
  private final Set<Integer> ports;
  private final Set<ServiceId> services = new HashSet<>();

  /**
   * Finds the addresses, ports and services that {@code change} can affect.
   *
   * @param both the network before and after the change
   * @param addresses the addresses of local containers that were attached or detached
   * @param ports the ports that local containers or other programs took or released
   */
  ChangeImpactFilter(
      List<NetworkState> both, NetworkChange change, Set<Ipv4> addresses, Set<Integer> ports) {
    this.addresses = new HashSet<>(addresses);
    this.ports = new HashSet<>(ports);
    services.addAll(change.services().keySet());
    both.forEach(state -> changed(state, change));
    // A selected object can share an address with a further one, so repeat until nothing is added.
    for (int selected = 0; selected < size(); ) {
      selected = size();
      both.forEach(this::addServiceAddressesAndPorts);
      both.forEach(this::addOverlappingServices);
      both.forEach(state -> state.endpoints().stream().filter(this::isAffected).forEach(this::add));
    }
  }

  private int size() {
    return addresses.size() + ports.size() + services.size();
  }

  private boolean isAffected(NetworkEndpoint endpoint) {
    return addresses.contains(endpoint.address()) || services.contains(endpoint.service());
  }

  private void changed(NetworkState state, NetworkChange change) {
    change.endpoints().keySet().forEach(task -> state.endpoints().find(task).ifPresent(this::add));
    if (!change.nodes().isEmpty()) {
      change.nodes().keySet().stream()
          .flatMap(node -> state.nodes().find(node).flatMap(NetworkNode::address).stream())
          .forEach(addresses::add);
      state.endpoints().stream()
          .filter(endpoint -> change.nodes().containsKey(endpoint.node()))
          .forEach(this::add);
    }
  }

  private void add(NetworkEndpoint endpoint) {
    addresses.add(endpoint.address());
    if (!endpoint.service().equals(ServiceId.NONE)) {
      services.add(endpoint.service());
    }
  }

  private void addServiceAddressesAndPorts(NetworkState state) {
    for (ServiceId id : services) {
      NetworkService service = state.services().get(id);
      if (service != null) {
        service.virtualIp().ifPresent(addresses::add);
        service.ports().forEach(port -> ports.add(port.published()));
      }
    }
  }

  private void addOverlappingServices(NetworkState state) {
    state.services().stream()
        .filter(service ->
            service.virtualIp().filter(addresses::contains).isPresent()
                || service.ports().stream().map(PublishedPort::published).anyMatch(ports::contains))
        .forEach(service -> services.add(service.id()));
  }

  /**
   * Returns a copy of an overlay network's state without the endpoints and services that the change
   * cannot affect.
   *
   * @param dataPaths the addresses of nodes that must be kept on all networks
   * @param tasks the tasks that must be kept on all networks
   */
  NetworkState in(NetworkState state, Set<IpAddress> dataPaths, Set<TaskId> tasks) {
    if (size() == 0) {
      Table.Builder<TaskId, NetworkEndpoint> kept = Table.<TaskId, NetworkEndpoint>empty().edit();
      tasks.forEach(task -> state.endpoints().find(task).ifPresent(found -> kept.put(task, found)));
      return new NetworkState(
          state.shape(),
          kept.build(),
          Table.empty(),
          only(state.nodes(), node -> dataPaths.contains(node.tunnelEndpoint())));
    }
    return new NetworkState(
        state.shape(),
        only(
            state.endpoints(), endpoint -> isAffected(endpoint) || tasks.contains(endpoint.task())),
        only(state.services(), service -> services.contains(service.id())),
        state.nodes());
  }

  private static <K, V> Table<K, V> only(Table<K, V> all, Predicate<V> wanted) {
    Table.Builder<K, V> some = Table.<K, V>empty().edit();
    all.entries().stream()
        .filter(entry -> wanted.test(entry.getValue()))
        .forEach(entry -> some.put(entry.getKey(), entry.getValue()));
    return some.build();
  }
}
