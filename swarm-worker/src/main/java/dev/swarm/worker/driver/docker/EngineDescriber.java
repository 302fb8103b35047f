package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.host.Timeouts;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Machine;
import dev.swarm.worker.network.EngineSwarmMode;
import docker.swarmkit.v1.EngineDescription;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Describes Docker Engine for the node's description, and tracks the engine's own swarm mode.
 * Thread-safe.
 */
final class EngineDescriber {
  private static final Logger LOG = LoggerFactory.getLogger(EngineDescriber.class);
  private static final long DESCRIBE_SECONDS_MAX = 8;

  private final EngineApi api;
  private final EngineCallRunner calls;
  private final Supplier<String> nodeId;
  private final EngineAvailability availability;
  private final EngineDiskMonitor disk;
  private final AllowedPrivileges privileges;
  private final boolean spansNodes;
  private final VolumeDescriptions volumeDescriptions = new VolumeDescriptions(this::listVolumes);
  private volatile Optional<EngineOffer> known = Optional.empty();
  private volatile EngineSwarmMode swarmMode = EngineSwarmMode.INACTIVE;
  private volatile Consumer<EngineSwarmMode> swarmModeListener = mode -> {};

  EngineDescriber(
      EngineApi api,
      EngineCallRunner calls,
      Supplier<String> nodeId,
      EngineAvailability availability,
      EngineDiskMonitor disk,
      AllowedPrivileges privileges,
      boolean spansNodes) {
    this.api = api;
    this.calls = calls;
    this.nodeId = nodeId;
    this.availability = availability;
    this.disk = disk;
    this.privileges = privileges;
    this.spansNodes = spansNodes;
  }

  void onSwarmMode(Consumer<EngineSwarmMode> listener) {
    swarmModeListener = listener;
  }

  /** Returns the latest description, which is empty until the engine has answered. */
  EngineDescription lastDescription() {
    return known.map(EngineOffer::engine).orElse(EngineDescription.getDefaultInstance());
  }

  CompletionStage<EngineOffer> describe() {
    CompletableFuture<EngineOffer> described =
        Timeouts.failAfter(calls.run(this::offer), DESCRIBE_SECONDS_MAX, TimeUnit.SECONDS)
            .handle(this::described);
    if (!availability.isAway()) {
      return described;
    }
    // The node has no session while it waits, and would go Down. A later answer ends the outage.
    return Timeouts.completeAfter(described.copy(), awayOffer(), 500, TimeUnit.MILLISECONDS);
  }

  private CompletionStage<JsonNode> listVolumes() {
    return calls.run(() -> api.get("/volumes"));
  }

  private EngineOffer offer() {
    JsonNode info = api.get("/info");
    // Podman has no managed plugins and answers 404.
    JsonNode plugins = api.find("/plugins").orElseGet(EngineApi.JSON::missingNode);
    EngineOffer offer =
        privileges
            .advertise(EngineDescriptionMapper.of(info, plugins, spansNodes))
            .withConditions(disk.conditions(info));
    Map<String, Boolean> sharedMounts = sharedMounts(info);
    offer =
        new EngineOffer(
            offer.platform(),
            offer.resources(),
            offer.engine().toBuilder()
                .addAllVolumes(volumeDescriptions.get())
                .putAllSharedMounts(sharedMounts)
                .addAllSharedBoundVolumes(volumeDescriptions.boundTo(sharedMounts))
                .build());
    return recordSwarmMode(info).isPresent()
        ? offer.away()
        : offer
            .withConditions(new OtherWriters(api).conditions())
            .withConditions(new PausedTasks(api).conditions());
  }

  private Map<String, Boolean> sharedMounts(JsonNode info) {
    return DockerVolumeStore.sharesHostPaths(api, info)
        ? SharedMounts.ofHost(info.path("DockerRootDir").asText())
        : Map.of();
  }

  /** Returns why this node must not use the engine, if the engine is the same swarm node. */
  Optional<String> recordSwarmMode(JsonNode info) {
    EngineSwarmMode mode = EngineSwarmMode.of(info);
    Optional<String> conflict = mode.taskConflict(nodeId.get());
    if (!mode.equals(swarmMode)) {
      conflict.ifPresent(reason -> LOG.error("this node runs no tasks: {}", reason));
    }
    swarmMode = mode;
    swarmModeListener.accept(mode);
    return conflict;
  }

  /** Like {@link #recordSwarmMode}, for the mode that was last read. */
  Optional<String> swarmModeConflict() {
    return swarmMode.taskConflict(nodeId.get());
  }

  /**
   * Returns {@code offer}, or rethrows {@code error}. If Docker Engine has not responded for 10 s,
   * returns its last known description, marked unreachable.
   */
  private EngineOffer described(@Nullable EngineOffer offer, @Nullable Throwable error) {
    if (offer != null) {
      availability.answered();
      known = Optional.of(offer);
      return offer;
    }
    if (error instanceof TimeoutException || (error != null && EngineCallRunner.isAway(error))) {
      availability.unanswered();
      if (availability.isAway()) {
        return awayOffer();
      }
    }
    throw error instanceof CompletionException known ? known : new CompletionException(error);
  }

  private EngineOffer awayOffer() {
    return known.orElseGet(EngineDescriber::unknown).away();
  }

  private static EngineOffer unknown() {
    return new EngineOffer(
        Machine.platform(), Machine.resources(), EngineDescription.getDefaultInstance());
  }
}
