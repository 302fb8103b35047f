package dev.swarm.cli.doctor;

import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.Info;
import dev.swarm.cli.json.ApiViews.NetworkView;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies.LocalNode;
import dev.swarm.cli.json.SwarmBodies.State;
import dev.swarm.core.net.Subnet;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The swarm state that the local daemon reports, for {@code swarm doctor}.
 *
 * @param managers the managers' addresses
 * @param dataPathPort 0 unless the node is a manager
 */
public record DaemonSwarmStatus(
    boolean member,
    List<String> managers,
    int dataPathPort,
    List<Subnet> subnets,
    List<String> warnings) {

  public static Optional<DaemonSwarmStatus> read(ApiClient api) {
    try {
      Info info = RecordJson.readResponse(Info.class, api.get(RequestTarget.of("info")));
      LocalNode swarm = info.swarm();
      boolean member = !swarm.localNodeState().isEmpty() && !swarm.isIn(State.INACTIVE);
      return Optional.of(
          new DaemonSwarmStatus(
              member,
              swarm.remoteManagers().stream().map(LocalNode.Peer::addr).toList(),
              swarm.cluster().map(LocalNode.Cluster::dataPathPort).orElse(0),
              member ? overlaySubnets(api) : List.of(),
              info.warnings()));
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }

  /** Returns the subnets of the overlay networks that the daemon lists, or none if it cannot. */
  public static List<Subnet> overlaySubnets(ApiClient api) {
    try {
      return api.get(RequestTarget.of("networks"))
          .valueStream()
          .map(json -> RecordJson.readResponse(NetworkView.class, json))
          .filter(network -> List.of("overlay", "swarm").contains(network.driver()))
          .flatMap(network -> network.ipam().config().stream())
          .flatMap(pool -> Subnet.parse(pool.subnet()).stream())
          .toList();
    } catch (IOException withoutQuorum) {
      return List.of();
    }
  }
}
