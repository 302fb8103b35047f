package dev.swarm.worker.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.Clock;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.sim.VirtualTime;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RenewalScheduleTest {
  private static final Instant START = Instant.parse("2026-03-01T12:00:00Z");

  private final VirtualTime time = new VirtualTime(START);
  private final TestIdentityIssuer testIdentityIssuer = new TestIdentityIssuer(START);
  private final List<Instant> attempts = new ArrayList<>();
  private final List<NodeIdentity> stored = new ArrayList<>();
  private Validity validity = Validity.DEFAULT;
  private NodeRole issued = NodeRole.WORKER;
  private Runnable duringAttempt = () -> {};
  private boolean reachable = true;
  private boolean diskFull;

  private final IdentityHolder holder =
      new IdentityHolder(testIdentityIssuer.issue(validity, START), time);

  private Duration clockError = Duration.ZERO;
  private final Clock clock =
      new Clock() {
        @Override
        public Instant now() {
          return time.now().plus(clockError);
        }

        @Override
        public long nanoTime() {
          return time.nanoTime();
        }
      };

  private RenewalSchedule started() {
    var schedule =
        new RenewalSchedule(
            holder,
            this::attempt,
            this::store,
            next -> assertSame(holder.current(), next),
            time,
            Runnable::run,
            clock,
            () -> 0.5);
    schedule.start();
    return schedule;
  }

  private NodeIdentity attempt() throws JoinException {
    attempts.add(time.now());
    if (!reachable) {
      throw new JoinException(JoinException.Kind.UNREACHABLE, "nobody there");
    }
    NodeRole role = issued;
    Runnable meanwhile = duringAttempt;
    duringAttempt = () -> {};
    meanwhile.run();
    return testIdentityIssuer.issue(validity, time.now(), role);
  }

  private void store(NodeIdentity identity) throws IOException {
    if (diskFull) {
      throw new IOException("disk full");
    }
    stored.add(identity);
  }

  @Test
  void certificateIsRenewedRepeatedlyBeforeExpiry() {
    started();
    time.pass(Duration.ofDays(58));
    assertEquals(0, attempts.size());
    time.pass(Duration.ofDays(1));
    assertEquals(1, attempts.size());
    assertSame(stored.getFirst(), holder.current());
    time.pass(Duration.ofDays(365));
    assertTrue(attempts.size() >= 6 && attempts.size() <= 8, "attempts: " + attempts.size());
  }

  @Test
  void failedRenewalIsRetriedWithBackoffUntilItSucceeds() {
    reachable = false;
    RenewalSchedule schedule = started();
    schedule.renewNow();
    time.pass(Duration.ofHours(1));
    assertTrue(attempts.size() >= 10 && attempts.size() < 30, "attempts: " + attempts.size());
    reachable = true;
    time.pass(Duration.ofMinutes(8));
    assertSame(stored.getLast(), holder.current());
  }

  @Test
  void renewalRequestsAreLimitedToOnePerSecond() {
    RenewalSchedule schedule = started();
    for (int i = 0; i < 100; i++) {
      schedule.renewNow();
      time.pass(Duration.ofMillis(100));
    }
    assertTrue(attempts.size() >= 9 && attempts.size() <= 12, "attempts: " + attempts.size());
  }

  /** The manager repeats the node's role with every change of the node. */
  @Test
  void repeatedRequestsForTheSameRoleRenewTheCertificateOnlyOnce() {
    RenewalSchedule schedule = started();
    duringAttempt = () -> schedule.renewFor(NodeRole.MANAGER);
    issued = NodeRole.MANAGER;
    schedule.renewFor(NodeRole.MANAGER);
    time.pass(Duration.ofMinutes(1));
    schedule.renewFor(NodeRole.MANAGER);
    time.pass(Duration.ofMinutes(1));
    assertEquals(1, attempts.size());
  }

  @Test
  void roleRevertedDuringRenewalCausesSecondRenewal() {
    RenewalSchedule schedule = started();
    issued = NodeRole.MANAGER;
    duringAttempt =
        () -> {
          schedule.renewFor(NodeRole.WORKER);
          issued = NodeRole.WORKER;
        };
    schedule.renewFor(NodeRole.MANAGER);
    time.pass(Duration.ofMinutes(1));
    assertEquals(NodeRole.WORKER, holder.current().role());
    assertEquals(2, attempts.size());
  }

  @Test
  void unexpectedExceptionDuringRenewalIsRetried() {
    RenewalSchedule schedule = started();
    duringAttempt =
        () -> {
          throw new IllegalStateException("nobody thought of it");
        };
    schedule.renewNow();
    time.pass(Duration.ofMinutes(1));
    assertTrue(attempts.size() > 1, "attempts: " + attempts.size());
    assertSame(stored.getLast(), holder.current());
  }

  @Test
  void shortLivedBackdatedCertificateIsNotRenewedInTightLoop() {
    validity = Validity.of(Duration.ofMinutes(4));
    RenewalSchedule schedule = started();
    schedule.renewNow();
    time.pass(Duration.ofMinutes(60));
    assertTrue(attempts.size() >= 20 && attempts.size() <= 35, "attempts: " + attempts.size());
  }

  @Test
  void renewedCertificateIsNotUsedUntilStored() {
    NodeIdentity before = holder.current();
    diskFull = true;
    RenewalSchedule schedule = started();
    schedule.renewNow();
    time.pass(Duration.ofSeconds(10));
    assertSame(before, holder.current());
    diskFull = false;
    time.pass(Duration.ofMinutes(1));
    assertSame(stored.getLast(), holder.current());
  }

  @Test
  void noRenewalIsAttemptedAfterClose() {
    RenewalSchedule schedule = started();
    schedule.close();
    schedule.renewNow();
    time.pass(Duration.ofDays(100));
    assertEquals(List.of(), attempts);
  }

  @Test
  void clockThatWasAheadDoesNotDelayLaterRenewals() {
    clockError = Duration.ofDays(80);
    RenewalSchedule schedule = started();
    time.pass(Duration.ofSeconds(10));
    assertEquals(1, attempts.size());
    clockError = Duration.ZERO;
    schedule.renewNow();
    time.pass(Duration.ofSeconds(10));
    assertEquals(2, attempts.size());
  }

  @Test
  void requestedRenewalWaitsUntilTheCertificateIsValid() {
    clockError = Duration.ofDays(365);
    started().renewNow();
    time.pass(Duration.ofHours(1));
    assertEquals(List.of(), attempts);
    clockError = Duration.ZERO;
    time.pass(Duration.ofMinutes(2));
    assertEquals(1, attempts.size());
  }
}
