package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.OpenedWays;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.StrayAccessLabel;
import dev.swarm.core.network.route.OpenWay;
import dev.swarm.core.network.route.ProtectedRoutes;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.RollbackAccess;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;

/**
 * Enforces that no request reaches a protected page without its checks, unless the owner has opened
 * that way by name. A stored service's open ways do not prevent its updates.
 */
final class AccessAdmission {
  private AccessAdmission() {}

  static Optional<Rejection> check(SpecChange change) {
    List<WiderAccess.Widening> wider = WiderAccess.of(change);
    if (change.origin().restores()
        && change.rollbackAccess() != RollbackAccess.ROLLBACK_ACCESS_WIDEN
        && !wider.isEmpty()) {
      return Optional.of(Refuse.precondition(refusal(change, wider)));
    }
    String service = change.spec().getAnnotations().getName();
    for (String text : WiderAccess.describe(wider)) {
      change.warn("access to service %s widens: %s".formatted(service, text));
    }
    if (!DomainRoute.of(change.storedSpec()).equals(DomainRoute.of(change.spec()))) {
      ProtectedRoutes.warnings(change.state(), change.storedSpec(), Optional.of(change.spec()))
          .forEach(change::warn);
    }
    return change.origin().isRequested()
        ? strayLabels(change).or(() -> openWays(change))
        : Checks.OK;
  }

  private static String refusal(SpecChange change, List<WiderAccess.Widening> wider) {
    if (change.rollbackAccess() == RollbackAccess.ROLLBACK_ACCESS_KEEP) {
      // Viewers can read this in an update's status, so it names no user.
      List<String> addresses =
          wider.stream().map(WiderAccess.Widening::address).distinct().toList();
      return "the earlier spec would open %s, and the current access labels do not fit its routes: deploy the earlier version with access labels, or roll back with --widen-access"
          .formatted(WiderAccess.listed(addresses));
    }
    Annotations service = change.spec().getAnnotations();
    return "the rollback would widen access: %s. To keep the current access rules, run '%s'; to restore the earlier rules, use --widen-access instead"
        .formatted(
            String.join("; ", WiderAccess.describe(wider)),
            change.origin() == SpecChange.Origin.REVISION
                ? "swarm stack rollback --keep-access " + StackLabel.of(service)
                : "swarm service rollback --keep-access " + service.getName());
  }

  private static Optional<Rejection> strayLabels(SpecChange change) {
    List<StrayAccessLabel> stored = StrayAccessLabel.of(change.storedSpec());
    return StrayAccessLabel.of(change.spec()).stream()
        .filter(label -> !stored.contains(label))
        .findFirst()
        .map(label -> Refuse.invalid(label.describe()));
  }

  private static Optional<Rejection> openWays(SpecChange change) {
    List<OpenWay> ways = NewWays.withoutConsent(change);
    if (ways.isEmpty()) {
      return Checks.OK;
    }
    OpenWay first = ways.getFirst();
    ServiceSpec owner =
        first.service().equals(change.spec().getAnnotations().getName())
            ? change.spec()
            : change.state().serviceNamed(first.service()).orElseThrow().spec();
    List<String> entrances =
        ways.stream()
            .filter(way -> way.service().equals(first.service()))
            .map(OpenWay::entrance)
            .toList();
    return Optional.of(
        Refuse.invalid(
            "%s: %s. To leave it open, give service %s the label %s=%s"
                .formatted(
                    first.describe(),
                    first.closing(),
                    first.service(),
                    RouteOption.OPEN.label(),
                    OpenedWays.valueWith(owner, entrances))));
  }
}
