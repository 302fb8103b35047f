package dev.swarm.cli.client.command.secret;

import dev.swarm.cli.http.Target;
import java.util.Locale;

/** The two kinds of data the cluster keeps for its services. */
public enum Stored {
  SECRET("Secret", 500),
  CONFIG("Config", 1000);

  private final String word;
  private final int kibibytesMax;

  Stored(String word, int kibibytesMax) {
    this.word = word;
    this.kibibytesMax = kibibytesMax;
  }

  /** {@code secret}. */
  public String noun() {
    return word.toLowerCase(Locale.ROOT);
  }

  /** {@code Secret}. */
  String capital() {
    return word;
  }

  /** {@code SECRET}. */
  String operand() {
    return name();
  }

  /** The most data one may have; the managers refuse more, too. */
  int kibibytesMax() {
    return kibibytesMax;
  }

  public Target all() {
    return Target.of(noun() + "s");
  }

  public Target one(String reference) {
    return Target.of(noun() + "s", reference);
  }

  public Target creation() {
    return Target.of(noun() + "s", "create");
  }
}
