package dev.swarm.cli.sim.outcome;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What a {@code client declare} line asks for. */
record Declaration(Operation call) {
  String service() {
    return call.line().target();
  }

  long version() {
    return Long.parseLong(call.line().operands().get(1));
  }

  boolean retires() {
    return call.line().operands().size() == 2;
  }

  boolean isJob() {
    return call.line().has("job");
  }

  /** Whether the service belongs to a customer, and not to a build. */
  boolean isForCustomer() {
    return call.line().has("customer");
  }

  String image() {
    return "app:" + call.line().operands().get(2);
  }

  long replicas() {
    return retires() ? 0 : Long.parseLong(call.line().operands().get(3));
  }

  /** Returns the values of the secret and the config. */
  Map<String, String> files() {
    Map<String, String> files = new TreeMap<>();
    for (String kind : List.of("secret", "config")) {
      call.line().value(kind).ifPresent(value -> files.put(kind, value));
    }
    return files;
  }

  Map<String, String> filesWithSecret(String value) {
    Map<String, String> files = files();
    files.replace("secret", value);
    return files;
  }

  boolean hasSecretOf(Declaration other) {
    return call.line().value("secret").equals(other.call.line().value("secret"));
  }

  boolean wasToldOfDifference() {
    return call.warnings().anyMatch(warning -> warning.contains("differs from its declaration"));
  }

  /** Whether both have the same version and spec. Their secrets and configs may differ. */
  boolean hasSpecOf(Declaration other) {
    return spec().equals(other.spec());
  }

  boolean repeats(Declaration other) {
    return hasSpecOf(other) && files().equals(other.files());
  }

  private List<String> spec() {
    return call.line().words().stream()
        .filter(word -> !word.equals("&") && !word.startsWith("--on="))
        .map(word -> word.replaceFirst("^(--secret|--config)=.*", "$1"))
        .toList();
  }

  static Optional<Declaration> of(Operation call) {
    return Optional.of(call).filter(one -> one.is("client declare")).map(Declaration::new);
  }

  @Override
  public String toString() {
    return call.toString();
  }
}
