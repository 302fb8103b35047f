package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.NetworkSpec;
import java.util.function.Consumer;

/**
 * Builds a network spec; see {@link Specs#overlay}. Each method modifies and returns this builder,
 * which is not thread-safe.
 */
@PublicApi
public final class NetworkBuilder {
  private final NetworkSpec.Builder spec;

  NetworkBuilder(NetworkSpec.Builder spec) {
    this.spec = spec;
  }

  /** Adds a subnet such as {@code 10.1.0.0/24}. By default, the managers allocate a subnet. */
  public NetworkBuilder subnet(String cidr) {
    Arguments.notNull("cidr", cidr);
    return spec(network -> network.getIpamBuilder().addConfigsBuilder().setSubnet(cidr));
  }

  /** Allows standalone containers to attach to the network. */
  public NetworkBuilder attachable() {
    return spec(network -> network.setAttachable(true));
  }

  /** Gives the network no external connectivity. */
  public NetworkBuilder internal() {
    return spec(network -> network.setInternal(true));
  }

  /** Sets a driver option, like {@code network create --opt}. */
  public NetworkBuilder option(String key, String value) {
    Arguments.notNull("key", key, "value", value);
    return spec(network -> network.getDriverConfigBuilder().putOptions(key, value));
  }

  /** Sets a label. */
  public NetworkBuilder label(String key, String value) {
    Arguments.notNull("key", key, "value", value);
    return spec(network -> network.getAnnotationsBuilder().putLabels(key, value));
  }

  /** Edits the full protobuf spec. */
  public NetworkBuilder spec(Consumer<NetworkSpec.Builder> edit) {
    Arguments.notNull("edit", edit);
    edit.accept(spec);
    return this;
  }

  /** Returns the spec. The managers validate it when the network is created. */
  public NetworkSpec build() {
    return spec.build();
  }
}
