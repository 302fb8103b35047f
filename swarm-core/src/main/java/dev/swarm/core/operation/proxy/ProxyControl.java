package dev.swarm.core.operation.proxy;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.spec.DefaultImage;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.DomainWildcards;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Drill;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.DomainRecord;
import dev.swarm.v1.MaintenancePageRequest;
import dev.swarm.v1.ProxyPlan;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.ProxyStatus;
import dev.swarm.v1.UpdateDomainRequest;
import dev.swarm.v1.UpdateProxyRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Handles the requests that enable and disable the proxy, and change a domain's certificate or
 * page.
 */
public final class ProxyControl {
  private ProxyControl() {}

  private interface Request {
    List<Change> changes(Snapshot draft, Decision.Context context) throws RejectedException;
  }

  private static Decision<ProxyStatus> decide(Request request) {
    return (draft, context) -> {
      try {
        return Verdict.accept(
            request.changes(draft, context),
            snapshot -> ProxyReport.status(snapshot, context.now()));
      } catch (RejectedException e) {
        return Verdict.reject(e.rejection());
      }
    };
  }

  /**
   * Keeps the stored settings that the request omits, also those of a disabled proxy. {@code fresh}
   * becomes the account, unless the swarm has one.
   */
  public static Decision<ProxyStatus> enable(ProxySettings requested, AcmeAccount fresh) {
    var changes = UpdateProxyRequest.newBuilder().setSettings(requested).build();
    return decide((draft, context) -> {
      ProxySettings settings =
          ProxyOptions.updated(ProxyCatalog.plan(draft).getSettings(), changes);
      return start(draft, context, settings, fresh);
    });
  }

  /** Changes the named settings, and keeps the others. */
  public static Decision<ProxyStatus> configure(UpdateProxyRequest request) {
    return decide((draft, context) -> {
      ProxyPlan plan = ProxyCatalog.plan(draft);
      ProxySettings settings = ProxyOptions.updated(plan.getSettings(), request);
      requireEnabled(draft);
      return start(draft, context, settings, plan.getAccount());
    });
  }

  static void requireEnabled(Snapshot state) throws RejectedException {
    if (!ProxyCatalog.plan(state).getEnabled()) {
      throw new RejectedException(
          Refuse.precondition("the proxy is disabled: run 'swarm proxy enable'"));
    }
  }

  private static List<Change> start(
      Snapshot draft, Decision.Context context, ProxySettings requested, AcmeAccount fresh)
      throws RejectedException {
    ProxySettings settings = ProxyOptions.complete(requested);
    if (settings.getMetrics() && !draft.has(ClusterFeature.PROXY_METRICS)) {
      throw new RejectedException(Refuse.precondition(ClusterFeature.PROXY_METRICS.refusal()));
    }
    Refuse.ifPresent(
        OrchestrationPause.of(draft)
            .map(pause -> Refuse.precondition(pause.refusal("start the proxy"))));
    ProxyPlan old = ProxyCatalog.plan(draft);
    List<Change> changes = new ArrayList<>();
    changes.add(
        ProxyCatalog.put(
            old.toBuilder()
                .setEnabled(true)
                .clearError()
                .setSettings(settings)
                .setImageChosen(!settings.getImage().equals(DefaultImage.SETTING))
                .setAccount(old.hasAccount() ? old.getAccount() : fresh)));
    if (!old.getSettings().equals(settings)) {
      // Other settings may be the remedy, and another CA has other limits.
      ProxyCatalog.domains(draft)
          .map(domain -> domain.toBuilder().clearNotAgainBefore().clearFailures())
          .forEach(domain -> changes.add(ProxyCatalog.put(domain)));
    }
    changes.addAll(
        new ProxyDeployment(ProxyCatalog.after(draft, changes), context.now()).changes(context));
    return changes;
  }

  public static Decision<ProxyStatus> disable() {
    return decide((draft, context) -> {
      ProxyPlan plan = ProxyCatalog.plan(draft);
      List<Change> changes = new ArrayList<>();
      if (plan.getEnabled()) {
        changes.add(ProxyCatalog.put(plan.toBuilder().setEnabled(false).clearError()));
        ProxyCatalog.service(draft)
            .ifPresent(service -> changes.add(new Change.RemoveService(service.id())));
      }
      return changes;
    });
  }

  public static Decision<ProxyStatus> updateMaintenancePage(MaintenancePageRequest request) {
    return decide((draft, _) -> MaintenancePages.update(draft, request));
  }

  public static Decision<ProxyStatus> update(UpdateDomainRequest request) {
    return Refuse.unless(
        check(request), () -> decide((draft, context) -> updateDomain(draft, context, request)));
  }

  private static Optional<Rejection> check(UpdateDomainRequest request) {
    String name = request.getDomain().toLowerCase(Locale.ROOT);
    if (!DomainWildcards.isWildcard(name) && !DomainRoute.isDomain(name)) {
      return Optional.of(
          Refuse.invalid("the domain must be a name like shop.example.com or *.example.com"));
    }
    return Checks.refuseIf(
        request.getCertificateSecret().isEmpty() != request.getKeySecret().isEmpty(),
        "name a secret for both the certificate and the key");
  }

  private static List<Change> updateDomain(
      Snapshot draft, Decision.Context context, UpdateDomainRequest request)
      throws RejectedException {
    String name = request.getDomain().toLowerCase(Locale.ROOT);
    boolean supplies = !request.getCertificateSecret().isEmpty();
    DomainRecord.Builder domain =
        ProxyCatalog.domain(draft, name).toBuilder()
            .setCertificateSecret(request.getCertificateSecret())
            .setKeySecret(request.getKeySecret());
    if (DomainWildcards.isWildcard(name)) {
      return supplies
          ? WildcardCertificates.supply(draft, domain, context)
          : WildcardCertificates.remove(draft, name);
    }
    if (supplies) {
      Change secret = SuppliedCertificates.copy(draft, domain, context);
      return List.of(secret, ProxyCatalog.put(domain));
    }
    return List.of(ProxyCatalog.put(renewed(draft, domain, context.now())));
  }

  /** A domain under a wildcard gives up its own certificate for the wildcard's. */
  private static DomainRecord.Builder renewed(
      Snapshot state, DomainRecord.Builder domain, Instant now) throws RejectedException {
    String name = domain.getName();
    requireEnabled(state);
    if (!Backend.domains(state).contains(name)) {
      throw new RejectedException(Refuse.missing("no service has the domain " + name));
    }
    if (WildcardCertificates.isUsedBy(ProxyCatalog.domain(state, name))) {
      throw new RejectedException(
          Refuse.precondition(
              "%s uses the certificate that was supplied for %s: rotate its secrets, or order certificates for all its domains with \"swarm proxy renew '%2$s'\""
                  .formatted(name, domain.getOrigin())));
    }
    Optional<DomainRecord> shared = WildcardCertificates.applyTo(state, domain.build());
    if (shared.isPresent()) {
      return shared.get().toBuilder();
    }
    if (Drill.isOn(state)) {
      throw new RejectedException(Refuse.precondition(CertificateOrders.NONE_IN_DRILL));
    }
    CertificateOrders.requireRoom(domain.build(), now);
    return domain.setOrdering(true);
  }
}
