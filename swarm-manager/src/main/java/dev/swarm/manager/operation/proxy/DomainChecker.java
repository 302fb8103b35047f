package dev.swarm.manager.operation.proxy;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.operation.proxy.DomainCheck;
import dev.swarm.core.store.plan.Requests;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Repeats each domain's check, and submits the results. Runs on the event loop. */
final class DomainChecker {
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final Requests requests;
  private final ProxyHost host;
  private final EventLoop events;
  private final Clock clock;
  private final CallQueue calls;
  private final Map<String, Series> series = new HashMap<>();
  private final Map<String, Instant> failingSince = new HashMap<>();

  DomainChecker(Requests requests, ProxyHost host, EventLoop events, Clock clock) {
    this.requests = requests;
    this.host = host;
    this.events = events;
    this.clock = clock;
    calls = new CallQueue(events);
  }

  /** Replaces all checks. A domain whose revision is unchanged keeps its schedule. */
  void update(Map<String, DomainCheck> checks) {
    series.keySet().retainAll(checks.keySet());
    failingSince.keySet().retainAll(checks.keySet());
    updateSome(checks);
  }

  /** Like {@link #update}, but keeps the checks of the other domains. */
  void updateSome(Map<String, DomainCheck> checks) {
    checks.forEach((domain, check) -> {
      Series old = series.get(domain);
      if (old != null && old.check.revision().equals(check.revision())) {
        old.check = check;
      } else {
        Series next = new Series(check);
        series.put(domain, next);
        next.schedule(check.delay());
      }
    });
  }

  /** The checks of one revision of a domain. */
  private final class Series {
    private DomainCheck check;
    private @Nullable Instant revisionFailingSince;

    Series(DomainCheck check) {
      this.check = check;
    }

    private boolean isReplaced() {
      return !equals(series.get(check.domain()));
    }

    private void schedule(Duration delay) {
      events.schedule(delay, () -> calls.add(this::run));
    }

    private CompletionStage<?> run() {
      if (isReplaced()) {
        return CompletableFuture.completedStage(check);
      }
      CompletionStage<?> result =
          check.rolloutError().isPresent()
              ? CompletableFuture.failedStage(new IOException(check.rolloutError().get()))
              : host.check(check);
      return result.whenComplete((done, failure) -> events.execute(() -> ended(failure)));
    }

    private void ended(@Nullable Throwable failure) {
      if (isReplaced()) {
        return;
      }
      if (failure == null) {
        failingSince.remove(check.domain());
        revisionFailingSince = null;
        requests.submit(check.passed());
        schedule(INTERVAL);
        return;
      }
      Instant now = clock.now();
      if (revisionFailingSince == null) {
        revisionFailingSince = now;
      }
      Duration revisionFailing = Duration.between(revisionFailingSince, now);
      Duration failing =
          Duration.between(failingSince.computeIfAbsent(check.domain(), key -> now), now);
      requests.submit(check.failed(Reason.of(failure), failing, revisionFailing));
      schedule(DomainCheck.retryDelay(revisionFailing));
    }
  }
}
