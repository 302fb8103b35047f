package dev.swarm.manager.operation.logs;

import dev.swarm.core.api.Cancellable;

/** A client's handle for resuming or cancelling its service log stream. Thread-safe. */
public interface LogSubscription extends Cancellable {
  /** Resumes delivery. Call when {@link ServiceLogReader#ready} has become true again. */
  void resume();

  /** Ends the stream and asks the agents to stop sending. */
  @Override
  void cancel();
}
