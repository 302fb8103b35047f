package dev.swarm.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.http.ApiClient;
import dev.swarm.cli.http.Endpoint;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.core.doctor.EngineChecks;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The container engine's version, mode and warnings, for {@code swarm doctor}. */
record ContainerEngineInfo(EngineChecks.Engine engine, List<String> warnings) {
  static Optional<ContainerEngineInfo> read(Endpoint endpoint) {
    try (ApiClient api = new ApiClient(endpoint)) {
      JsonNode version = api.get(RequestTarget.of("version"));
      JsonNode info = api.get(RequestTarget.of("info"));
      List<String> components = version.path("Components").findValuesAsText("Name");
      // A Swarm daemon proxies the engine, but reports its own swarm.
      String swarm =
          components.contains("Swarm") ? "" : info.path("Swarm").path("LocalNodeState").asText();
      return Optional.of(
          new ContainerEngineInfo(
              new EngineChecks.Engine(
                  components.contains("Engine"),
                  version.path("Version").asText(),
                  texts(info.path("SecurityOptions")).contains("name=rootless"),
                  swarm),
              texts(info.path("Warnings"))));
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }

  static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }
}
