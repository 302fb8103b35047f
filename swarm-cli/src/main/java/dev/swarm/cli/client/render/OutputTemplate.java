package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.core.base.template.Nothing;
import dev.swarm.core.base.template.Template;
import dev.swarm.core.base.template.TemplateError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A parsed Go template from the {@code --format} flag. Immutable. */
public final class OutputTemplate {
  /** Template functions that only reformat their first argument. Table headers ignore them. */
  private static final Set<String> FORMATTING_FUNCTIONS =
      Set.of("json", "split", "join", "title", "lower", "upper", "truncate", "println");

  private final String source;
  private final Template template;

  private OutputTemplate(String source, Template template) {
    this.source = source;
    this.template = template;
  }

  /**
   * Parses a template.
   *
   * @throws TemplateError with the position and the cause of a syntax error
   */
  public static OutputTemplate parse(String source) {
    return new OutputTemplate(source, Template.parse(source, Map.of("json", OutputTemplate::json)));
  }

  /**
   * Renders {@code data}. An Engine API field that {@code data} omits renders as empty.
   *
   * @throws TemplateError if the template reads an unknown field
   */
  public String render(JsonNode data) {
    return template.render(
        plain(data),
        (name, inMap) -> inMap && EngineApiFieldNames.known(name) ? Nothing.ABSENT : null);
  }

  /** Renders a table's header row. A field without a header uses its own name. */
  public String renderHeader(JsonNode heads) {
    Map<String, Template.Function> unshaped = new LinkedHashMap<>();
    FORMATTING_FUNCTIONS.forEach(name -> unshaped.put(name, a -> a.isEmpty() ? "" : a.getFirst()));
    return Template.parse(source, unshaped).render(plain(heads), (name, inMap) -> name);
  }

  private static String json(List<Object> arguments) {
    if (arguments.size() != 1) {
      throw new IllegalArgumentException(
          "wrong number of arguments: want 1, got " + arguments.size());
    }
    return Json.text(node(arguments.getFirst()));
  }

  private static Object plain(JsonNode node) {
    return switch (node.getNodeType()) {
      case OBJECT -> {
        Map<String, Object> map = new LinkedHashMap<>();
        node.properties().forEach(e -> map.put(e.getKey(), plain(e.getValue())));
        yield map;
      }
      case ARRAY -> {
        List<Object> list = new ArrayList<>();
        node.forEach(item -> list.add(plain(item)));
        yield list;
      }
      case BOOLEAN -> node.booleanValue();
      case NUMBER ->
          node.isIntegralNumber() && node.canConvertToLong()
              ? (Object) node.longValue()
              : node.decimalValue();
      case MISSING -> Nothing.ABSENT;
      case NULL -> Nothing.NIL;
      default -> node.asText();
    };
  }

  private static JsonNode node(Object value) {
    return switch (value) {
      case Map<?, ?> map -> {
        var object = Json.object();
        map.forEach((key, item) -> object.set(String.valueOf(key), node(item)));
        yield object;
      }
      case List<?> list -> {
        var array = Json.array();
        list.forEach(item -> array.add(node(item)));
        yield array;
      }
      case Boolean bool -> Json.object().booleanNode(bool);
      case Long number -> Json.object().numberNode(number);
      case java.math.BigDecimal number -> Json.object().numberNode(number);
      case Nothing none -> Json.object().nullNode();
      default -> Json.object().textNode(value.toString());
    };
  }
}
