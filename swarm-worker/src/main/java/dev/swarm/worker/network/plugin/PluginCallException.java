package dev.swarm.worker.network.plugin;

/** Rejects a plugin call. The engine passes the message on to its client. */
final class PluginCallException extends RuntimeException {
  private static final long serialVersionUID = 1;

  PluginCallException(String sentence) {
    super(sentence, null, false, false);
  }
}
