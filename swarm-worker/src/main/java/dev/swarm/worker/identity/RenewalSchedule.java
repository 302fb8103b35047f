package dev.swarm.worker.identity;

import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.port.Cancellable;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.port.Reason;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the renewal of a node's certificate: at a random point between 50% and 80% of its
 * lifetime, immediately on request, and with exponential backoff after a failure. Attempts are at
 * least 1 s apart. Methods are thread-safe; the state is confined to the event loop.
 */
public final class RenewalSchedule implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RenewalSchedule.class);
  private static final Duration DELAY_MIN = Duration.ofSeconds(1);
  private static final Duration DELAY_MAX = Duration.ofMinutes(5);
  private static final int DOUBLINGS_MAX = 10;
  private static final int TRIES_LEFT_MIN = 10;
  // A long timer ignores time spent in suspend, so check the wall clock periodically.
  private static final Duration CHECK_EVERY = Duration.ofHours(1);

  @FunctionalInterface
  public interface Attempt {
    NodeIdentity renew() throws JoinException, InterruptedException;
  }

  /** Writes a renewed certificate and key to disk before they are used. */
  @FunctionalInterface
  public interface Store {
    void store(NodeIdentity identity) throws IOException;
  }

  private final IdentityHolder identity;
  private final Attempt attempt;
  private final Store store;
  private final Consumer<NodeIdentity> renewed;
  private final EventLoop loop;
  private final Executor blocking;
  private final Clock clock;
  private final DoubleSupplier random;

  private Cancellable timer = () -> {};
  private Instant due = Instant.MAX;
  private Instant earliest = Instant.MIN;
  private boolean running;
  private boolean again;
  private Optional<NodeRole> wanted =
      Optional.empty(); // the role last requested since the last renewal
  private boolean closed;
  private int failures;

  /**
   * Creates the schedule.
   *
   * @param renewed called on the event loop after {@code identity} has the new certificate
   * @param blocking runs the attempts, one at a time
   * @param random numbers from 0 (inclusive) to 1
   */
  public RenewalSchedule(
      IdentityHolder identity,
      Attempt attempt,
      Store store,
      Consumer<NodeIdentity> renewed,
      EventLoop loop,
      Executor blocking,
      Clock clock,
      DoubleSupplier random) {
    this.identity = identity;
    this.attempt = attempt;
    this.store = store;
    this.renewed = renewed;
    this.loop = loop;
    this.blocking = blocking;
    this.clock = clock;
    this.random = random;
  }

  /** Schedules the renewal of the current certificate, immediately if it is overdue. */
  public void start() {
    loop.execute(() -> dueAt(identity.current().renewAt(random.getAsDouble())));
  }

  /** Renews the certificate now, for example because a manager asked for it. */
  public void renewNow() {
    loop.execute(
        () -> {
          // A running attempt may predate this request, so another must follow.
          again = running;
          dueAt(clock.now());
        });
  }

  /**
   * Renews the certificate now if it lacks {@code role}, as after a promotion, unless a renewal in
   * progress yields that role.
   */
  public void renewFor(NodeRole role) {
    loop.execute(
        () -> {
          // Always record the role, because a running attempt may yield a different one.
          wanted = Optional.of(role);
          if (role != identity.current().role()) {
            dueAt(clock.now());
          }
        });
  }

  /** Stops renewing. A certificate that arrives later is not used. */
  @Override
  public void close() {
    loop.execute(
        () -> {
          closed = true;
          timer.cancel();
        });
  }

  private void dueAt(Instant at) {
    due = at.isAfter(earliest) ? at : earliest;
    renewIfDue();
  }

  private void renewIfDue() {
    timer.cancel();
    if (closed || running) {
      return;
    }
    Duration left = Duration.between(clock.now(), due);
    if (left.isPositive()) {
      timer = loop.schedule(left.compareTo(CHECK_EVERY) < 0 ? left : CHECK_EVERY, this::renewIfDue);
    } else {
      running = true;
      blocking.execute(this::run);
    }
  }

  private void run() {
    try {
      NodeIdentity next = attempt.renew();
      store.store(next);
      loop.execute(() -> succeeded(next));
    } catch (JoinException | IOException e) {
      loop.execute(() -> failed(String.valueOf(e.getMessage())));
    } catch (RuntimeException e) {
      LOG.error("internal error while renewing this node's TLS certificate", e);
      loop.execute(() -> failed(Reason.of(e)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      loop.execute(() -> failed("interrupted"));
    }
  }

  private void attemptEnded() {
    running = false;
    earliest = clock.now().plus(DELAY_MIN);
  }

  private void succeeded(NodeIdentity next) {
    attemptEnded();
    if (closed) {
      return;
    }
    failures = 0;
    identity.replace(next);
    LOG.info("certificate of node {} renewed, valid until {}", next.nodeId(), next.notAfter());
    renewed.accept(next);
    boolean asked = again || wanted.filter(role -> role != next.role()).isPresent();
    again = false;
    wanted = Optional.empty();
    dueAt(asked ? clock.now() : nextTime(next));
  }

  /** Returns the next renewal time: the regular one or, if that has passed, halfway to expiry. */
  private Instant nextTime(NodeIdentity next) {
    Instant now = clock.now();
    Instant usual = next.renewAt(random.getAsDouble());
    return usual.isAfter(now) ? usual : now.plus(left(next, now).dividedBy(2));
  }

  private void failed(String reason) {
    attemptEnded();
    again = false;
    Duration delay = backOff();
    failures++;
    LOG.warn("certificate renewal failed, retrying in {}: {}", delay, reason);
    dueAt(clock.now().plus(delay));
  }

  /**
   * Returns the retry delay after a failed renewal, capped so that a short-lived certificate gets
   * several attempts.
   */
  private Duration backOff() {
    long most =
        Math.clamp(
            left(identity.current(), clock.now()).toMillis() / TRIES_LEFT_MIN,
            DELAY_MIN.toMillis(),
            DELAY_MAX.toMillis());
    long doubled = DELAY_MIN.toMillis() << Math.min(failures, DOUBLINGS_MAX);
    long millis = Math.min(doubled, most);
    return Duration.ofMillis(millis + (long) (millis * random.getAsDouble() / 2));
  }

  private static Duration left(NodeIdentity identity, Instant now) {
    Duration left = Duration.between(now, identity.notAfter());
    return left.isNegative() ? Duration.ZERO : left;
  }
}
