package dev.swarm.compose.project;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.project.StartQueue.Batch;
import dev.swarm.testing.ComposeFixture;
import docker.swarmkit.v1.Service;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartQueueTest {
  @TempDir Path folder;

  private static Service service(String name) {
    Service.Builder service = Service.newBuilder();
    service.getSpecBuilder().getAnnotationsBuilder().setName("app_" + name);
    return service.build();
  }

  @Test
  void plainDependentsStartBeforeAnyWaitForHealth() throws IOException {
    ComposeFixture.write(
        folder,
        """
        == compose.yaml
        services:
          web: {image: a, depends_on: {vpn: {condition: service_healthy}, other: {}}}
          deep: {image: a, depends_on: [client]}
          client: {image: a, network_mode: "service:vpn"}
          vpn: {image: a}
          other: {image: a}
        """);
    ComposeFile file = ComposeFile.project(folder).variables(Map.of()).name("app").read();

    assertEquals(
        List.of(
            new Batch(Set.of(), Set.of(), List.of(service("vpn"))),
            new Batch(Set.of("app_vpn"), Set.of(), List.of(service("client"))),
            new Batch(Set.of("app_client"), Set.of(), List.of(service("deep"))),
            new Batch(Set.of(), Set.of("app_vpn"), List.of(service("web")))),
        StartQueue.of(
            file.contents(),
            List.of(service("web"), service("deep"), service("client"), service("vpn"))));
  }
}
