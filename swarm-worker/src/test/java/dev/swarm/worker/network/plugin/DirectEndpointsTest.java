package dev.swarm.worker.network.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.worker.network.Outlet;
import dev.swarm.worker.os.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class DirectEndpointsTest {
  private static final String REQUEST =
      """
      {"NetworkID": "network01", "EndpointID": "endpoint01", "SandboxKey": "SANDBOX",
       "Interface": {"Address": "10.0.0.5/24"}, "IPv4Data": [{"Pool": "10.0.0.0/24"}],
       "Options": {"com.docker.network.generic": {"dev.swarm.network": "ingress"}}}
      """;
  private static final Map<String, Ipv4> BACKENDS =
      Map.of("blog", Ipv4.of("10.0.1.5"), "shop", Ipv4.of("10.0.2.5"));

  private final FakeEndpointConnector kernel = new FakeEndpointConnector();
  private final MemoryDisk endpoints = new MemoryDisk();
  private final MemoryDisk networks = new MemoryDisk();
  private String sandbox = "/proc/self/ns/net";
  private NetworkPlugin plugin;

  @BeforeEach
  void start() throws IOException {
    restartDaemon();
    call("CreateNetwork");
    startContainer();
  }

  private void restartDaemon() throws IOException {
    plugin = new NetworkPlugin(endpoints);
    plugin.keepNetworks(networks);
    plugin.connect(kernel, kernel);
  }

  private void startContainer() throws IOException {
    call("CreateEndpoint");
    call("Join");
  }

  private JsonNode request() throws IOException {
    return new ObjectMapper().readTree(REQUEST.replace("SANDBOX", sandbox));
  }

  private void call(String name) throws IOException {
    JsonNode answer = plugin.answer("NetworkDriver." + name, request());
    assertFalse(answer.has("Err"), answer::toString);
  }

  private boolean attach() throws IOException {
    return plugin.attachDirectly("ingress", Ipv4.of("10.0.0.5"), BACKENDS);
  }

  private List<String> attached() {
    return plugin.outlets().stream().map(Outlet::network).sorted().toList();
  }

  @Test
  void endpointsSurviveADaemonRestartAndEndWithTheContainer() throws IOException {
    assertTrue(attach());
    restartDaemon();
    assertEquals(List.of("blog", "ingress", "shop"), attached());
    assertEquals(3, kernel.vethPairs.size());

    kernel.whilePluggingInto = () -> fail("the container is already attached");
    assertTrue(attach());
    call("DeleteEndpoint");

    assertEquals(Set.of(), kernel.vethPairs);
    assertEquals(Map.of(), endpoints.readAll());
    assertFalse(attach());
  }

  @Test
  void restartedContainerIsAttachedAgain() throws IOException {
    assertTrue(attach());
    call("DeleteEndpoint");
    startContainer();

    assertTrue(attach());

    assertEquals(3, kernel.vethPairs.size());
  }

  @Test
  void endpointsThatAnOlderDaemonHasOrphanedAreDropped() throws IOException {
    assertTrue(attach());
    endpoints.remove("endpoint01");

    restartDaemon();

    assertEquals(List.of(), attached());
  }

  @Test
  void containerThatStopsDuringItsAttachmentLeavesNothing() throws Exception {
    JsonNode request = request();
    Thread engine = new Thread(() -> plugin.answer("NetworkDriver.DeleteEndpoint", request));
    kernel.whilePluggingInto =
        () -> {
          engine.start();
          while (engine.isAlive() && engine.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
          }
          assertTrue(engine.isAlive(), "the engine could delete the container's namespace");
        };

    assertTrue(attach());
    engine.join();

    assertEquals(Set.of(), kernel.vethPairs);
    assertEquals(List.of(), attached());
  }

  @Test
  void containerWhoseNamespaceCannotBeEnteredIsLeftToTheEngine() throws IOException {
    sandbox = "/run/docker/netns/elsewhere";
    call("Join");

    assertFalse(attach());

    assertEquals(List.of("ingress"), attached());
  }
}
