package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NetworkSubnetUsageTest {
  @TempDir Path directory;
  private InProcessLeader leader;
  private EngineApiServer server;
  private RawHttpClient client;

  @BeforeEach
  void start() throws IOException {
    leader = new InProcessLeader(directory.toString());
    client = new RawHttpClient(directory.resolve("api.sock"));
    server = leader.serveApi(client.socket(), new FakeNode(), 52);
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
    leader.close();
  }

  private void create(String path, String json) throws IOException {
    RawHttpClient.Reply reply = client.post(path, json.replace('\'', '"'));
    assertEquals(201, reply.status(), reply::text);
  }

  private void createNetwork(String ipamConfig) throws IOException {
    create(
        "/networks/create",
        "{'Name': 'back', 'Driver': 'overlay', 'IPAM': {'Config': [" + ipamConfig + "]}}");
  }

  private String subnets() throws IOException {
    return client
        .get("/v1.52/networks/back")
        .json()
        .at("/Status/IPAM/Subnets")
        .toString()
        .replace("\"", "");
  }

  @Test
  void ipsInUseIncludesReservedAndAllocatedAddresses() throws IOException {
    createNetwork("{'Subnet': '10.7.0.0/24'}");
    // The network address, the gateway and the broadcast address.
    assertEquals("{10.7.0.0/24:{IPsInUse:3,DynamicIPsAvailable:253}}", subnets());

    create(
        "/services/create",
        "{'Name': 'web', 'Mode': {'Replicated': {'Replicas': 0}}, 'TaskTemplate':"
            + " {'ContainerSpec': {'Image': 'nginx'}, 'Networks': [{'Target': 'back'}]}}");

    assertEquals("{10.7.0.0/24:{IPsInUse:4,DynamicIPsAvailable:252}}", subnets());
  }

  @Test
  void onlyAddressesInTheIpRangeCountAsAvailable() throws IOException {
    createNetwork(
        "{'Subnet': '10.7.0.0/24', 'IPRange': '10.7.0.16/28', 'Gateway': '10.7.0.1',"
            + " 'AuxiliaryAddresses': {'router': '10.7.0.20'}}");

    assertEquals("{10.7.0.0/24:{IPsInUse:4,DynamicIPsAvailable:15}}", subnets());
  }

  @Test
  void availableCountOfHugeIpv6SubnetSaturatesAtUint64Max() throws IOException {
    createNetwork("{'Subnet': '10.7.0.0/24'}, {'Subnet': 'fd00::/48'}");

    assertEquals(
        "18446744073709551615",
        client
            .get("/networks/back")
            .json()
            .at("/Status/IPAM/Subnets/fd00::~148/DynamicIPsAvailable")
            .asText());
  }

  @Test
  void networkInspectOmitsStatusForOlderApiVersions() throws IOException {
    createNetwork("{'Subnet': '10.7.0.0/24'}");

    assertFalse(client.get("/v1.51/networks/back").json().has("Status"));
  }
}
