package dev.swarm.cli.json.diff;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.model.spec.HostAddresses;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Converts a ServiceSpec's JSON to a map from field paths to values, in which specs with the same
 * meaning are equal. Daemons fill in defaults, and clients differ in how they sort lists.
 */
final class ServiceSpecFlattener {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /** Objects whose keys come from the user, so that an empty value is still a value. */
  private static final Set<String> MAPS = Set.of("Labels", "Options", "DriverOpts", "Sysctls");

  /** Lists whose order has no effect. */
  private static final Set<String> SETS =
      Set.of("Aliases", "CapabilityAdd", "CapabilityDrop", "Constraints", "Groups");

  /** Path endings at which 0, false or {} does not mean the same as no value. */
  private static final Set<String> EXPLICIT_ZERO =
      Set.of(
          ".Init",
          ".StopGracePeriod",
          ".RestartPolicy.Delay",
          ".Parallelism",
          ".SwapBytes",
          ".MemorySwappiness",
          "].Runtime");

  /** The value that a daemon assumes for a missing field, by the ending of the field's path. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "TaskTemplate.Runtime", "container",
          ".Isolation", "default",
          ".RestartPolicy.Condition", "any",
          ".Parallelism", "1",
          ".FailureAction", "pause",
          "Config.Order", "stop-first",
          "EndpointSpec.Mode", "vip",
          ".Propagation", "rprivate",
          ".Consistency", "default");

  private final SortedMap<String, JsonNode> fields = new TreeMap<>();

  private ServiceSpecFlattener() {}

  /** Returns the spec's fields that differ from their defaults. */
  static SortedMap<String, JsonNode> flatten(JsonNode spec) {
    ServiceSpecFlattener flattener = new ServiceSpecFlattener();
    flattener.mode(spec.path("Mode"));
    for (Map.Entry<String, JsonNode> field : spec.properties()) {
      // Old API versions repeat the task template's networks at the top level.
      if (!Set.of("Name", "Mode", "Networks").contains(field.getKey())) {
        flattener.add(field.getKey(), field.getKey(), field.getValue());
      }
    }
    return flattener.fields;
  }

  private void mode(JsonNode mode) {
    String name = mode.isEmpty() ? "Replicated" : mode.fieldNames().next();
    JsonNode counts = mode.path(name);
    fields.put("Mode", TextNode.valueOf(name));
    if (name.equals("Replicated")) {
      fields.put("Mode.Replicated.Replicas", NODES.numberNode(counts.path("Replicas").asLong(1)));
    } else if (name.equals("ReplicatedJob")) {
      long concurrent = counts.path("MaxConcurrent").asLong(1);
      long total = counts.path("TotalCompletions").asLong(concurrent);
      fields.put("Mode.ReplicatedJob.MaxConcurrent", NODES.numberNode(concurrent));
      fields.put("Mode.ReplicatedJob.TotalCompletions", NODES.numberNode(total));
    }
  }

  private void add(String path, String name, JsonNode value) {
    if (value.isArray()) {
      list(path, name, value);
    } else if (value.isObject() && MAPS.contains(name)) {
      value.properties().forEach(each -> fields.put(keyed(path, each.getKey()), each.getValue()));
    } else if (value.isObject() && !value.isEmpty()) {
      members(path, value, "");
    } else if (name.equals("Image") && value.isTextual()) {
      leaf(path, TextNode.valueOf(ImageReference.normalized(value.asText())));
    } else {
      leaf(path, value);
    }
  }

  private void members(String path, JsonNode object, String skipped) {
    for (Map.Entry<String, JsonNode> member : object.properties()) {
      if (!member.getKey().equals(skipped)) {
        add(path + "." + member.getKey(), member.getKey(), member.getValue());
      }
    }
  }

