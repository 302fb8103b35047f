package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.Annotations;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Rejects {@code --with} rules that no placement could satisfy. */
final class PlacementRuleValidator {
  private final Annotations service;
  private final Snapshot snapshot;

  private PlacementRuleValidator(Annotations service, Snapshot snapshot) {
    this.service = service;
    this.snapshot = snapshot;
  }

  static Optional<Rejection> check(Annotations service, Snapshot snapshot) {
    PlacementRuleValidator validator = new PlacementRuleValidator(service, snapshot);
    return Checks.each(
        validator.targetsOf(service),
        target -> validator.cycle(target).or(() -> validator.contradiction(target)));
  }

  /**
   * Describes other services' {@code --with} rules that this service's {@code --conflicts}
   * contradicts. These are only warnings, because a deploy may change those services next.
   */
  static List<String> contradictedFollowers(Annotations service, Snapshot snapshot) {
    if (!service.containsLabels(PlacementRules.CONFLICTS_LABEL)) {
      return List.of();
    }
    PlacementRuleValidator validator = new PlacementRuleValidator(service, snapshot);
    return snapshot.services().stream()
        .map(other -> other.spec().getAnnotations())
        .filter(other -> validator.targetsOf(other).contains(service.getName()))
        .flatMap(other ->
            conflict(service, other, service.getName() + " of service " + other.getName()).stream())
        .map(Rejection::message)
        .sorted()
        .toList();
  }

  private List<String> targetsOf(Annotations follower) {
    PlacementRules rules = PlacementRules.of(follower);
    return rules.with().stream()
        .map(entry -> rules.resolve(entry, name -> find(name).isPresent()))
        .toList();
  }

  private Optional<Annotations> find(String name) {
    return name.equals(service.getName())
        ? Optional.of(service)
        : snapshot.serviceNamed(name).map(Service::spec).map(spec -> spec.getAnnotations());
  }

  private Optional<Rejection> cycle(String target) {
    Set<String> reached = new HashSet<>(List.of(target));
    Deque<String> next = new ArrayDeque<>(reached);
    while (!next.isEmpty()) {
      find(next.remove()).map(this::targetsOf).orElse(List.of()).stream()
          .filter(reached::add)
          .forEach(next::add);
    }
    return Checks.refuseIf(
        reached.contains(service.getName()),
        "--with %s leads back to service %s, so no task could be placed first: remove one rule"
            .formatted(target, service.getName()));
  }

  private Optional<Rejection> contradiction(String target) {
    Annotations other = find(target).orElse(Annotations.newBuilder().setName(target).build());
    return conflict(service, other, target).or(() -> conflict(other, service, target));
  }

  private static Optional<Rejection> conflict(Annotations holder, Annotations other, String with) {
    return PlacementRules.of(holder)
        .patternMatching(other)
        .flatMap(glob ->
            Checks.refuseIf(
                true,
                "--with %s contradicts --conflicts %s of service %s: remove one rule"
                    .formatted(with, glob, holder.getName())));
  }
}
