package dev.swarm.manager.micrometer;

import dev.swarm.core.report.health.ServiceHealth;
import dev.swarm.v1.Problem;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Locale;
import java.util.function.ToIntFunction;

/**
 * Micrometer gauges per service, such as desired and running tasks. They are separate from {@link
 * ClusterGauges} so that they can be left out, because their labels reveal service names.
 * Thread-safe.
 */
public final class ServiceGauges {
  private record Family(MultiGauge gauge, ToIntFunction<ServiceHealth> value) {}

  private final List<Family> families;
  private final MultiGauge problemStarts;

  public ServiceGauges(MeterRegistry registry) {
    problemStarts =
        MultiGauge.builder("swarm.health.problem.start.time.seconds")
            .description("When the problem began, in Unix time")
            .register(registry);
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
                "1 if a run of the job failed since its last success",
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

  /** Sets one gauge for each problem, whose object can be a service. */
  public synchronized void updateProblems(List<Problem> problems) {
    problemStarts.register(problems.stream().map(ServiceGauges::row).toList(), true);
  }

  private static MultiGauge.Row<?> row(Problem problem) {
    return MultiGauge.Row.of(
        Tags.of(
            "kind",
            problem.getKind(),
            "object",
            problem.getObject(),
            "severity",
            problem.getSeverity().name().toLowerCase(Locale.ROOT)),
        problem.getSince().getSeconds());
  }

  private static MultiGauge.Row<?> row(Family family, ServiceHealth service) {
    return MultiGauge.Row.of(
        Tags.of("service", service.name()), family.value().applyAsInt(service));
  }
}
