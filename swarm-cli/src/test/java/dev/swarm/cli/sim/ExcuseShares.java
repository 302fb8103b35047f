package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.DataExcuse;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Counts the seeds that need each excuse, so that an excuse cannot hide a frequent loss. */
final class ExcuseShares {
  /** How often random seeds may fail an excuse that is exactly at its maximum share. */
  private static final double FALSE_ALARMS = 0.001;

  private final Map<DataExcuse, Integer> counts = new EnumMap<>(DataExcuse.class);
  private int seeds;

  synchronized void addSeed(Set<DataExcuse> needed) {
    seeds++;
    needed.forEach(excuse -> counts.merge(excuse, 1, Integer::sum));
  }

  synchronized List<DataExcuse> tooFrequent() {
    return counts.entrySet().stream()
        .filter(count -> count.getValue() > allowed(count.getKey().percentMax() / 100, seeds))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns a quantile of the binomial distribution, because the seeds are only a sample. */
  static int allowed(double share, int seeds) {
    double logChance = seeds * Math.log1p(-share); // the chance itself would underflow
    double above = 1 - Math.exp(logChance);
    int count = 0;
    while (above > FALSE_ALARMS) {
      logChance += Math.log(share / (1 - share) * (seeds - count) / (count + 1));
      above -= Math.exp(logChance);
      count++;
    }
    return count;
  }

  @Override
  public synchronized String toString() {
    return "seeds that need each excuse, of " + seeds + ": " + counts;
  }
}
