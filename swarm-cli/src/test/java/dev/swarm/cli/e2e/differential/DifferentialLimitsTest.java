package dev.swarm.cli.e2e.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the differential test cannot pass without comparing. */
class DifferentialLimitsTest {
  @ParameterizedTest
  @CsvSource({"0, true", "2, false", "6 5 3, true", "6 5 4, false"})
  void seedsMustCompareAThirdOfTheirSteps(String steps, boolean tooFew) {
    List<SeedCoverage> seeds =
        Stream.of(steps.split(" "))
            .map(one -> new SeedCoverage(1, Integer.parseInt(one), Set.of()))
            .toList();
    assertEquals(tooFew, SeedCoverage.shortfall(seeds).isPresent());
  }

  @ParameterizedTest
  @CsvSource({
    "VOLUME_UNMOUNTED, web named:/uploads",
    "SOURCE_READ_ONLY, web ./conf:/conf:ro",
    "FILE_READ_ONLY, web ./app.db:/app.db",
    "SOURCE_NESTED, web ./code/sub:/sub"
  })
  void onlyAMatchingEditExplainsAnEarlyEnd(EarlyEnd end, String mount) {
    assertTrue(end.follows(Set.of(), Set.of(mount)));
    assertFalse(end.follows(Set.of(mount), Set.of(mount)));
    assertFalse(end.follows(Set.of(mount), Set.of(mount, "web /cache")));
  }

  @ParameterizedTest
  @EnumSource
  void manySeedsMustReachEverySituation(Situation missing) {
    SeedCoverage others =
        new SeedCoverage(1, DifferentialRun.STEPS, EnumSet.complementOf(EnumSet.of(missing)));
    List<SeedCoverage> seeds =
        new ArrayList<>(Collections.nCopies(SeedCoverage.MANY_SEEDS, others));
    assertEquals(Optional.of("no seed compared [" + missing + "]"), SeedCoverage.shortfall(seeds));

    seeds.add(new SeedCoverage(2, 1, Set.of(missing)));
    assertEquals(Optional.empty(), SeedCoverage.shortfall(seeds));
  }

  @Test
  void containerThatDidNotAnswerIsNotCompared() {
    assertTrue(ProjectSite.isComplete(List.of("web#1 runs ", "web#1: probed")));
    assertFalse(ProjectSite.isComplete(List.of("web#1 runs ", "web#1: probed", "web#2 runs ")));
  }
}
