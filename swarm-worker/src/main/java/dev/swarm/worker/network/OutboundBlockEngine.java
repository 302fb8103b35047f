package dev.swarm.worker.network;

import dev.swarm.core.api.EventLoop;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.Task;
import java.util.concurrent.CompletionStage;

/** Starts a drill's task only once the node blocks its containers' outbound connections. */
public final class OutboundBlockEngine extends ForwardingEngine {
  private final DataPlane plane;
  private final EventLoop loop;

  public OutboundBlockEngine(Engine engine, DataPlane plane, EventLoop loop) {
    super(engine);
    this.plane = plane;
    this.loop = loop;
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    if (!task.getBlocksOutbound()) {
      plane.allowOutbound(); // the machine may have been in a drill that it never left
      return super.start(task);
    }
    return plane.blockOutbound().thenComposeAsync(_ -> super.start(task), loop::execute);
  }

  /** A restarted daemon learns from its running tasks that it must keep the block in place. */
  @Override
  public CompletionStage<Exit> await(Task task) {
    if (task.getBlocksOutbound()) {
      var _ = plane.blockOutbound();
    }
    return super.await(task);
  }
}
