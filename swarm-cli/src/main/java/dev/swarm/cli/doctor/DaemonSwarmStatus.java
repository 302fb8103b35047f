package dev.swarm.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.http.ApiClient;
import dev.swarm.cli.http.RequestTarget;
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
      JsonNode info = api.get(RequestTarget.of("info"));
      JsonNode swarm = info.path("Swarm");
      boolean member = !List.of("", "inactive").contains(swarm.path("LocalNodeState").asText());
      return Optional.of(
          new DaemonSwarmStatus(
              member,
              swarm.path("RemoteManagers").findValuesAsText("Addr"),
              swarm.path("Cluster").path("DataPathPort").asInt(),
              member ? overlaySubnets(api) : List.of(),
              ContainerEngineInfo.texts(info.path("Warnings"))));
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }

  /** Returns the subnets of the overlay networks that the daemon lists, or none if it cannot. */
  public static List<Subnet> overlaySubnets(ApiClient api) {
    try {
      return api.get(RequestTarget.of("networks"))
          .valueStream()
          .filter(network -> List.of("overlay", "swarm").contains(network.path("Driver").asText()))
          .flatMap(network -> network.path("IPAM").findValuesAsText("Subnet").stream())
          .flatMap(text -> Subnet.parse(text).stream())
          .toList();
    } catch (IOException withoutQuorum) {
      return List.of();
    }
  }
}
