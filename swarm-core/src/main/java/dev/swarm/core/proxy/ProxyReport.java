package dev.swarm.core.proxy;

import dev.swarm.core.spec.Durations;
import dev.swarm.core.store.Drill;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.DomainRecord;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.ProxyPlan;
import dev.swarm.v1.ProxyStatus;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Describes the proxy and its domains to clients and to the health check. */
public final class ProxyReport {
  private ProxyReport() {}

  public static ProxyStatus status(Snapshot state, Instant now) {
    ProxyPlan plan = ProxyCatalog.plan(state);
    ProxyDeployment proxy = new ProxyDeployment(state, now);
    ProxyStatus.Builder status =
        ProxyStatus.newBuilder().setError(plan.getError()).setUpdating(proxy.isUpdating(now));
    if (plan.getEnabled()) {
      status.setSettings(plan.getSettings());
    }
    ProxyCatalog.service(state).ifPresent(service -> status.setServiceId(service.id().value()));
    Backend.byDomain(state)
        .forEach(
            (name, backends) -> {
              DomainStatus.Builder domain = status.addDomainsBuilder().setName(name);
              backends
                  .reversed()
                  .forEach(
                      backend ->
                          domain
                              .addBackendsBuilder()
                              .setPath(backend.route().path())
                              .setService(backend.service().name())
                              .setPort(backend.route().port()));
              if (plan.getEnabled()) {
                describe(state, ProxyCatalog.domain(state, name), now, domain);
                backends.stream()
                    .flatMap(backend -> proxy.obstacle(backend).stream())
                    .findFirst()
                    .ifPresent(why -> domain.setState(DomainStatus.State.FAILED).setError(why));
              }
            });
    return status.build();
  }

  private static void describe(
      Snapshot state, DomainRecord stored, Instant now, DomainStatus.Builder domain) {
    boolean has = ProxyCatalog.certificate(state, stored).isPresent();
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
            Stream.of(stored.getError(), expired, stored.getHandshakeError())
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse(""));
    if (valid && stored.getVerified()) {
      domain.setState(DomainStatus.State.SERVING);
    } else if (drill && !valid) {
      domain.setState(DomainStatus.State.FAILED).setError(CertificateOrders.NONE_IN_DRILL);
    } else if (!stored.getOrdering()
        && (valid ? !stored.getHandshakeError().isEmpty() : !domain.getError().isEmpty())) {
      domain.setState(DomainStatus.State.FAILED);
    }
  }
}
