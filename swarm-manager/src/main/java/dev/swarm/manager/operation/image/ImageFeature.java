package dev.swarm.manager.operation.image;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.loop.FeatureContext;
import io.grpc.ManagedChannel;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Starts and stops a manager's storage for pushed images, and the clean-up of the nodes' images.
 */
public final class ImageFeature {
  private final ControlLoop control;
  private final ImageStorage storage;
  private final ClusterImages onNodes;
  private final ImagePruner pruner;

  public ImageFeature(
      FeatureContext context,
      AgentRequests agents,
      Function<Peer, ManagedChannel> dial,
      Supplier<CompletionStage<Snapshot>> upToDate) {
    control = context.control();
    storage =
        new ImageStorage(
            new ImageStorage.Host(
                context.subdirectory("images"),
                context.self().value(),
                context.log(),
                dial,
                control,
                upToDate,
                context.memberEvents(),
                context.blocking(),
                context.clock(),
                context.ids()));
    control.listen(storage);
    onNodes = new ClusterImages(control, agents, context.clock(), context.blocking());
    pruner =
        new ImagePruner(onNodes, control::snapshot, context.memberEvents(), context.blocking());
  }

  public void startPruning() {
    control.listen(pruner);
  }

  public ImageStorage storage() {
    return storage;
  }

  public ClusterImages onNodes() {
    return onNodes;
  }

  public void close() {
    pruner.leading(false);
    storage.close();
  }
}
