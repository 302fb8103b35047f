package dev.swarm.cli.client.command.secret;

import dev.swarm.cli.connection.RequestTarget;
import java.util.Locale;

/** Distinguishes secrets from configs, with the name, size limit and API paths of each. */
public enum SecretOrConfigKind {
  SECRET("Secret", 500),
  CONFIG("Config", 1000);

  private final String word;
  private final int kibibytesLimit;

  SecretOrConfigKind(String word, int kibibytesLimit) {
    this.word = word;
    this.kibibytesLimit = kibibytesLimit;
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

  /** Returns the smallest data size in bytes that the managers reject, as Docker's do. */
  public int bytesLimit() {
    return kibibytesLimit * 1024;
  }

  /** Returns the error message for data that has reached {@link #bytesLimit}. */
  public String tooLarge() {
    return "a " + noun() + " must be smaller than " + kibibytesLimit + " KiB";
  }

  /** Lists the objects without their data, which could exceed the client's heap. */
  public RequestTarget all() {
    RequestTarget all = RequestTarget.of(noun() + "s");
    return this == CONFIG ? all.with("omitData", "1") : all;
  }

  public RequestTarget one(String reference) {
    return RequestTarget.of(noun() + "s", reference);
  }

  public RequestTarget creation() {
    return RequestTarget.of(noun() + "s", "create");
  }
}
