package dev.swarm.cli.client.command.spec;

import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.spec.FixedAddress;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import java.util.List;

/**
 * Parses {@code --network}: a name, or {@code name=net,alias=web,ip=10.0.1.5,driver-opt=key=value}.
 */
final class NetworkAttachmentParser {
  private NetworkAttachmentParser() {}

  /** Parses a flag value into an attachment whose target is not yet resolved to a network ID. */
  static NetworkAttachmentConfig.Builder parse(String text) {
    List<String> fields = TextSplitter.csv(text);
    NetworkAttachmentConfig.Builder network = NetworkAttachmentConfig.newBuilder();
    if (fields.size() == 1 && fields.getFirst().indexOf('=') < 0) {
      return network.setTarget(named(text));
    }
    for (String field : fields) {
      TextSplitter.Pair pair = TextSplitter.pair(field.strip());
      if (!pair.hasValue()) {
        throw new IllegalArgumentException(
            TextSplitter.quoted(field) + " is not KEY=VALUE; write NAME or name=NAME,alias=NAME");
      }
      switch (pair.key()) {
        case "name" -> network.setTarget(pair.value());
        case "alias" -> network.addAliases(pair.value());
        case "ip" -> {
          if (!FixedAddress.isValid(pair.value())) {
            throw new IllegalArgumentException(
                "ip must be an IPv4 address, not " + TextSplitter.quoted(pair.value()));
          }
          network.putDriverAttachmentOpts(FixedAddress.OPTION, pair.value());
        }
        case "driver-opt" -> {
          TextSplitter.Pair option = TextSplitter.pair(pair.value());
          if (!option.hasValue()) {
            throw new IllegalArgumentException(
                "driver-opt must be KEY=VALUE, not " + TextSplitter.quoted(pair.value()));
          }
          network.putDriverAttachmentOpts(option.key(), option.value());
        }
        default ->
            throw new IllegalArgumentException(
                "unknown option "
                    + TextSplitter.quoted(pair.key())
                    + "; valid options are name, alias, ip and driver-opt");
      }
    }
    named(network.getTarget());
    return network;
  }

  private static String named(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("missing the name of the network");
    }
    return name;
  }
}
