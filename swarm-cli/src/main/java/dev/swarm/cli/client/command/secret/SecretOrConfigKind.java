package dev.swarm.cli.client.command.secret;

import dev.swarm.cli.http.RequestTarget;
import java.util.Locale;

/** Distinguishes secrets from configs, with the name, size limit and API paths of each. */
public enum SecretOrConfigKind {
  SECRET("Secret", 500),
  CONFIG("Config", 1000);

  private final String word;
  private final int kibibytesMax;

  SecretOrConfigKind(String word, int kibibytesMax) {
    this.word = word;
    this.kibibytesMax = kibibytesMax;
  }

  public String noun() {
    return word.toLowerCase(Locale.ROOT);
  }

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

  public RequestTarget all() {
    return RequestTarget.of(noun() + "s");
  }

  public RequestTarget one(String reference) {
    return RequestTarget.of(noun() + "s", reference);
  }

  public RequestTarget creation() {
    return RequestTarget.of(noun() + "s", "create");
  }
}
