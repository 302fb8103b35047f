package dev.swarm.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterProperty;

class PropertyTriesLimiterTest {
  private int tries;

  @Property(tries = 90)
  void onlyTheFullSuiteRunsAllTries(@ForAll long unused) {
    tries++;
  }

  @AfterProperty
  void assertTries() {
    assertEquals(TestSuite.FULL ? 90 : 30, tries);
  }
}
