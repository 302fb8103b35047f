package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/**
 * Maven replaces JUnit's configuration parameters as a whole, so an override can drop a setting.
 */
class FailsafeSettingsIT {
  @Test
  void everyTestRunsUnderATimeout() {
    String thread = Thread.currentThread().getName();
    assertTrue(thread.contains("timeout-thread"), "this test runs in " + thread);
  }
}
