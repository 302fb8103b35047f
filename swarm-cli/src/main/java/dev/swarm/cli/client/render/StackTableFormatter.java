package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats the output of {@code swarm stack ls}. */
public final class StackTableFormatter {
  private static final String DEFAULT_FORMAT = "table {{.Name}}\t{{.Services}}";

  private StackTableFormatter() {}

  /**
   * Formats one row per stack.
   *
   * @param stacks the number of services by stack name
   * @param format the {@code --format} value; empty for the default table
   */
  public static String render(Map<String, Integer> stacks, StateColumn states, String format) {
    Map<String, String> heads = new LinkedHashMap<>();
    heads.put("Name", "NAME");
    heads.put("Services", "SERVICES");
    List<String> names = new ArrayList<>(stacks.keySet());
    names.sort(NaturalOrderComparator.NATURAL);
    List<JsonNode> rows = new ArrayList<>(names.size());
    names.forEach(name ->
        rows.add(states.row(name, Map.of("Name", name, "Services", stacks.getOrDefault(name, 0)))));
    return states.formatter(DEFAULT_FORMAT, heads).render(format, rows);
  }
}
