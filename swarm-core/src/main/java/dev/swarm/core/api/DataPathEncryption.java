package dev.swarm.core.api;

import dev.swarm.core.PublicApi;
import dev.swarm.core.net.AddressScope;
import docker.swarmkit.v1.ClusterSpec;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The swarm's setting {@code --data-path-encryption}, which covers all its overlay networks. An
 * upgraded or adopted swarm has no value, and behaves as with {@link #OFF}.
 */
@PublicApi
public enum DataPathEncryption {
  /** All overlay traffic between nodes is encrypted. */
  ON("on"),
  /** Only networks with the option {@code encrypted} are encrypted, whatever the addresses. */
  OFF("off"),
  /** Like {@link #OFF}, but a node with a public data path address gets no overlay traffic. */
  PRIVATE_ONLY("private-only");

  /** The label of the swarm that holds the value. An update without the label keeps the value. */
  public static final String LABEL = "dev.swarm.data-path-encryption";

  private final String text;

  DataPathEncryption(String text) {
    this.text = text;
  }

  /** Returns the value of the flag and of the label, such as {@code private-only}. */
  public String text() {
    return text;
  }

  /** Parses the value of the flag or of the label. */
  public static Optional<DataPathEncryption> parse(String text) {
    return Stream.of(values()).filter(value -> value.text.equals(text)).findFirst();
  }

  /** Returns the value in a swarm's spec, if it has one. */
  public static Optional<DataPathEncryption> of(ClusterSpec spec) {
    return parse(spec.getAnnotations().getLabelsOrDefault(LABEL, ""));
  }

  /** Returns the default of a new swarm whose first node has this data path address. */
  @PublicApi.Excluded
  public static DataPathEncryption defaultFor(String dataPathAddress) {
    return AddressScope.isPublic(dataPathAddress) ? ON : PRIVATE_ONLY;
  }

  /** Returns a copy of the spec with this value, as {@code InitRequest.withSettings} needs. */
  public ClusterSpec applyTo(ClusterSpec spec) {
    ClusterSpec.Builder changed = spec.toBuilder();
    changed.getAnnotationsBuilder().putLabels(LABEL, text);
    return changed.build();
  }
}
