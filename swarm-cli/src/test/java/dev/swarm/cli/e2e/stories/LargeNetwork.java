package dev.swarm.cli.e2e.stories;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.store.Table;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/** A network state with 10,000 tasks. */
final class LargeNetwork {
  private LargeNetwork() {}

  /**
   * Returns a network of 1,000 services with VIPs, each with ten tasks on the nodes alpha and beta.
   */
  static NetworkState of(Table<NodeId, NetworkNode> nodes) {
    NetworkShape shape =
        new NetworkShape(
            "largenetwork1",
            "large",
            List.of(Ipv4Prefix.of("10.30.0.0/16")),
            5002,
            OptionalInt.empty(),
            false,
            false);
    SortedMap<TaskId, Optional<NetworkEndpoint>> endpoints = new TreeMap<>();
    SortedMap<ServiceId, Optional<NetworkService>> services = new TreeMap<>();
    for (int service = 0; service < 1_000; service++) {
      ServiceId id = new ServiceId("large" + service);
      Ipv4 virtual = Ipv4.of("10.30." + (200 + service / 250) + "." + (1 + service % 250));
      services.put(
          id, Optional.of(new NetworkService(id, id.value(), Optional.of(virtual), List.of())));
      for (int task = 0; task < 10; task++) {
        int number = service * 10 + task;
        TaskId name = new TaskId("large" + number);
        endpoints.put(
            name,
            Optional.of(
                new NetworkEndpoint(
                    name,
                    Ipv4.of("10.30." + (1 + number / 250) + "." + (1 + number % 250)),
                    new NodeId(number % 2 == 0 ? "alpha000001" : "beta000001"),
                    id,
                    List.of(),
                    List.of(),
                    false,
                    true)));
      }
    }
    return new NetworkState(shape, Table.empty(), Table.empty(), nodes)
        .apply(new NetworkChange(Optional.empty(), endpoints, services, new TreeMap<>()));
  }

  static NetworkState withoutOneTask(NetworkState large) {
    SortedMap<TaskId, Optional<NetworkEndpoint>> gone = new TreeMap<>();
    gone.put(new TaskId("large5"), Optional.empty());
    return large.apply(new NetworkChange(Optional.empty(), gone, new TreeMap<>(), new TreeMap<>()));
  }
}
