package dev.swarm.cli.daemon.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.EnumDescriptor;
import dev.swarm.cli.json.EnumJsonConverter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Parses the query parameter {@code filters}: {@code {"name":["web"]}} or {@code
 * {"name":{"web":true}}}.
 */
public record QueryFilters(Map<String, List<String>> values) {

  /**
   * Parses the request's filters, whose names must be in {@code accepted}.
   *
   * @throws ApiErrorException 400 naming an unknown filter
   */
  public static QueryFilters of(ApiExchange apiExchange, Set<String> accepted) {
    QueryFilters filters = of(apiExchange);
    for (String name : filters.values.keySet()) {
      if (!accepted.contains(name)) {
        throw ApiErrorException.badRequest(
            "invalid filter '"
                + name
                + "', must be one of "
                + String.join(", ", accepted.stream().sorted().toList()));
      }
    }
    return filters;
  }

  public static QueryFilters of(ApiExchange apiExchange) {
    return apiExchange
        .parameter("filters")
        .map(QueryFilters::parse)
        .orElse(new QueryFilters(Map.of()));
  }

  private static QueryFilters parse(String text) {
    JsonNode json;
    try {
      json = HttpBodyCodec.parse(text);
    } catch (ApiErrorException e) {
      throw ApiErrorException.badRequest("invalid filter: " + e.message());
    }
    if (json.isNull()) {
      return new QueryFilters(Map.of());
    }
    if (!json.isObject()) {
      throw ApiErrorException.badRequest(
          "invalid filter: must be a JSON object of names and values");
    }
    Map<String, List<String>> values = new LinkedHashMap<>();
    json.properties().forEach(e -> values.put(e.getKey(), values(e.getKey(), e.getValue())));
    return new QueryFilters(values);
  }

  /** Returns one filter's values. Clients may send null for the list or for an element. */
  private static List<String> values(String name, JsonNode node) {
    List<String> values = new ArrayList<>();
    if (node.isObject()) {
      node.properties().forEach(e -> values.add(requireBoolean(name, e.getKey(), e.getValue())));
    } else if (node.isArray()) {
      node.forEach(value -> {
        if (!value.isNull()) {
          values.add(requireText(name, value));
        }
      });
    } else if (!node.isNull()) {
      throw ApiErrorException.badRequest(
          "invalid filter '" + name + "': its values must be a list of strings");
    }
    return values;
  }

  private static String requireBoolean(String name, String key, JsonNode value) {
    if (!value.isBoolean() && !value.isNull()) {
      throw ApiErrorException.badRequest(
          "invalid filter '" + name + "': the value of \"" + key + "\" must be true or false");
    }
    return key;
  }

  private static String requireText(String name, JsonNode value) {
    if (!value.isTextual()) {
      throw ApiErrorException.badRequest(
          "invalid filter '" + name + "': its values must be a list of strings");
    }
    return value.textValue();
  }

  public boolean has(String name) {
    return values.containsKey(name);
  }

  public List<String> get(String name) {
    return values.getOrDefault(name, List.of());
  }

  /** Returns a copy with the filter's values replaced. An empty list removes the filter. */
  public QueryFilters with(String name, List<String> replacement) {
    Map<String, List<String>> copy = new LinkedHashMap<>(values);
    copy.compute(name, (_, _) -> replacement.isEmpty() ? null : replacement);
    return new QueryFilters(copy);
  }

  public String encoded() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    values.forEach((name, list) -> list.forEach(json.putArray(name)::add));
    return URLEncoder.encode(json.toString(), StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Parses a filter's values as {@code key=value} pairs. A bare key gets an empty value. */
  public Map<String, String> pairs(String name) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String value : get(name)) {
      int equals = value.indexOf('=');
      pairs.put(
          equals < 0 ? value : value.substring(0, equals),
          equals < 0 ? "" : value.substring(equals + 1));
    }
    return pairs;
  }

  /** Parses a filter's values as names of a protobuf enum, and returns their numbers. */
  public IntStream numbers(String name, EnumDescriptor type) {
    EnumJsonConverter names = EnumJsonConverter.of(type);
    return get(name).stream()
        .filter(value -> !value.isEmpty())
        .mapToInt(value ->
            names
                .find(value)
                .orElseThrow(() ->
                    ApiErrorException.badRequest(
                        "invalid "
                            + name
                            + " filter: '"
                            + value
                            + "', must be one of "
                            + names.choices()))
                .getNumber());
  }
}
