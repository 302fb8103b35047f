package dev.swarm.manager.operation.logs;

import dev.swarm.core.base.io.StreamReceiver;
import docker.swarmkit.v1.SubscribeLogsMessage;

/**
 * Receives a service log stream on behalf of a client. {@link #closed} with an empty cause means
 * that all logs were delivered; otherwise the cause says which are missing and why.
 */
public interface ServiceLogReader extends StreamReceiver<SubscribeLogsMessage> {
  /**
   * Returns whether {@link #next} can forward a message without buffering it. After returning
   * false, the reader must call {@link LogSubscription#resume} when it is ready.
   */
  default boolean ready() {
    return true;
  }
}
