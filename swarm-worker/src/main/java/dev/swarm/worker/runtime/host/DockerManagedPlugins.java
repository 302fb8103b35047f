package dev.swarm.worker.runtime.host;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.spec.PluginName;
import dev.swarm.host.ManagedPlugin;
import dev.swarm.host.ManagedPlugins;
import dev.swarm.worker.driver.docker.ApiException;
import dev.swarm.worker.driver.docker.EngineApi;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads the managed plugins from the Engine API. */
final class DockerManagedPlugins implements ManagedPlugins, AutoCloseable {
  /** Docker Engine uses this directory whatever its socket, data root and exec root are. */
  private static final Path SOCKETS = Path.of("/run/docker/plugins");

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final EngineApi api;
  private final Path sockets;

  /**
   * @param sockets where this process sees the engine's plugin sockets, if that is configured
   */
  DockerManagedPlugins(URI engine, Optional<Path> sockets) {
    this.api = new EngineApi(engine, TIMEOUT);
    this.sockets = sockets.orElse(SOCKETS);
  }

  @Override
  public List<ManagedPlugin> list() throws IOException {
    try {
      List<JsonNode> plugins = api.get("/plugins").valueStream().toList();
      // The engine starts several processes for /info, and only a propagated mount needs it.
      Path dataRoot =
          Path.of(
              plugins.stream().allMatch(plugin -> propagatedMount(plugin).isEmpty())
                  ? ""
                  : api.get("/info").path("DockerRootDir").asText());
      return plugins.stream().map(plugin -> convert(plugin, dataRoot)).toList();
    } catch (ApiException e) {
      if (e.status() == 404) {
        return List.of(); // Podman has no managed plugins
      }
      throw new IOException("cannot list Docker Engine's plugins: " + e.text(), e);
    }
  }

  private static Optional<Path> propagatedMount(JsonNode plugin) {
    String path = plugin.path("Config").path("PropagatedMount").asText();
    return path.isEmpty() ? Optional.empty() : Optional.of(Path.of("/", path));
  }

  private ManagedPlugin convert(JsonNode plugin, Path dataRoot) {
    String id = plugin.path("Id").asText();
    JsonNode offered = plugin.path("Config").path("Interface");
    Path onHost = dataRoot.resolve("plugins").resolve(id).resolve("propagated-mount");
    return new ManagedPlugin(
        PluginName.normalize(plugin.path("Name").asText()),
        plugin.path("Enabled").asBoolean(),
        offered.path("Types").valueStream().map(type -> type.asText().split("/", 2)[0]).toList(),
        Path.of(sockets.toString(), id, offered.path("Socket").asText()),
        propagatedMount(plugin).map(path -> new ManagedPlugin.PropagatedMount(path, onHost)));
  }

  @Override
  public void close() {
    api.close();
  }
}
