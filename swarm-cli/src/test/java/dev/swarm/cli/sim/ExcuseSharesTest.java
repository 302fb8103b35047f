package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.sim.outcome.DataExcuse;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ExcuseSharesTest {
  @ParameterizedTest
  @CsvSource({"0.005, 1, 1", "0.005, 50, 3", "0.5, 10, 9", "0.5, 10000, 5155"})
  void allowanceApproachesTheShareWithMoreSeeds(double share, int seeds, int allowed) {
    assertEquals(allowed, ExcuseShares.allowed(share, seeds));
  }

  @ParameterizedTest
  @EnumSource
  void excusePassesInOneSeedButNotInEveryOtherSeed(DataExcuse excuse) {
    ExcuseShares shares = new ExcuseShares();
    shares.addSeed(Set.of(excuse));
    assertEquals(List.of(), shares.tooFrequent());
    for (int seed = 1; seed < 50; seed++) {
      shares.addSeed(seed % 2 == 0 ? Set.of(excuse) : Set.of());
    }
    assertEquals(List.of(excuse), shares.tooFrequent());
  }
}
