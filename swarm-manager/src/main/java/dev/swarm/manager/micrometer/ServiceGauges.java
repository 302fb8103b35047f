package dev.swarm.manager.micrometer;

import dev.swarm.core.health.ServiceHealth;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Micrometer gauges per service, such as desired and running tasks. They are separate from {@link
 * ClusterGauges} so that they can be left out, because their labels reveal service names.
 * Thread-safe.
 */
public final class ServiceGauges {
  private record Family(MultiGauge gauge, ToIntFunction<ServiceHealth> value) {}

  private final List<Family> families;

  public ServiceGauges(MeterRegistry registry) {
    families =
        List.of(
            family(
                registry,
                "tasks.desired",
                "Desired number of tasks of the service",
                ServiceHealth::desired),
            family(
                registry,
                "tasks.running",
                "Number of running tasks of the service",
                ServiceHealth::running),
            family(
                registry,
                "below.replicas",
                "1 if the service stays below its desired replica count",
                service -> service.isBelowReplicas() ? 1 : 0),
            family(
                registry,
                "crash.looping",
                "1 if the service is in a crash loop",
                service -> service.isCrashLooping() ? 1 : 0),
            family(
                registry,
                "update.paused",
                "1 if the service's update or rollback is paused",
                service -> service.isUpdatePaused() ? 1 : 0),
            family(
                registry,
                "run.failed",
                "1 if a run of the scheduled job failed since its last success",
                service -> service.failedRun().isPresent() ? 1 : 0),
            family(
                registry,
                "run.missed",
                "1 if the scheduled job missed a run since its last success",
                service -> service.missedRun().isPresent() ? 1 : 0));
  }

  private static Family family(
      MeterRegistry registry, String name, String description, ToIntFunction<ServiceHealth> value) {
    return new Family(
        MultiGauge.builder("swarm.service." + name).description(description).register(registry),
        value);
  }

  /** Sets the gauges, and removes those of services that are not in the list. */
  public synchronized void update(List<ServiceHealth> services) {
    for (Family family : families) {
      family
          .gauge()
          .register(services.stream().map(service -> row(family, service)).toList(), true);
    }
  }

  private static MultiGauge.Row<?> row(Family family, ServiceHealth service) {
    return MultiGauge.Row.of(
        Tags.of("service", service.name()), family.value().applyAsInt(service));
  }
}
