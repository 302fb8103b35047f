package dev.swarm.cli.doctor;

import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.EngineVersion;
import dev.swarm.cli.json.ApiViews.Info;
import dev.swarm.cli.json.ApiViews.Named;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.core.install.doctor.EngineChecks;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The container engine's version, mode and warnings, for {@code swarm doctor}. */
record ContainerEngineInfo(EngineChecks.Engine engine, List<String> warnings) {
  static Optional<ContainerEngineInfo> read(Endpoint endpoint) {
    try (ApiClient api = new ApiClient(endpoint)) {
      EngineVersion version =
          RecordJson.readResponse(EngineVersion.class, api.get(RequestTarget.of("version")));
      Info info = RecordJson.readResponse(Info.class, api.get(RequestTarget.of("info")));
      List<String> components = version.components().stream().map(Named::name).toList();
      // A Swarm daemon proxies the engine, but reports its own swarm.
      String swarm = components.contains("Swarm") ? "" : info.swarm().localNodeState();
      return Optional.of(
          new ContainerEngineInfo(
              new EngineChecks.Engine(
                  components.contains("Engine"),
                  version.version(),
                  info.securityOptions().contains("name=rootless"),
                  swarm),
              info.warnings()));
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }
}