  private void list(String path, String name, JsonNode items) {
    switch (name) {
      case "Env" -> items.forEach(item -> variable(path, item.asText()));
      case "Mounts" -> items.forEach(item -> keyedItem(path, item, "Target"));
      case "Ulimits" -> items.forEach(item -> ulimit(path, item));
      case "Secrets", "Configs" -> items.forEach(item -> reference(path, item));
      case "Networks" -> items.forEach(item -> network(path, item));
      case "Ports" -> leaf(path, sorted(items, ServiceSpecFlattener::port, text -> text));
      case "Platforms" -> leaf(path, sorted(items, ServiceSpecFlattener::platform, text -> text));
      // An entry is "ADDRESS NAME". The addresses of one name keep their order.
      case "Hosts" ->
          leaf(
              path, sorted(items, JsonNode::asText, text -> text.substring(text.indexOf(' ') + 1)));
      default -> {
        if (SETS.contains(name)) {
          leaf(path, sorted(items, JsonNode::asText, text -> text));
        } else if (items.path(0).isObject()) {
          for (int i = 0; i < items.size(); i++) {
            members(keyed(path, Integer.toString(i)), items.path(i), "");
          }
        } else {
          leaf(path, items);
        }
      }
    }
  }

  private void variable(String path, String entry) {
    int equals = entry.indexOf('=');
    fields.put(
        keyed(path, equals < 0 ? entry : entry.substring(0, equals)),
        equals < 0 ? NODES.nullNode() : TextNode.valueOf(entry.substring(equals + 1)));
  }

  private void keyedItem(String path, JsonNode item, String keyField) {
    members(keyed(path, item.path(keyField).asText()), item, keyField);
  }

  private void ulimit(String path, JsonNode limit) {
    fields.put(
        keyed(path, limit.path("Name").asText()),
        TextNode.valueOf(limit.path("Soft").asLong() + ":" + limit.path("Hard").asLong()));
  }

  private void reference(String path, JsonNode reference) {
    String key = reference.at("/File/Name").asText(reference.path("ConfigName").asText());
    members(keyed(path, key), reference, "File");
    members(keyed(path, key) + ".File", reference.path("File"), "Name");
  }

  private void network(String path, JsonNode attachment) {
    String name = attachment.path("Target").asText();
    fields.put(keyed(path, name), TextNode.valueOf("attached"));
    members(keyed(path, name), attachment, "Target");
  }

  private static String port(JsonNode port) {
    String address = port.path("HostIP").asText();
    long published = port.path("PublishedPort").asLong();
    long target = port.path("TargetPort").asLong();
    return (HostAddresses.isAll(address) ? "" : address + ":")
        + (published == 0 ? "" : published + ":")
        + (target == 0 ? published : target)
        + "/"
        + port.path("Protocol").asText("tcp")
        + (port.path("PublishMode").asText().equals("host") ? " (host)" : "");
  }

  private static String platform(JsonNode platform) {
    return platform.path("OS").asText() + "/" + platform.path("Architecture").asText();
  }

  private static ArrayNode sorted(
      JsonNode items, Function<JsonNode, String> text, UnaryOperator<String> key) {
    return Json.strings(items.valueStream().map(text).sorted(Comparator.comparing(key)).toList());
  }

  private void leaf(String path, JsonNode value) {
    boolean zero =
        value.isContainerNode()
            ? value.isEmpty()
            : value.isTextual()
                ? value.asText().isEmpty()
                : value.asDouble() == 0 && !value.asBoolean();
    boolean omitted =
        value.isNull()
            || (zero && EXPLICIT_ZERO.stream().noneMatch(path::endsWith))
            || DEFAULTS.entrySet().stream()
                .anyMatch(
                    each -> path.endsWith(each.getKey()) && each.getValue().equals(value.asText()));
    if (!omitted) {
      fields.put(path, value.isNumber() ? number(value) : value);
    }
  }

  /** Jackson's number nodes are equal only within one type. Ratios are stored as floats. */
  private static JsonNode number(JsonNode value) {
    return value.canConvertToExactIntegral()
        ? NODES.numberNode(value.longValue())
        : NODES.numberNode(value.floatValue());
  }

  private static String keyed(String path, String key) {
    return path + "[" + key + "]";
  }
}
