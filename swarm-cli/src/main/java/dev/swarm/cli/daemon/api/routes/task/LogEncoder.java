package dev.swarm.cli.daemon.api.routes.task;

import docker.swarmkit.v1.LogMessage;
import java.util.List;

/** The format of a streamed log. */
interface LogEncoder {
  /** Encodes a batch of messages for one write. */
  byte[] frames(List<LogMessage> messages);

  /** Encodes an error that interrupts the stream. */
  byte[] error(String message);

  /** Whether a client can tell such an error from a line. */
  boolean marksErrors();
}
