package dev.swarm.cli.client.command.secret;

import dev.swarm.cli.http.Target;
import java.util.Locale;

/** Distinguishes secrets from configs, with the name, size limit and API paths of each. */
public enum Stored {
  SECRET("Secret", 500),
  CONFIG("Config", 1000);

  private final String word;
  private final int kibibytesMax;

  Stored(String word, int kibibytesMax) {
    this.word = word;
    this.kibibytesMax = kibibytesMax;
  }

  /** Returns the lower-case name, such as {@code secret}. */
  public String noun() {
    return word.toLowerCase(Locale.ROOT);
  }

  /** Returns the capitalized name, such as {@code Secret}. */
  String capital() {
    return word;
  }

  /** Returns the placeholder for usage lines, such as {@code SECRET}. */
  String operand() {
    return name();
  }

  /** Returns the maximum data size in KiB, which the managers also enforce. */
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
