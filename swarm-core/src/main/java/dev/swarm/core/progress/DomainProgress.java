package dev.swarm.core.progress;

import dev.swarm.core.model.spec.DomainWildcards;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ProxyStatus;
import java.util.List;
import java.util.Optional;

/** Decides when a wait for a domain ends. */
public final class DomainProgress {
  private DomainProgress() {}

  /**
   * Succeeds once the domain is served with its present routes.
   *
   * @param renewal whether to wait for a running order too, and fail with it
   */
  public static Progress of(ProxyStatus proxy, String name, boolean renewal) {
    DomainStatus domain = find(proxy, name).orElse(null);
    if (!proxy.hasSettings() || domain == null) {
      return Progresses.failed(
          domain == null ? "no service has this domain" : "the proxy is disabled");
    }
    if (!proxy.getError().isEmpty() && !domain.getCurrent()) {
      return Progresses.failed("cannot update the proxy: " + proxy.getError());
    }
    boolean ordering =
        !domain.hasNextOrderAt()
            && domain.getCertificateSecret().isEmpty()
            && !DomainWildcards.isWildcard(domain.getName());
    if (ordering && (renewal || domain.getState() != DomainStatus.State.SERVING)) {
      return Progresses.waiting("ordering a certificate");
    }
    boolean serving = domain.getState() == DomainStatus.State.SERVING;
    if (domain.getState() == DomainStatus.State.FAILED
        || (renewal && serving && !domain.getError().isEmpty())) {
      return Progresses.failed(domain.getError());
    }
    if (serving && (domain.getCurrent() || !proxy.getUpdating())) {
      return Progresses.done().toBuilder().setMessage(remark(domain)).build();
    }
    return Progresses.waiting(
        proxy.getUpdating()
            ? "waiting for the tasks of service swarm-proxy"
            : "waiting for a response through the proxy");
  }

  private static Optional<DomainStatus> find(ProxyStatus proxy, String name) {
    return proxy.getDomainsList().stream()
        .filter(one -> one.getName().equalsIgnoreCase(name))
        .findFirst();
  }

  private static String remark(DomainStatus domain) {
    return domain.getError().isEmpty() && domain.hasMaintenance()
        ? "visitors get the maintenance page"
        : domain.getError();
  }

  /**
   * Succeeds once every new request gets the domain's latest routes or maintenance page, whatever
   * the state of its services.
   */
  public static Progress ofRoutes(ProxyStatus proxy, String name) {
    if (find(proxy, name).filter(DomainStatus::getRoutesPending).isEmpty()) {
      return Progresses.done();
    }
    return proxy.getError().isEmpty()
        ? Progresses.waiting("waiting for the tasks of service swarm-proxy")
        : Progresses.failed("cannot update the proxy: " + proxy.getError());
  }

  /** Returns the domains that a domain's name or a wildcard stands for. */
  public static List<String> matching(ProxyStatus proxy, String name) {
    return proxy.getDomainsList().stream()
        .map(DomainStatus::getName)
        .filter(one ->
            one.equalsIgnoreCase(name) || DomainWildcards.covering(one).equalsIgnoreCase(name))
        .toList();
  }
}
