package dev.swarm.testing;

/** Lets a test run more seeds or variants in the full suite. */
public final class TestSuite {
  /** True with {@code -Pfull}, and in an end-to-end test that {@code -Dit.test} names. */
  public static final boolean FULL = Boolean.getBoolean("tests.full");

  private TestSuite() {}
}
