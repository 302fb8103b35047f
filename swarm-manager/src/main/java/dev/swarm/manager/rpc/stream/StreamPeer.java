package dev.swarm.manager.rpc.stream;

import io.grpc.Status;

/** The leader's outgoing stream to a client or an agent. Never blocks. */
public interface StreamPeer<T> {
  void send(T message);

  /** Ends the stream. Later calls have no effect. */
  void close(Status status);
}
