package dev.swarm.worker.network.plugin;

/** The failure of a network plugin call. Docker Engine shows the message to its client. */
final class PluginCallException extends RuntimeException {
  private static final long serialVersionUID = 1;

  PluginCallException(String message) {
    super(message, null, false, false);
  }
}
