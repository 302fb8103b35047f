package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/**
 * Checks that integration tests run with a timeout. Maven replaces JUnit's configuration parameters
 * as a whole, so an override can drop that setting.
 */
class FailsafeSettingsIT {
  @Test
  void everyTestRunsUnderATimeout() {
    String thread = Thread.currentThread().getName();
    assertTrue(thread.contains("timeout-thread"), "this test runs in " + thread);
  }
}
