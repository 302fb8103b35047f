package dev.swarm.cli.client.command.spec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.http.Json;
import dev.swarm.core.text.TextSplitter;
import java.util.List;

/** Parses {@code --network}: a name, or {@code name=net,alias=web,driver-opt=key=value}. */
final class NetworkAttachmentParser {
  private NetworkAttachmentParser() {}

  /** Parses a flag value into an attachment whose target is not yet resolved to a network ID. */
  static ObjectNode parse(String text) {
    List<String> fields = TextSplitter.csv(text);
    ObjectNode network = Json.object();
    if (fields.size() == 1 && fields.getFirst().indexOf('=') < 0) {
      return network.put("Target", named(text));
    }
    for (String field : fields) {
      TextSplitter.Pair pair = TextSplitter.pair(field.strip());
      if (!pair.hasValue()) {
        throw new IllegalArgumentException(
            TextSplitter.quoted(field) + " is not KEY=VALUE; write NAME or name=NAME,alias=NAME");
      }
      switch (pair.key()) {
        case "name" -> network.put("Target", pair.value());
        case "alias" -> {
          List<String> aliases = JsonFieldEditor.strings(network, "Aliases");
          aliases.add(pair.value());
          JsonFieldEditor.setStrings(network, "Aliases", aliases);
        }
        case "driver-opt" -> {
          TextSplitter.Pair option = TextSplitter.pair(pair.value());
          if (!option.hasValue()) {
            throw new IllegalArgumentException(
                "driver-opt must be KEY=VALUE, not " + TextSplitter.quoted(pair.value()));
          }
          JsonFieldEditor.child(network, "DriverOpts").put(option.key(), option.value());
        }
        default ->
            throw new IllegalArgumentException(
                "unknown option "
                    + TextSplitter.quoted(pair.key())
                    + "; valid options are name, alias and driver-opt");
      }
    }
    named(network.path("Target").asText());
    return network;
  }

  private static String named(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("missing the name of the network");
    }
    return name;
  }
}
