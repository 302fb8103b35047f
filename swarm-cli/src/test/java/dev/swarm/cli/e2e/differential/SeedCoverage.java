package dev.swarm.cli.e2e.differential;

import java.util.List;
import java.util.Optional;

/**
 * How much of its scenario a seed compared.
 *
 * @param compared the steps after the first {@code up} that compared a running container's view
 */
record SeedCoverage(long seed, int compared) {
  /** Fewer seeds are a replay, in which one early end would decide the share. */
  private static final int SEEDS_MIN = 3;

  /** Returns why the seeds prove too little. */
  static Optional<String> shortfall(List<SeedCoverage> seeds) {
    int compared = seeds.stream().mapToInt(SeedCoverage::compared).sum();
    if (compared == 0) {
      return Optional.of("no step was compared: " + seeds);
    }
    return seeds.size() >= SEEDS_MIN && compared * 3 < seeds.size() * DifferentialRun.STEPS
        ? Optional.of("fewer than a third of the steps were compared: " + seeds)
        : Optional.empty();
  }
}
