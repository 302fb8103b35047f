package dev.swarm.testing;

import java.util.Optional;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyAttributes;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Outside the full suite, runs a third of a jqwik property's tries, or a tenth in {@link
 * SlowProperties}. jqwik finds this hook through {@link java.util.ServiceLoader}.
 */
public final class PropertyTriesLimiter implements AroundPropertyHook {
  private static final int TRIES_MIN = 20;
  private static final int JQWIK_DEFAULT = 1000;

  @Override
  public PropagationMode propagateTo() {
    return PropagationMode.ALL_DESCENDANTS;
  }

  @Override
  public PropertyExecutionResult aroundProperty(
      PropertyLifecycleContext context, PropertyExecutor property) {
    PropertyAttributes attributes = context.attributes();
    int divisor = context.findAnnotationsInContainer(SlowProperties.class).isEmpty() ? 3 : 10;
    attributes
        .tries()
        .or(() -> Optional.of(JQWIK_DEFAULT))
        .filter(tries -> !TestSuite.FULL && tries > TRIES_MIN)
        .ifPresent(tries -> attributes.setTries(Math.max(TRIES_MIN, tries / divisor)));
    return property.execute();
  }
}
