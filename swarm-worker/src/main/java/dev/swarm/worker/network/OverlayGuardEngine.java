package dev.swarm.worker.network;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps overlay tasks off a node whose data plane is unavailable. Reports the cause to the managers
 * and rejects tasks that were already assigned, so that they are rescheduled. Running tasks stay.
 */
public final class OverlayGuardEngine extends ForwardingEngine {
  private final DataPlane plane;
  private final EventLoop loop;
  private final Set<CompletableFuture<Unit>> preparing = ConcurrentHashMap.newKeySet();

  public OverlayGuardEngine(Engine engine, DataPlane plane, EventLoop loop) {
    super(engine);
    this.plane = plane;
    this.loop = loop;
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    return super.describe().thenApply(this::withAvailability);
  }

  private EngineOffer withAvailability(EngineOffer offer) {
    String reason = plane.unavailable();
    if (reason.isEmpty()) {
      return offer;
    }
    // Docker Engine managers know no conditions, but require this plugin for overlay tasks.
    List<PluginDescription> plugins =
        offer.engine().getPluginsList().stream().filter(plugin -> !isOverlay(plugin)).toList();
    EngineDescription engine =
        offer.engine().toBuilder().clearPlugins().addAllPlugins(plugins).build();
    return new EngineOffer(offer.platform(), offer.resources(), engine)
        .withConditions(List.of(new NodeCondition(NodeCondition.Kind.NETWORK_FAILED, reason)));
  }

  private static boolean isOverlay(PluginDescription plugin) {
    return plugin.getType().equals(Node.NETWORK_PLUGIN) && plugin.getName().equals(Node.OVERLAY);
  }

  @Override
  public void whenOfferChanges(Runnable changed) {
    super.whenOfferChanges(changed);
    plane.whenAvailabilityChanges(() -> {
      changed.run();
      loop.execute(() -> List.copyOf(preparing).forEach(this::rejectIfUnavailable));
    });
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    if (Places.of(task).isEmpty()) {
      return super.prepare(task, dependencies);
    }
    CompletableFuture<Unit> result = new CompletableFuture<>();
    rejectIfUnavailable(result);
    if (!result.isDone()) {
      preparing.add(result);
      var _ =
          super.prepare(task, dependencies)
              .whenComplete((unit, failure) -> {
                preparing.remove(result);
                if (failure == null) {
                  result.complete(unit);
                } else {
                  result.completeExceptionally(failure);
                }
              });
    }
    return result;
  }

  private void rejectIfUnavailable(CompletableFuture<Unit> result) {
    String reason = plane.unavailable();
    if (!reason.isEmpty()) {
      preparing.remove(result);
      result.completeExceptionally(
          new EngineException("overlay networking is not working on this node: " + reason));
    }
  }
}
