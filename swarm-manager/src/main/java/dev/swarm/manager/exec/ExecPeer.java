package dev.swarm.manager.exec;

import io.grpc.Status;

/** The leader's outgoing stream to the client or the agent of an exec session. Never blocks. */
interface ExecPeer<T> {
  void send(T message);

  /** Ends the stream. Later calls have no effect. */
  void close(Status status);
}
