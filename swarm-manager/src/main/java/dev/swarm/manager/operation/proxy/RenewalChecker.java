package dev.swarm.manager.operation.proxy;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.operation.proxy.CertificateOrders;
import dev.swarm.core.operation.proxy.ProxyCatalog;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.v1.DomainRecord;
import dev.swarm.v1.ProxyPlan;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the CA when to renew each certificate, and submits its answers. Runs on the event loop. */
final class RenewalChecker {
  private static final Logger LOG = LoggerFactory.getLogger(RenewalChecker.class);
  private static final Duration INTERVAL = Duration.ofHours(6);
  private static final Duration INTERVAL_MIN = Duration.ofMinutes(1);

  private final Requests requests;
  private final ProxyHost host;
  private final EventLoop events;
  private final Clock clock;
  private final CallQueue calls;

  /** By the certificate's fingerprint. */
  private final Map<String, Instant> due = new HashMap<>();

  RenewalChecker(Requests requests, ProxyHost host, EventLoop events, Clock clock) {
    this.requests = requests;
    this.host = host;
    this.events = events;
    this.clock = clock;
    calls = new CallQueue(events);
  }

  /** Starts the requests that are due. */
  void check(Snapshot state, Instant now) {
    List<DomainRecord> wanted = CertificateOrders.advisable(state);
    due.keySet()
        .retainAll(wanted.stream().map(DomainRecord::getFingerprint).collect(Collectors.toSet()));
    for (DomainRecord domain : wanted) {
      if (!due.getOrDefault(domain.getFingerprint(), now).isAfter(now)) {
        due.put(domain.getFingerprint(), now.plus(INTERVAL));
        CertificateOrders.ordered(state, domain.getName())
            .ifPresent(
                certificate -> calls.add(() -> ask(ProxyCatalog.plan(state), domain, certificate)));
      }
    }
  }

  private CompletionStage<?> ask(ProxyPlan plan, DomainRecord domain, X509Certificate certificate) {
    return host.renewalWindow(plan, certificate)
        .whenComplete((window, failure) -> {
          if (failure == null) {
            window.ifPresent(found -> events.execute(() -> received(domain, found)));
          } else {
            LOG.info(
                "cannot ask the CA when to renew the certificate of {}: {}",
                domain.getName(),
                Printable.of(Reason.of(failure)));
          }
        });
  }

  private void received(DomainRecord domain, ProxyHost.RenewalWindow window) {
    requests.submit(CertificateOrders.advised(domain, window.start(), window.end()));
    Instant soonest = clock.now().plus(INTERVAL_MIN);
    window
        .askAgain()
        .map(suggested -> Collections.max(List.of(suggested, soonest)))
        .ifPresent(suggested ->
            due.computeIfPresent(
                domain.getFingerprint(),
                (key, planned) -> Collections.min(List.of(planned, suggested))));
  }
}
