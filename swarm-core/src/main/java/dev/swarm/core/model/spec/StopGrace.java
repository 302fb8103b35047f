package dev.swarm.core.model.spec;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.v1.ProcessSpec;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.TaskSpec;
import java.time.Duration;
import java.util.Optional;

/** Reads a task's stop grace period: how long it may take to exit before it is killed. */
public final class StopGrace {
  private static final Duration MAX = Duration.ofDays(1);

  /** How long a node delays a task's stop while its sidecars stop. */
  public static final Duration FOR_SIDECARS = Duration.ofSeconds(10);

  private StopGrace() {}

  /** Returns the whole time that a stop may take: that of the hooks, and then the signal's. */
  public static Duration of(TaskSpec spec) {
    return forHooks(spec).plus(forSignal(spec));
  }

  /** Returns how long the {@code pre_stop} hooks may run together; zero if there are none. */
  public static Duration forHooks(TaskSpec spec) {
    if (LifecycleHooks.PRE_STOP.in(spec.getContainer()).isEmpty()) {
      return Duration.ZERO;
    }
    Duration grace = forSignal(spec);
    return grace.compareTo(Defaults.STOP_GRACE_PERIOD) > 0 ? grace : Defaults.STOP_GRACE_PERIOD;
  }

  private static Duration forSignal(TaskSpec spec) {
    Duration grace =
        wire(spec)
            .map(wire -> Duration.ofSeconds(wire.getSeconds(), wire.getNanos()))
            .orElse(Defaults.STOP_GRACE_PERIOD);
    return grace.compareTo(MAX) > 0 ? MAX : grace;
  }

  private static Optional<com.google.protobuf.Duration> wire(TaskSpec spec) {
    Any payload = spec.getGeneric().getPayload();
    if (payload.is(ProcessSpec.class)) {
      try {
        ProcessSpec process = payload.unpack(ProcessSpec.class);
        return process.hasStopGracePeriod()
            ? Optional.of(process.getStopGracePeriod())
            : Optional.empty();
      } catch (InvalidProtocolBufferException e) {
        return Optional.empty(); // such a process is never started
      }
    }
    ContainerSpec container = spec.getContainer();
    return container.hasStopGracePeriod()
        ? Optional.of(container.getStopGracePeriod())
        : Optional.empty();
  }
}
