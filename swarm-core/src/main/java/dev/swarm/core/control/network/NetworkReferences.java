package dev.swarm.core.control.network;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides which network a user's text refers to, among swarm networks and a node's own. */
public final class NetworkReferences {
  private NetworkReferences() {}

  /** A network that the text could refer to. */
  public record Candidate(String id, String name) {}

  /**
   * Returns the networks with this ID, or else with this name, or else with this ID prefix, which
   * is Docker's order. More than one means that the text is ambiguous.
   */
  public static List<Candidate> matches(String text, List<Candidate> all) {
    return Stream.<Predicate<Candidate>>of(
            network -> network.id().equals(text),
            network -> network.name().equals(text),
            network -> network.id().startsWith(text))
        .map(rule -> all.stream().filter(rule).toList())
        .filter(found -> !found.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  /** Returns Docker's error message for several {@link #matches}. */
  public static String ambiguous(String text, List<Candidate> matches) {
    return "network %s is ambiguous (%d matches found based on %s)"
        .formatted(
            text, matches.size(), matches.getFirst().name().equals(text) ? "name" : "ID prefix");
  }
}
