package dev.swarm.core.api;

import dev.swarm.core.PublicApi;

/**
 * An exception whose {@link Throwable#getMessage} names Java methods, and that also has a message
 * for users of the command line.
 */
@PublicApi
public interface CommandLineError {
  /** Returns the message with the names of commands and flags, as the Engine API reports it. */
  String commandLineMessage();
}
