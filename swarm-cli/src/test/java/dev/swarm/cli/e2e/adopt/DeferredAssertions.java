package dev.swarm.cli.e2e.adopt;

import dev.swarm.cli.e2e.lab.ScenarioLog;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.function.Executable;

/** Collects failures that later steps do not depend on, so that one run reports all of them. */
final class DeferredAssertions implements AutoCloseable {
  private final ScenarioLog log;
  private final List<Executable> failures = new ArrayList<>();

  DeferredAssertions(ScenarioLog log) {
    this.log = log;
  }

  void check(String what, Runnable assertion) {
    try {
      assertion.run();
      log.step("ok: " + what);
    } catch (AssertionError e) {
      log.step("FAILED: " + what + ": " + e.getMessage());
      failures.add(() -> Assertions.fail(what + ": " + e.getMessage(), e));
    }
  }

  @Override
  public void close() {
    Assertions.assertAll(failures);
  }
}
