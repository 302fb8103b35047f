package dev.swarm.manager.operation.proxy;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.operation.proxy.CertificateOrders;
import dev.swarm.core.operation.proxy.DomainChecks;
import dev.swarm.core.operation.proxy.DomainRollouts;
import dev.swarm.core.operation.proxy.ProxyCatalog;
import dev.swarm.core.operation.proxy.ProxyDeployment;
import dev.swarm.core.operation.proxy.SuppliedCertificates;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Requests;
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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Does the proxy's due work on the leader. It does nothing if the proxy was never enabled. */
public final class ProxyRunner implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyRunner.class);
  private static final Duration DEBOUNCE = Duration.ofMillis(200);
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /** A rollout waits at most this long for the orders that are running. */
  private static final Duration BATCH = Duration.ofSeconds(10);

  private static final int ORDERS_MAX = 16;
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(15);

  private final Requests requests;
  private final ProxyHost host;
  private final EventLoop events;
  private final Clock clock;
  private final AtomicBoolean woken = new AtomicBoolean();
  private volatile boolean leads;

  // On the event loop.
  private final Map<String, Instant> orders = new HashMap<>();
  private final DomainChecker checker;
  private final RenewalChecker renewals;
  private final CallQueue probeCalls;
  private final Set<String> probing = new HashSet<>();

  /** The domains whose probes have succeeded, until their orders start. */
  private final Set<String> reachable = new HashSet<>();

  /** The backends whose tasks have changed, until their domains' checks are updated. */
  private final Set<ServiceId> changedBackends = new HashSet<>();

  private Optional<DomainChecks> lastChecks = Optional.empty();
  private Instant nextProbes = Instant.MIN;
  private Instant batchEnd = Instant.MAX;
  private Cancellable timer = () -> {};

  public ProxyRunner(Requests requests, ProxyHost host, EventLoop events, Clock clock) {
    this.requests = requests;
    this.host = host;
    this.events = events;
    this.clock = clock;
    checker = new DomainChecker(requests, host, events, clock);
    renewals = new RenewalChecker(requests, host, events, clock);
    probeCalls = new CallQueue(events);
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
    if (!leads || snapshot.table(StoredKinds.PROXY).isEmpty()) {
      return;
    }
    if (deltas.stream().anyMatch(delta -> ProxyDeployment.dependsOn(snapshot, delta))) {
      wake();
      return;
    }
    List<ServiceId> backends =
        deltas.stream().flatMap(delta -> DomainChecks.changedBackends(snapshot, delta)).toList();
    if (!backends.isEmpty()) {
      events.execute(() -> tasksChanged(backends));
    }
  }

  private void tasksChanged(List<ServiceId> backends) {
    if (changedBackends.isEmpty()) {
      events.schedule(DEBOUNCE, this::checkBackends);
    }
    changedBackends.addAll(backends);
  }

  /** Updates only the checks of the changed backends, unless their routes may have changed. */
  private void checkBackends() {
    if (!woken.get()) {
      lastChecks
          .flatMap(checks -> checks.afterTasksOf(changedBackends, requests.snapshot()))
          .ifPresentOrElse(checker::updateSome, this::check);
    }
    changedBackends.clear();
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
      updateChecks(Optional.empty());
      return;
    }
    Snapshot state = requests.snapshot();
    Instant now = clock.now();
    CertificateOrders.Work work = CertificateOrders.due(state, now);
    work.imports().forEach(domain -> requests.submit(SuppliedCertificates.imported(domain)));
    reachable.retainAll(work.probes());
    for (String domain :
        Stream.concat(work.orders().stream(), reachable.stream().sorted()).toList()) {
      if (orders.size() < ORDERS_MAX && orders.putIfAbsent(domain, now) == null) {
        order(domain, reachable.remove(domain));
      }
    }
    updateChecks(DomainChecks.of(state, now));
    renewals.check(state, now);
    Instant probeAgain = probe(work.probes(), ProxyCatalog.plan(state), now);
    Instant rollOutAgain = rollOut(state, now);
    Instant next =
        Collections.min(
            List.of(
                work.next(),
                now.plus(INTERVAL),
                probeAgain,
                rollOutAgain,
                ProxyDeployment.routesApplyAt(state, now)));
    timer = events.schedule(Duration.between(now, next), this::wake);
  }

  private void updateChecks(Optional<DomainChecks> checks) {
    lastChecks = checks;
    checker.update(checks.isPresent() ? checks.get().all() : Map.of());
  }

  /** Updates the proxy, or returns when that is due. */
  private Instant rollOut(Snapshot state, Instant now) {
    // Later orders do not extend a batch, so that continuing deploys cannot hold back a site.
    Instant oldest = orders.values().stream().min(Comparator.naturalOrder()).orElse(Instant.MIN);
    batchEnd = Collections.min(List.of(batchEnd, oldest.plus(BATCH)));
    Instant due = Collections.max(List.of(batchEnd, DomainRollouts.busyUntil(state)));
    if (due.isAfter(now)) {
      return due;
    }
    batchEnd = Instant.MAX;
    requests.submit(ProxyDeployment.update());
    return Instant.MAX;
  }

  /** Returns when the next probes are due. */
  private Instant probe(List<String> domains, ProxyPlan plan, Instant now) {
    if (domains.isEmpty()) {
      return Instant.MAX;
    }
    if (!nextProbes.isAfter(now)) {
      nextProbes = now.plus(PROBE_INTERVAL);
      for (String domain : domains) {
        if (probing.add(domain)) {
          probeCalls.add(() ->
              host.probe(plan, domain)
                  .thenAccept(works -> events.execute(() -> probed(domain, works))));
        }
      }
    }
    return nextProbes;
  }

  private void probed(String domain, boolean works) {
    probing.remove(domain);
    if (works) {
      reachable.add(domain);
      wake();
    }
  }

  /** A failed probe does not stop an order, because some hosts cannot reach their own address. */
  private void order(String domain, boolean probed) {
    requests
        .submit(CertificateOrders.started(domain))
        .thenApply(ProxyCatalog::plan)
        .thenCompose(plan -> probed ? askCa(plan, domain, true) : probeAndAskCa(plan, domain))
        .thenCompose(this::recordIfLeading)
        .whenComplete((done, unrecorded) -> events.execute(() -> orderEnded(domain)));
  }

  private CompletionStage<Snapshot> recordIfLeading(Decision<Snapshot> result) {
    return leads ? requests.submit(result) : CompletableFuture.completedStage(requests.snapshot());
  }

  private void orderEnded(String domain) {
    orders.remove(domain);
    wake();
  }

  private CompletionStage<Decision<Snapshot>> probeAndAskCa(ProxyPlan plan, String domain) {
    return host.probe(plan, domain).thenCompose(works -> askCa(plan, domain, works));
  }

  private CompletionStage<Decision<Snapshot>> askCa(
      ProxyPlan plan, String domain, boolean probeWorks) {
    return host.order(plan, domain, CertificateOrders.ordered(requests.snapshot(), domain))
        .handle((certificate, failure) ->
            failure == null
                ? CertificateOrders.issued(
                    domain, plan.getSettings().getAcmeDirectory(), certificate)
                : failed(domain, failure, probeWorks));
  }

  private static Decision<Snapshot> failed(String domain, Throwable failure, boolean probeWorks) {
    Throwable cause =
        failure instanceof CompletionException
            ? Objects.requireNonNullElse(failure.getCause(), failure)
            : failure;
    String why = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    LOG.warn("cannot get a certificate for {}: {}", domain, Printable.of(why));
    if (!probeWorks && cause instanceof ProxyHost.ChallengeFailedException) {
      return CertificateOrders.unreachable(domain, why);
    }
    return CertificateOrders.failed(
        domain,
        why,
        cause instanceof ProxyHost.RateLimitedException limit ? limit.until : Instant.EPOCH);
  }
}
