package dev.swarm.compose.project;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.compose.ComposeFile;
import dev.swarm.testing.ComposeFixture;
import docker.swarmkit.v1.Service;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartQueueTest {
  @TempDir Path folder;

  private static Service service(String name) {
    Service.Builder service = Service.newBuilder();
    service.getSpecBuilder().getAnnotationsBuilder().setName("app_" + name);
    return service.build();
  }

  private static List<String> take(StartQueue queue, String... converging) {
    return queue.takeReady(Set.of(converging)).stream()
        .map(entry -> entry.service().getSpec().getAnnotations().getName())
        .toList();
  }

  @Test
  void eachServiceWaitsOnlyForItsOwnDependencies() throws IOException {
    ComposeFixture.write(
        folder,
        """
        == compose.yaml
        services:
          web: {image: a, depends_on: {vpn: {condition: service_healthy}, other: {}}}
          api: {image: a, depends_on: {db: {condition: service_healthy}}}
          client: {image: a, network_mode: "service:vpn"}
          vpn: {image: a}
          db: {image: a}
          other: {image: a}
        """);
    ComposeFile file = ComposeFile.project(folder).variables(Map.of()).name("app").read();
    StartQueue queue =
        StartQueue.of(
            file.contents(),
            Stream.of("web", "api", "client", "vpn", "db").map(StartQueueTest::service).toList());

    assertEquals(List.of("app_vpn", "app_db"), take(queue));
    assertEquals(List.of("app_client"), take(queue, "app_vpn", "app_db"));
    assertEquals(List.of(), take(queue, "app_vpn", "app_db"));
    assertEquals(Set.of("app_vpn", "app_db"), queue.awaited());
    assertEquals(List.of("app_api"), take(queue, "app_vpn"));
    assertEquals(List.of("app_web"), take(queue));
  }
}
