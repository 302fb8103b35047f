package dev.swarm.manager.adopt;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeType;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.swarm.manager.adopt.DockerDirectory.KnownManager;
import dev.swarm.manager.adopt.DockerDirectory.Settings;
import dev.swarm.manager.adopt.DockerDirectoryException.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the two JSON files of Docker's swarm directory. Operators edit them by hand after an
 * address change, so this class follows Go: names ignore case, and null equals an absent value.
 */
final class JsonFiles {
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private final Path file;

  private JsonFiles(Path file) {
    this.file = file;
  }

  static Settings settings(Path file) throws IOException, DockerDirectoryException {
    var json = new JsonFiles(file);
    JsonNode object = json.root(JsonNodeType.OBJECT);
    return new Settings(
        json.text(object, "LocalAddr"),
        json.text(object, "RemoteAddr"),
        json.text(object, "ListenAddr"),
        json.text(object, "AdvertiseAddr"),
        json.text(object, "DataPathAddr"),
        json.field(object, "DataPathPort", JsonNodeType.NUMBER).intValue());
  }

  static List<KnownManager> knownManagers(Path file) throws IOException, DockerDirectoryException {
    var json = new JsonFiles(file);
    List<KnownManager> managers = new ArrayList<>();
    for (JsonNode element : json.root(JsonNodeType.ARRAY)) {
      JsonNode peer = json.checked(element, JsonNodeType.OBJECT, "an element");
      String address = json.text(peer, "addr");
      if (!address.isEmpty()) {
        managers.add(new KnownManager(json.text(peer, "node_id"), address));
      }
    }
    return List.copyOf(managers);
  }

  private JsonNode root(JsonNodeType type) throws IOException, DockerDirectoryException {
    Optional<byte[]> bytes = DirectoryFiles.readSmall(file);
    try {
      JsonNode root = bytes.isPresent() ? JSON.readTree(bytes.get()) : NullNode.getInstance();
      return checked(root, type, "the content");
    } catch (IOException e) {
      throw malformed("the file is not valid JSON");
    }
  }

  private String text(JsonNode object, String name) throws DockerDirectoryException {
    return field(object, name, JsonNodeType.STRING).asText("");
  }

  private JsonNode field(JsonNode object, String name, JsonNodeType type)
      throws DockerDirectoryException {
    JsonNode value = NullNode.getInstance();
    for (Map.Entry<String, JsonNode> property : object.properties()) {
      if (property.getKey().equalsIgnoreCase(name)) {
        value = property.getValue();
      }
    }
    return checked(value, type, name);
  }

  private JsonNode checked(JsonNode value, JsonNodeType type, String what)
      throws DockerDirectoryException {
    if (!value.isNull() && value.getNodeType() != type) {
      throw malformed(what + " is not a JSON " + type.name().toLowerCase(Locale.ROOT));
    }
    return value;
  }

  private DockerDirectoryException malformed(String problem) {
    return new DockerDirectoryException(Reason.DAMAGED, file, problem + "; correct the file");
  }
}
