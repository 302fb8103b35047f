package dev.swarm.worker.network.plugin;

/** Rejects a plugin call. The engine passes the message on to its client. */
final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1;

  Refusal(String sentence) {
    super(sentence, null, false, false);
  }
}
