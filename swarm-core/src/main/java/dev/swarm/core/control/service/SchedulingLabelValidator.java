package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.model.spec.ReadOnlySocket;
import dev.swarm.core.model.spec.SocketLabelMistakes;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;

/** Validates the labels that hold a service's placement rules and container options. */
final class SchedulingLabelValidator {
  private static final List<String> RULE_LABELS =
      List.of(PlacementRules.CONFLICTS_LABEL, PlacementRules.WITH_LABEL);
  private static final List<ContainerOption> OPTIONS = List.of(ContainerOption.values());

  private SchedulingLabelValidator() {}

  /** Validates the values of the labels that the request adds or changes. */
  static Optional<Rejection> check(SpecFieldChange<ServiceSpec> spec) {
    return Checks.each(RULE_LABELS, label -> rule(spec, label))
        .or(() -> Checks.each(OPTIONS, option -> option(spec, option)))
        .or(() ->
            spec.check(
                service -> ReadOnlySocket.problem(service.getAnnotations(), service.getTask()),
                SchedulingLabelValidator::refuse));
  }

  /** Validates the added or changed settings against the cluster's services. */
  static Optional<Rejection> check(ServiceSpec requested, Snapshot snapshot) {
    SpecFieldChange<ServiceSpec> spec =
        new SpecFieldChange<>(
            requested,
            snapshot.serviceNamed(requested.getAnnotations().getName()).map(Service::spec));
    return socketMistake(spec)
        .or(() ->
            spec.check(
                service -> PlacementRules.of(service.getAnnotations()),
                rules -> PlacementRuleValidator.check(requested.getAnnotations(), snapshot)));
  }

  private static Optional<Rejection> socketMistake(SpecFieldChange<ServiceSpec> spec) {
    return spec.check(
        SocketLabelMistakes::find,
        mistake ->
            mistake.map(setting ->
                Refuse.invalid(
                    ("service %s would get an unrestricted Docker socket, because its %s has"
                            + " no effect: set the label %s=%s on the service, or remove that"
                            + " setting")
                        .formatted(
                            spec.requested().getAnnotations().getName(),
                            setting,
                            ReadOnlySocket.LABEL,
                            ReadOnlySocket.VALUE))));
  }

  private static Optional<Rejection> rule(SpecFieldChange<ServiceSpec> spec, String label) {
    return value(spec, label)
        .check(_ -> refuse(PlacementRules.problem(spec.requested().getAnnotations(), label)));
  }

  private static Optional<Rejection> option(
      SpecFieldChange<ServiceSpec> spec, ContainerOption option) {
    return value(spec, option.label())
        .check(text ->
            refuse(option.problem(text))
                .or(() ->
                    Checks.refuseIf(
                        !text.isEmpty() && !spec.requested().getTask().hasContainer(),
                        "the label %s needs a container, and this service has another runtime"
                            .formatted(option.label()))));
  }

  private static SpecFieldChange<String> value(SpecFieldChange<ServiceSpec> spec, String label) {
    return spec.at(service -> service.getAnnotations().getLabelsOrDefault(label, ""));
  }

  private static Optional<Rejection> refuse(Optional<String> problem) {
    return problem.flatMap(message -> Checks.refuseIf(true, message));
  }
}
