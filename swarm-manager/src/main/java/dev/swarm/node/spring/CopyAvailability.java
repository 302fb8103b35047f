package dev.swarm.node.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Adds the node to the application's readiness state. Publishing an event instead would overwrite a
 * refusal by the application or by its shutdown.
 */
final class CopyAvailability extends ApplicationAvailabilityBean {
  private final CopyHealth copy;

  CopyAvailability(CopyHealth copy) {
    this.copy = copy;
  }

  @Override
  public <S extends AvailabilityState> @Nullable S getState(Class<S> stateType) {
    return stateType == ReadinessState.class && !copy.acceptsTraffic()
        ? stateType.cast(ReadinessState.REFUSING_TRAFFIC)
        : super.getState(stateType);
  }
}
