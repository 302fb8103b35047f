package dev.swarm.worker.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.network.kernel.KernelNames;
import dev.swarm.core.network.kernel.NftTable;
import dev.swarm.core.network.kernel.NftTable.Hook;
import dev.swarm.core.network.kernel.NftTable.NftChain;
import dev.swarm.core.network.kernel.NftTable.NftSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Parses nftables tables from {@code nft -j}. Of each rule it keeps only the comment, in which the
 * daemon stores a fingerprint of the rule's text.
 */
final class NftJsonParser {
  private NftJsonParser() {}

  /**
   * Returns the daemon's own nftables tables by name, prefixed with the family unless that is "ip".
   */
  static SortedMap<String, NftTable> tables(JsonNode listing) {
    SortedMap<String, List<JsonNode>> entries = new TreeMap<>();
    for (JsonNode entry : listing) {
      for (JsonNode object : entry) {
        if (object.path(entry.has("table") ? "name" : "table").asText().equals(KernelNames.TABLE)) {
          String family = object.path("family").asText();
          String key = family.equals("ip") ? KernelNames.TABLE : family + " " + KernelNames.TABLE;
          entries.computeIfAbsent(key, k -> new ArrayList<>()).add(entry);
        }
      }
    }
    SortedMap<String, NftTable> tables = new TreeMap<>();
    entries.forEach((key, table) -> tables.put(key, read(table)));
    return tables;
  }

  private static NftTable read(List<JsonNode> listing) {
    SortedMap<String, NftSet> sets = new TreeMap<>();
    SortedMap<String, Optional<Hook>> hooks = new TreeMap<>();
    SortedMap<String, List<String>> rules = new TreeMap<>();
    for (JsonNode entry : listing) {
      if (entry.has("set")) {
        JsonNode set = entry.get("set");
        sets.put(set.path("name").asText(), set(set, false));
      } else if (entry.has("map")) {
        JsonNode map = entry.get("map");
        sets.put(map.path("name").asText(), set(map, true));
      } else if (entry.has("chain")) {
        JsonNode chain = entry.get("chain");
        hooks.put(chain.path("name").asText(), hook(chain));
      } else if (entry.has("rule")) {
        JsonNode rule = entry.get("rule");
        rules
            .computeIfAbsent(rule.path("chain").asText(), key -> new ArrayList<>())
            .add(rule.path("comment").asText("not ours"));
      }
    }
    SortedMap<String, NftChain> chains = new TreeMap<>();
    hooks.forEach((name, hook) ->
        chains.put(name, new NftChain(hook, rules.getOrDefault(name, List.of()), List.of())));
    return new NftTable(sets, chains);
  }

  private static Optional<Hook> hook(JsonNode chain) {
    return chain.has("hook")
        ? Optional.of(
            new Hook(
                chain.path("type").asText(),
                chain.path("hook").asText(),
                chain.path("prio").asInt()))
        : Optional.empty();
  }

  private static NftSet set(JsonNode set, boolean isMap) {
    SortedMap<String, String> elements = new TreeMap<>();
    for (JsonNode element : set.path("elem")) {
      if (isMap) {
        elements.put(text(element.path(0)), value(element.path(1)));
      } else {
        elements.put(text(element), "");
      }
    }
    return new NftSet(isMap, "", elements);
  }

  private static String text(JsonNode key) {
    if (key.has("concat")) {
      List<String> parts = new ArrayList<>();
      key.get("concat").forEach(part -> parts.add(text(part)));
      return String.join(" . ", parts);
    }
    return key.has("elem") ? text(key.get("elem").path("val")) : key.asText(key.toString());
  }

  private static String value(JsonNode value) {
    return value.has("goto")
        ? "goto " + value.get("goto").path("target").asText()
        : value.asText(value.toString());
  }
}
