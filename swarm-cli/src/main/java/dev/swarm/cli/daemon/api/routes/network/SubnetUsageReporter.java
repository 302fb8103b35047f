package dev.swarm.cli.daemon.api.routes.network;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import docker.swarmkit.v1.GetNetworkRequest;
import docker.swarmkit.v1.GetNetworkResponse;
import java.math.BigInteger;
import java.util.TreeSet;

/** Adds each subnet's IP address usage to the response of network inspect. */
final class SubnetUsageReporter {
  private static final int SINCE_API_MINOR = 52;

  private SubnetUsageReporter() {}

  /** Adds the {@code Status} field to a network's JSON, from API version 1.52. */
  static void add(ObjectNode network, int apiMinor, LeaderGrpcClient swarm) {
    if (apiMinor < SINCE_API_MINOR) {
      return;
    }
    GetNetworkResponse usage =
        swarm
            .control()
            .getNetwork(
                GetNetworkRequest.newBuilder().setNetworkId(network.path("Id").asText()).build());
    for (String subnet : new TreeSet<>(usage.getAddressesInUseMap().keySet())) {
      long available = usage.getAddressesAvailableOrDefault(subnet, 0);
      network
          .withObject("/Status/IPAM/Subnets")
          .putObject(subnet)
          .put("IPsInUse", usage.getAddressesInUseOrThrow(subnet))
          .put("DynamicIPsAvailable", new BigInteger(Long.toUnsignedString(available)));
    }
  }
}
