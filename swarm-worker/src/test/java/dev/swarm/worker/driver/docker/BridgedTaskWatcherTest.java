package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.network.view.IpAddress;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.network.BridgeFirewall.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BridgedTaskWatcherTest {
  private static final String DEFAULT_BRIDGE =
      """
      {'Id':'default','Driver':'bridge','Options':{'com.docker.network.bridge.name':'docker0'},
       'Containers':{'task':{'IPv4Address':'172.17.0.2/16','IPv6Address':'fd00::2/64'},
                     'standalone':{'IPv4Address':'172.17.0.3/16'}}}
      """;
  private static final String OWN_BRIDGE =
      """
      {'Id':'0123456789abcdef','Driver':'bridge',
       'Containers':{'task':{'IPv4Address':'172.19.0.2/16','IPv6Address':''}}}
      """;
  private static final String ROUTED_BRIDGE =
      """
      {'Id':'routed','Driver':'bridge',
       'Options':{'com.docker.network.bridge.enable_ip_masquerade':'false'},
       'Containers':{'task':{'IPv4Address':'192.0.2.2/24'}}}
      """;

  @TempDir Path directory;

  private Set<Endpoint> exposedOn(String version) throws IOException {
    Map<String, String> replies =
        Map.of(
            "/info",
            "{'ServerVersion':'" + version + "'}",
            "/containers/json",
            "[{'Id':'task'}]",
            "/networks",
            "[" + String.join(",", DEFAULT_BRIDGE, OWN_BRIDGE, ROUTED_BRIDGE) + "]",
            "/networks/default",
            DEFAULT_BRIDGE,
            "/networks/0123456789abcdef",
            OWN_BRIDGE,
            "/networks/routed",
            ROUTED_BRIDGE);
    try (FakeDocker docker = new FakeDocker(directory);
        EngineApi api = new EngineApi(docker.address());
        var watcher = new BridgedTaskWatcher(api, new TaskContainerClient(api), _ -> {})) {
      docker.answer =
          request ->
              Optional.ofNullable(replies.get(request.target().replaceFirst("\\?.*", "")))
                  .map(json -> Reply.ok(json.replace('\'', '"')));
      return watcher.exposedEndpoints();
    }
  }

  private static Endpoint endpoint(String bridge, String address) {
    return new Endpoint(bridge, IpAddress.parse(address).orElseThrow());
  }

  @Test
  void oldEngineExposesOnlyTheTasksOnBridgesWithNat() throws IOException {
    assertEquals(
        Set.of(
            endpoint("docker0", "172.17.0.2"),
            endpoint("docker0", "fd00::2"),
            endpoint("br-0123456789ab", "172.19.0.2")),
        exposedOn("27.5.1"));
  }

  @Test
  void engine28ProtectsItsBridgesItself() throws IOException {
    assertEquals(Set.of(), exposedOn("28.0.0"));
  }
}
