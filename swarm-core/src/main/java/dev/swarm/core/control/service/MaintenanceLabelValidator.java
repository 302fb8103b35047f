package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.model.spec.AutoRebalance;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.SystemService;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Optional;
import java.util.function.Function;

/** Validates the labels behind {@code --system}, {@code --rebalance-after} and sharding. */
final class MaintenanceLabelValidator {
  private static final String SYSTEM = "--system (the label " + SystemService.LABEL + ")";
  private static final String REBALANCE =
      "--rebalance-after (the label " + AutoRebalance.LABEL + ")";

  private static final String SHARDED = "the label " + EmbeddedService.SHARDED;

  private MaintenanceLabelValidator() {}

  static Optional<Rejection> check(SpecFieldChange<ServiceSpec> spec) {
    return label(spec, SystemService.LABEL, value -> system(value, spec.requested()))
        .or(() -> label(spec, AutoRebalance.LABEL, value -> rebalance(value, spec.requested())))
        .or(() ->
            label(
                spec,
                EmbeddedService.SHARDED,
                value ->
                    Checks.refuseIf(
                        !value.equals("false") && !EmbeddedService.isSharded(spec.requested()),
                        SHARDED
                            + " must be false, or true for an embedded service in replicated"
                            + " mode")));
  }

  private static Optional<Rejection> label(
      SpecFieldChange<ServiceSpec> spec, String key, Function<String, Optional<Rejection>> rule) {
    return spec.check(
        all -> Optional.ofNullable(all.getAnnotations().getLabelsMap().get(key)),
        value -> value.flatMap(rule));
  }

  private static Optional<Rejection> system(String value, ServiceSpec spec) {
    return value.equals("true")
        ? Checks.refuseIf(!spec.hasGlobal(), SYSTEM + " requires the service mode global")
        : Checks.refuseIf(!value.equals("false"), SYSTEM + " must be true or false");
  }

  private static Optional<Rejection> rebalance(String value, ServiceSpec spec) {
    boolean replicated = ServiceMode.parse(spec) instanceof ServiceMode.Replicated;
    return AutoRebalance.isValid(value)
        ? Checks.refuseIf(
            !replicated && !value.equals("never"),
            REBALANCE + " requires the service mode replicated")
        : Checks.refuseIf(true, REBALANCE + " must be " + AutoRebalance.VALUES);
  }
}
