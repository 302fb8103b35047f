package dev.swarm.node.spring;

import dev.swarm.node.SwarmNode;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.TaskThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import org.springframework.context.SmartLifecycle;

/**
 * Starts the node after all beans exist and before the web server. Stops it after the web server's
 * last request, and before the executors and other beans that its tasks may use.
 */
final class SwarmLifecycle implements SmartLifecycle {
  /** The web server starts and stops in the phase {@code DEFAULT_PHASE - 2048}. */
  private static final int PHASE = DEFAULT_PHASE - 4096;

  private final SwarmNode node;
  private final TaskBeans tasks;
  private final ReconcilerBeans reconcilers;
  private volatile Collection<Engine> engines = List.of();

  SwarmLifecycle(SwarmNode node, TaskBeans tasks, ReconcilerBeans reconcilers) {
    this.node = node;
    this.tasks = tasks;
    this.reconcilers = reconcilers;
  }

  @Override
  public void start() {
    if (node.phase() == NodePhase.CLOSED) {
      throw new IllegalStateException(
          "cannot start the swarm node again after it was stopped: create a new application"
              + " context");
    }
    engines = tasks.engines();
    reconcilers.startOn(node);
    try {
      node.resume();
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  @Override
  public void stop() {
    node.shutdown();
    engines.forEach(TaskThreads::stop); // the node does not stop the tasks of a leased engine
  }

  @Override
  public boolean isRunning() {
    NodePhase phase = node.phase();
    return phase != NodePhase.OPENED && phase != NodePhase.CLOSED;
  }

  /** Spring pauses a cached test context, but a stopped node cannot start again. */
  @Override
  public boolean isPauseable() {
    return false;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}
