package dev.swarm.node.client;

import dev.swarm.core.base.constraint.ApplicationVersion;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.support.ForwardingEngine;
import java.util.concurrent.CompletionStage;

/** Reports an application's version, as the engine of a node with a version does. */
class VersionedEngine extends ForwardingEngine {
  private final int version;

  VersionedEngine(Engine engine, int version) {
    super(engine);
    this.version = version;
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    return super.describe()
        .thenApply(offer ->
            new EngineOffer(
                offer.platform(),
                offer.resources(),
                offer.engine().toBuilder().addPlugins(ApplicationVersion.plugin(version)).build()));
  }
}
