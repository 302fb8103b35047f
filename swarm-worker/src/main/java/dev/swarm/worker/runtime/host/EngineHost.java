package dev.swarm.worker.runtime.host;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.api.Privilege;
import dev.swarm.core.model.AnonymousData;
import dev.swarm.worker.driver.docker.ApiException;
import dev.swarm.worker.driver.docker.EngineApi;
import dev.swarm.worker.driver.docker.SwarmModeVolumes;
import dev.swarm.worker.network.KernelPrograms;
import dev.swarm.worker.network.SwarmModeLeftovers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;

/** Access to a node's Docker Engine and its host, for a node that need not be in a swarm. */
public interface EngineHost {
  /** The engine's socket; empty if the node uses no engine. */
  Optional<Path> socket();

  /** The privileges that tasks may have. */
  Set<Privilege> privileges();

  /** Whether the node is configured to provide overlay networks. */
  boolean providesOverlays();

  /** Whether the node exchanges overlay endpoints with Docker Engine nodes. */
  boolean gossips();

  /** The engine's reply to {@code GET /info}; empty if it does not answer. Blocks. */
  Optional<JsonNode> info();

  /** Returns the anonymous volumes that the engine's own swarm tasks have written. Blocks. */
  List<AnonymousData> anonymousData() throws IOException;

  /**
   * Runs {@link SwarmModeLeftovers#remove}, if the node provides overlay networks. Blocks.
   *
   * @param execRoot the engine's {@code --exec-root}
   */
  void removeSwarmModeLeftovers(Path execRoot) throws IOException;

  /** {@code pipes} must run any number of tasks concurrently. */
  static EngineHost of(DockerOptions docker, Executor pipes) {
    return new EngineHost() {
      // A Docker manager without a quorum needs 5 s to answer.
      private static final Duration INFO_TIMEOUT = Duration.ofSeconds(10);

      @Override
      public Optional<Path> socket() {
        return docker.socket();
      }

      @Override
      public Set<Privilege> privileges() {
        return docker.privileges();
      }

      @Override
      public boolean providesOverlays() {
        return docker.pluginDirectory().isPresent() || docker.inheritedPlugin().isPresent();
      }

      @Override
      public boolean gossips() {
        return docker.gossip();
      }

      @Override
      public Optional<JsonNode> info() {
        if (socket().isEmpty()) {
          return Optional.empty();
        }
        try (EngineApi api = new EngineApi(URI.create("unix://" + socket().get()), INFO_TIMEOUT)) {
          return Optional.of(api.get("/info"));
        } catch (ApiException e) {
          return Optional.empty();
        }
      }

      @Override
      public List<AnonymousData> anonymousData() throws IOException {
        URI engine = URI.create("unix://" + socket().orElseThrow());
        try (EngineApi api = new EngineApi(engine, INFO_TIMEOUT)) {
          return SwarmModeVolumes.written(api);
        } catch (ApiException e) {
          throw new IOException(e.getMessage(), e);
        }
      }

      @Override
      public void removeSwarmModeLeftovers(Path execRoot) throws IOException {
        if (providesOverlays()) {
          new SwarmModeLeftovers(new KernelPrograms(List.of(), pipes)).remove(execRoot);
        }
      }
    };
  }
}
