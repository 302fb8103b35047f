package dev.swarm.core.operation.proxy;

import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.spec.BackendProtocol;
import dev.swarm.core.model.spec.DomainWildcards;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.HiddenValues;
import dev.swarm.core.model.spec.RouteOptions;
import dev.swarm.core.network.route.ProtectedRoutes;
import dev.swarm.core.store.Drill;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.DomainBackend;
import dev.swarm.v1.DomainRecord;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.ProxyPlan;
import dev.swarm.v1.ProxyStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Stream;

/** Describes the proxy and its domains to clients and to the health check. */
public final class ProxyReport {
  private ProxyReport() {}

  /** Returns the domains that services declare. */
  public static SortedSet<String> domains(Snapshot state) {
    return Backend.domains(state);
  }

  public static ProxyStatus status(Snapshot state, Instant now) {
    ProxyPlan plan = ProxyCatalog.plan(state);
    ProxyDeployment proxy = new ProxyDeployment(state, now);
    ProxyStatus.Builder status =
        ProxyStatus.newBuilder().setError(plan.getError()).setUpdating(proxy.isUpdating(now));
    if (plan.getEnabled()) {
      status.setSettings(plan.getSettings());
    }
    ProxyCatalog.service(state).ifPresent(service -> status.setServiceId(service.id().value()));
    Map<String, DomainCheck> checks = new DomainChecks(state, proxy).all();
    Set<String> pending = new RouteRollouts(state, proxy, now).pendingDomains(checks.keySet());
    for (Map.Entry<String, List<Backend>> entry : Backend.byDomain(state).entrySet()) {
      String name = entry.getKey();
      List<Backend> backends = entry.getValue();
      DomainStatus.Builder domain = status.addDomainsBuilder().setName(name);
      backends.reversed().forEach(backend -> domain.addBackends(describe(backend)));
      MaintenancePages.shown(state, backends).ifPresent(domain::setMaintenance);
      domain.setRoutesPending(pending.contains(name));
      if (plan.getEnabled()) {
        DomainRecord stored = ProxyCatalog.domain(state, name);
        DomainCheck check = checks.get(name);
        domain.setCurrent(check != null && check.revision().equals(stored.getCheckedRevision()));
        describe(state, stored, now, domain);
        backends.stream()
            .flatMap(backend -> proxy.obstacle(backend).stream())
            .findFirst()
            .ifPresent(why -> domain.setState(DomainStatus.State.FAILED).setError(why));
      }
    }
    ProtectedRoutes.closed(state).forEach(closed -> status.addClosedRoutes(closed.status()));
    return status.build();
  }

  private static DomainBackend describe(Backend backend) {
    AccessRules access = backend.access();
    return DomainBackend.newBuilder()
        .setPath(backend.route().path())
        .setService(backend.service().name())
        .setPort(backend.route().port())
        .setPassword(!access.passwords().isEmpty())
        .addAllAllow(access.allowed().stream().map(subnets -> String.join(",", subnets)).toList())
        .addAllForwardAuth(
            access.auths().stream().map(auth -> auth.service().name()).distinct().toList())
        .setRedirect(backend.options().redirect().orElse(""))
        .setRedirectPending(!backend.redirect().equals(backend.options().redirect()))
        .setStopped(backend.isStopped())
        .addAllOptions(otherOptions(backend.options()))
        .build();
  }

  /** Names the options that have no field of their own, as their labels do. */
  private static List<String> otherOptions(RouteOptions options) {
    List<String> names = new ArrayList<>();
    if (options.accessLog()) {
      names.add("access-log");
    }
    if (options.compress()) {
      names.add("compress");
    }
    if (options.corsPreflight()) {
      names.add("cors-preflight");
    }
    for (String header : options.headers().keySet()) {
      names.add("header." + header + "=" + HiddenValues.HIDDEN);
    }
    if (options.protocol() != BackendProtocol.HTTP) {
      names.add("protocol=" + options.protocol().name().toLowerCase(Locale.ROOT));
    }
    if (options.sticky()) {
      names.add("sticky");
    }
    if (!options.strippedPrefix().isEmpty()) {
      names.add("strip-prefix");
    }
    return names;
  }

  /** Returns when a domain's present problem began, if the state shows that. */
  public static Optional<Instant> failingSince(Snapshot state, String name) {
    DomainRecord stored = ProxyCatalog.domain(state, name);
    if (stored.hasFailingSince() && !(stored.getError() + stored.getHandshakeError()).isEmpty()) {
      return Optional.of(Durations.toJava(stored.getFailingSince()));
    }
    return state
        .table(StoredKinds.PROXY)
        .find(ProxyObject.PLAN_ID)
        .filter(
            plan -> !plan.data().getPlan().getEnabled() && ProxyCatalog.hasCertificate(state, name))
        .map(plan -> plan.meta().updatedAt());
  }

  /** Whether the domain's error is from its check, so that another certificate would not help. */
  public static boolean hasCheckError(Snapshot state, DomainStatus domain) {
    return !domain.getError().isEmpty()
        && domain
            .getError()
            .equals(ProxyCatalog.domain(state, domain.getName()).getHandshakeError());
  }

  private static void describe(
      Snapshot state, DomainRecord stored, Instant now, DomainStatus.Builder domain) {
    boolean has = ProxyCatalog.certificate(state, stored).isPresent();
    if (!has && DomainWildcards.isWildcard(stored.getName())) {
      domain
          .setState(DomainStatus.State.FAILED)
          .setError(
              "the proxy cannot order a wildcard certificate: supply one with \"swarm proxy certificate '%s' CERTIFICATE_SECRET KEY_SECRET\""
                  .formatted(stored.getName()));
      return;
    }
    boolean valid = has && Durations.toJava(stored.getNotAfter()).isAfter(now);
    if (has) {
      domain.setExpiresAt(stored.getNotAfter());
    }
    boolean drill = Drill.isOn(state) && !ProxyCatalog.isSupplied(stored);
    if (drill || (!ProxyCatalog.isSupplied(stored) && !stored.getOrdering())) {
      domain.setNextOrderAt(
          Durations.toWire(
              Collections.max(List.of(now, CertificateOrders.nextOrder(state, stored)))));
    }
    String expired = has && !valid ? "the certificate has expired" : "";
    domain
        .setCertificateSecret(stored.getCertificateSecret())
        .setError(
            Stream.of(valid ? stored.getHandshakeError() : "", stored.getError(), expired)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse(""));
    boolean checked = domain.getCurrent() || stored.getCheckedRevision().isEmpty();
    if (valid && checked && stored.getVerified()) {
      domain.setState(DomainStatus.State.SERVING);
    } else if (drill && !valid) {
      domain.setState(DomainStatus.State.FAILED).setError(CertificateOrders.NONE_IN_DRILL);
    } else if (!stored.getOrdering()
        && (valid
            ? checked && !stored.getHandshakeError().isEmpty()
            : !domain.getError().isEmpty())) {
      domain.setState(DomainStatus.State.FAILED);
    }
  }
}
