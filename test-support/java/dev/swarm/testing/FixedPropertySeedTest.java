package dev.swarm.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import net.jqwik.api.Example;
import net.jqwik.api.lifecycle.PerProperty;
import net.jqwik.api.lifecycle.PropertyExecutionResult;

/**
 * Tests that jqwik properties get the fixed seed. It runs in every module, to detect a missing hook
 * registration.
 */
class FixedPropertySeedTest {
  @Example
  @PerProperty(CheckSeed.class)
  void propertyWithoutSeedUsesConfiguredSeed() {}

  static final class CheckSeed implements PerProperty.Lifecycle {
    @Override
    public void after(PropertyExecutionResult result) {
      assertEquals(Optional.of(System.getProperty("property.seed", "1")), result.seed());
    }
  }
}
