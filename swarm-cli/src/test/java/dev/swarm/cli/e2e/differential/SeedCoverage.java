package dev.swarm.cli.e2e.differential;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * How much of its scenario a seed compared.
 *
 * @param compared the steps under Swarm that compared a running container's view
 */
record SeedCoverage(long seed, int compared, Set<Situation> situations) {
  /** Fewer seeds are a replay, in which one early end would decide the share. */
  private static final int SEEDS_MIN = 2;

  /** This many seeds must reach every situation. */
  static final int MANY_SEEDS = 12;

  /** Returns why the seeds prove too little. */
  static Optional<String> shortfall(List<SeedCoverage> seeds) {
    int compared = seeds.stream().mapToInt(SeedCoverage::compared).sum();
    if (compared == 0) {
      return Optional.of("no step was compared: " + seeds);
    }
    if (seeds.size() >= SEEDS_MIN && compared * 3 < seeds.size() * DifferentialRun.STEPS) {
      return Optional.of("fewer than a third of the steps were compared: " + seeds);
    }
    Set<Situation> missing = EnumSet.allOf(Situation.class);
    seeds.forEach(seed -> missing.removeAll(seed.situations()));
    return seeds.size() >= MANY_SEEDS && !missing.isEmpty()
        ? Optional.of("no seed compared " + missing)
        : Optional.empty();
  }
}
