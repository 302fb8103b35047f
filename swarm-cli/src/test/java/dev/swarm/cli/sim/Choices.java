package dev.swarm.cli.sim;

import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The random choices of one seed's generator, as parts of command lines. */
record Choices(SimRandom random, Set<Feature> features, Setup setup) {
  boolean has(Feature feature) {
    return features.contains(feature);
  }

  String of(Object... options) {
    return random.of(List.of(options)).toString();
  }

  /** Returns the words with this probability, after a space. */
  String maybe(int percent, String words) {
    return random.percent(percent) ? " " + words : "";
  }

  String maybe(Feature feature, int percent, String words) {
    return has(feature) ? maybe(percent, words) : "";
  }

  String host() {
    return "host-" + random.below(setup.workers());
  }

  String manager() {
    return "manager-" + random.below(setup.managers());
  }

  String seconds(long millisMin, long millisMax) {
    return BigDecimal.valueOf(random.millis(millisMin, millisMax).toMillis() / 10, 2)
            .stripTrailingZeros()
            .toPlainString()
        + "s";
  }

  /** Picks from objects in any order. */
  Optional<String> among(Stream<String> names) {
    List<String> sorted = names.sorted().toList();
    return sorted.isEmpty() ? Optional.empty() : Optional.of(random.of(sorted));
  }
}
