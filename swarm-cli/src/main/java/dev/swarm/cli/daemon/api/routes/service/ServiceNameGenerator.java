package dev.swarm.cli.daemon.api.routes.service;

import java.util.List;

/** Generates names for unnamed services, such as {@code calm-heron-3f9k}. */
final class ServiceNameGenerator {
  private static final List<String> ADJECTIVES =
      List.of(
          "bold", "brisk", "calm", "clever", "deft", "eager", "fair", "glad", "keen", "lively",
          "merry", "nimble", "patient", "quiet", "sunny", "swift", "tidy", "vivid", "warm", "wise");
  private static final List<String> NOUNS =
      List.of(
          "badger", "bee", "crane", "dolphin", "finch", "gecko", "heron", "ibis", "kestrel", "lynx",
          "marten", "newt", "otter", "puffin", "robin", "seal", "swallow", "tern", "vole", "wren");
  private static final int SUFFIX_LENGTH = 4;

  private ServiceNameGenerator() {}

  static String generate(String id) {
    int choice = Math.floorMod(id.hashCode(), ADJECTIVES.size() * NOUNS.size());
    return ADJECTIVES.get(choice % ADJECTIVES.size())
        + "-"
        + NOUNS.get(choice / ADJECTIVES.size())
        + "-"
        + id.substring(id.length() - SUFFIX_LENGTH);
  }
}
