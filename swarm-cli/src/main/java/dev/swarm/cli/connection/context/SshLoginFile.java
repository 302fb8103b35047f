package dev.swarm.cli.connection.context;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.SshTarget;
import dev.swarm.core.base.io.Reason;
import dev.swarm.host.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** A context's SSH logins by node ID. They have their own file, which older clients ignore. */
final class SshLoginFile {
  static final String NAME = "nodes.json";

  private static final int BYTES_MAX = 4 << 20;

  private SshLoginFile() {}

  static Map<String, SshLogin> read(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    Map<String, SshLogin> logins = new TreeMap<>();
    if (!Files.exists(file)) {
      return logins;
    }
    String text = TextFileReader.read(file, BYTES_MAX);
    try {
      for (Map.Entry<String, JsonNode> node : Json.parse(text).properties()) {
        SshTarget target = SshTarget.parse(node.getValue().path("Host").asText());
        logins.put(node.getKey(), new SshLogin(target, node.getValue().path("Identity").asText()));
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException(
          "cannot read " + file + ": " + Reason.of(e) + "; delete it and repeat 'swarm setup'", e);
    }
    return logins;
  }

  static String format(Map<String, SshLogin> logins) {
    ObjectNode json = Json.object();
    new TreeMap<>(logins)
        .forEach((nodeId, login) ->
            json.putObject(nodeId)
                .put("Host", login.target().url())
                .put("Identity", login.identity()));
    return Json.pretty(json) + "\n";
  }
}
