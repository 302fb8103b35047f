package dev.swarm.manager.proxy;

import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Requests;
import dev.swarm.core.port.Cancellable;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.port.Reason;
import dev.swarm.core.proxy.CertificateOrders;
import dev.swarm.core.proxy.ProxyCatalog;
import dev.swarm.core.proxy.ProxyDeployment;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.text.Printable;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.v1.ProxyPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Does the proxy's due work on the leader. It does nothing if the proxy was never enabled. */
public final class ProxyRunner implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyRunner.class);
  private static final Duration DEBOUNCE = Duration.ofMillis(200);
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /** Each rollout ends long connections, so it waits this long for the orders that are running. */
  private static final Duration BATCH = Duration.ofSeconds(10);

  private static final int ORDERS_MAX = 16;

  /** A handshake may precede a node's update of its load balancer, so a failure is repeated. */
  private static final int HANDSHAKE_TRIES = 3;

  private final Requests requests;
  private final ProxyHost host;
  private final EventLoop events;
  private final Clock clock;
  private final AtomicBoolean woken = new AtomicBoolean();
  private volatile boolean leads;

  // On the event loop.
  private final Map<String, Instant> orders = new HashMap<>();
  private final Set<String> handshakes = new HashSet<>();
  private Cancellable timer = () -> {};

  public ProxyRunner(Requests requests, ProxyHost host, EventLoop events, Clock clock) {
    this.requests = requests;
    this.host = host;
    this.events = events;
    this.clock = clock;
  }

  @Override
  public void leading(boolean begins) {
    leads = begins;
    if (!requests.snapshot().table(StoredKinds.PROXY).isEmpty()) {
      wake();
    }
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (leads
        && !snapshot.table(StoredKinds.PROXY).isEmpty()
        && deltas.stream().anyMatch(delta -> ProxyDeployment.dependsOn(snapshot, delta))) {
      wake();
    }
  }

  private void wake() {
    if (!woken.getAndSet(true)) {
      events.schedule(DEBOUNCE, this::check);
    }
  }

  private void check() {
    woken.set(false);
    timer.cancel();
    if (!leads) {
      return;
    }
    Snapshot state = requests.snapshot();
    Instant now = clock.now();
    CertificateOrders.Work work = CertificateOrders.due(state, now);
    work.imports().forEach(domain -> requests.submit(CertificateOrders.imported(domain)));
    for (String domain : work.orders()) {
      if (orders.size() < ORDERS_MAX && orders.putIfAbsent(domain, now) == null) {
        order(domain);
      }
    }
    for (String domain : work.handshakes()) {
      String fingerprint = CertificateOrders.fingerprint(state, domain);
      if (handshakes.add(domain + fingerprint)) {
        handshake(
            domain, fingerprint, CertificateOrders.isValidated(state, domain), HANDSHAKE_TRIES);
      }
    }
    Instant next = Collections.min(List.of(work.next(), now.plus(INTERVAL)));
    Instant batched =
        orders.values().stream()
            .min(Comparator.naturalOrder())
            .map(start -> start.plus(BATCH))
            .orElse(now);
    if (batched.isAfter(now)) {
      next = Collections.min(List.of(next, batched));
    } else {
      requests.submit(ProxyDeployment.update());
    }
    timer = events.schedule(Duration.between(now, next), this::wake);
  }

  private void order(String domain) {
    requests
        .submit(CertificateOrders.started(domain))
        .thenCompose(
            state -> {
              ProxyPlan plan = ProxyCatalog.plan(state);
              return host.order(plan, domain)
                  .handle(
                      (certificate, failure) ->
                          failure == null
                              ? CertificateOrders.issued(
                                  domain, plan.getSettings().getAcmeDirectory(), certificate)
                              : failed(domain, failure));
            })
        .thenCompose(
            result ->
                leads
                    ? requests.submit(result)
                    : CompletableFuture.completedStage(requests.snapshot()))
        .whenComplete(
            (done, unrecorded) ->
                events.execute(
                    () -> {
                      orders.remove(domain);
                      wake();
                    }));
  }

  private static Decision<Snapshot> failed(String domain, Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException
            ? Objects.requireNonNullElse(failure.getCause(), failure)
            : failure;
    String why = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    LOG.warn("cannot get a certificate for {}: {}", domain, Printable.of(why));
    return CertificateOrders.failed(
        domain,
        why,
        cause instanceof ProxyHost.RateLimitedException limit ? limit.until : Instant.EPOCH);
  }

  private void handshake(String domain, String fingerprint, boolean validated, int tries) {
    host.handshake(domain, fingerprint, validated)
        .whenComplete(
            (done, failure) -> {
              if (failure != null && tries > 1) {
                events.schedule(
                    Duration.ofSeconds(1),
                    () -> handshake(domain, fingerprint, validated, tries - 1));
              } else {
                requests
                    .submit(
                        CertificateOrders.checked(
                            domain, fingerprint, failure == null ? "" : Reason.of(failure)))
                    .whenComplete(
                        (state, unrecorded) ->
                            events.schedule(
                                failure == null ? Duration.ZERO : INTERVAL.dividedBy(2),
                                () -> handshakes.remove(domain + fingerprint)));
              }
            });
  }
}
