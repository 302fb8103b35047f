package dev.swarm.core.operation.proxy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.spec.DomainWildcards;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Drill;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.DomainRecord;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides when each domain's certificate is ordered, and records the results. The times are in the
 * Raft log, so that elections and restarts cannot exhaust a CA's rate limits.
 */
public final class CertificateOrders {
  /** Let's Encrypt allows five failed validations an hour, and five certificates a week. */
  private static final int PER_WINDOW_MAX = 4;

  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration WEEK = Duration.ofDays(7);
  private static final List<Duration> RETRIES =
      Stream.of(1, 5, 15, 30, 60, 60, 120, 240, 480).map(Duration::ofMinutes).toList();

  /** Leaves half of an hour's orders for the time when the challenge URL starts to work. */
  private static final Duration UNREACHABLE_RETRY_MIN = Duration.ofMinutes(30);

  static final String NONE_IN_DRILL = "cannot order a certificate: " + Drill.REASON;
  private static final int ERROR_CHARS_MAX = 500;

  /**
   * What the leader must do now.
   *
   * @param probes the domains to order as soon as their challenge URLs work
   * @param next when another order is due
   */
  public record Work(
      List<String> orders, List<String> imports, List<String> probes, Instant next) {}

  private CertificateOrders() {}

  public static Work due(Snapshot state, Instant now) {
    List<String> orders = new ArrayList<>();
    List<String> imports = new ArrayList<>();
    List<String> probes = new ArrayList<>();
    Instant next = Instant.MAX;
    ProxyDeployment proxy = new ProxyDeployment(state, now);
    if (!ProxyCatalog.plan(state).getEnabled() || state.holdsStill()) {
      return new Work(orders, imports, probes, next);
    }
    ProxyCatalog.domains(state)
        .filter(stored -> DomainWildcards.isWildcard(stored.getName()))
        .filter(wildcard -> SuppliedCertificates.isOutdated(state, wildcard))
        .forEach(wildcard -> imports.add(wildcard.getName()));
    boolean canOrder = proxy.isRunning() && !Drill.isOn(state);
    for (String name : Backend.domains(state)) {
      DomainRecord domain = ProxyCatalog.domain(state, name);
      if (DomainWildcards.isWildcard(name)) {
        continue;
      }
      if (SuppliedCertificates.isOutdated(state, domain)) {
        imports.add(name);
      } else if (canOrder && !ProxyCatalog.isSupplied(domain)) {
        Instant at = nextOrder(state, domain);
        if (at.isAfter(now)) {
          next = at.isBefore(next) ? at : next;
          if (domain.getAwaitsProbe() && hasRoom(domain, now)) {
            probes.add(name);
          }
        } else {
          orders.add(name);
        }
      }
    }
    return new Work(orders, imports, probes, next);
  }

  /** Returns the domains whose certificates the present CA can give renewal advice for. */
  public static List<DomainRecord> advisable(Snapshot state) {
    return RenewalAdvice.wanted(state);
  }

  /** Returns the certificate that a domain has from the present CA. */
  public static Optional<X509Certificate> ordered(Snapshot state, String name) {
    return RenewalAdvice.certificate(state, name);
  }

  /** Records the window in which the CA wants the certificate of {@code domain} renewed. */
  public static Decision<Snapshot> advised(DomainRecord domain, Instant start, Instant end) {
    return RenewalAdvice.received(domain.getName(), domain.getFingerprint(), start, end);
  }

  /** An order that a former leader left unfinished is due immediately. */
  static Instant nextOrder(Snapshot state, DomainRecord domain) {
    Instant at = Instant.EPOCH;
    if (!domain.getOrdering()) {
      boolean has =
          ProxyCatalog.certificate(state, domain).isPresent()
              && domain
                  .getOrigin()
                  .equals(ProxyCatalog.plan(state).getSettings().getAcmeDirectory());
      at =
          Collections.max(
              List.of(has ? renewal(domain) : at, Durations.toJava(domain.getNotAgainBefore())));
    }
    return domain.getAttemptsCount() < PER_WINDOW_MAX
        ? at
        : Collections.max(List.of(at, Durations.toJava(domain.getAttempts(0)).plus(HOUR)));
  }

  static Instant renewal(DomainRecord domain) {
    if (domain.hasRenewAt()) {
      return Durations.toJava(domain.getRenewAt());
    }
    Instant end = Durations.toJava(domain.getNotAfter());
    return end.minus(Duration.between(Durations.toJava(domain.getNotBefore()), end).dividedBy(3));
  }

  static boolean isWorthKeeping(DomainRecord domain, Instant now) {
    if (!within(domain.getAttemptsList(), HOUR, now).isEmpty()) {
      return true;
    }
    // A name that returns gets its wildcard's certificate again, so only its orders still count.
    if (WildcardCertificates.isUsedBy(domain)) {
      return !within(domain.getIssuedList(), WEEK, now).isEmpty();
    }
    return ProxyCatalog.isSupplied(domain) || Durations.toJava(domain.getNotAfter()).isAfter(now);
  }

  private static List<Timestamp> within(List<Timestamp> times, Duration window, Instant now) {
    return times.stream().filter(time -> Durations.toJava(time).plus(window).isAfter(now)).toList();
  }

  static boolean hasRoom(DomainRecord domain, Instant now) {
    return within(domain.getIssuedList(), WEEK, now).size() < PER_WINDOW_MAX
        && within(domain.getAttemptsList(), HOUR, now).size() < PER_WINDOW_MAX;
  }

  /** Rejects an extra order that could use up what the regular renewal needs. */
  static void requireRoom(DomainRecord domain, Instant now) throws RejectedException {
    if (!hasRoom(domain, now)) {
      throw new RejectedException(
          Refuse.precondition(
              "cannot order another certificate for %s yet: CAs limit a domain to about %d failures an hour and %2$d certificates a week"
                  .formatted(domain.getName(), PER_WINDOW_MAX)));
    }
  }

  interface Step {
    List<Change> changes(Snapshot draft, Decision.Context context, DomainRecord.Builder domain);
  }

  static Decision<Snapshot> step(String name, Step step) {
    return (draft, context) -> {
      DomainRecord before = ProxyCatalog.domain(draft, name);
      DomainRecord.Builder domain = before.toBuilder();
      List<Change> changes = new ArrayList<>(step.changes(draft, context, domain));
      if (domain.getError().isEmpty() && domain.getHandshakeError().isEmpty()) {
        domain.clearFailingSince();
      } else if (before.getError().isEmpty() && before.getHandshakeError().isEmpty()) {
        domain.setFailingSince(Durations.toWire(context.now()));
      }
      if (!domain.build().equals(before)) {
        changes.add(ProxyCatalog.put(domain));
      }
      return Verdict.accept(changes, snapshot -> snapshot);
    };
  }

  /** Must be committed before the CA is contacted. */
  public static Decision<Snapshot> started(String name) {
    return step(
        name,
        (draft, context, domain) -> {
          if (ProxyCatalog.isSupplied(domain.build())) {
            return List.of();
          }
          List<Timestamp> recent = within(domain.getAttemptsList(), HOUR, context.now());
          domain
              .setOrdering(true)
              .clearAttempts()
              .addAllAttempts(recent)
              .addAttempts(Durations.toWire(context.now()));
          return List.of();
        });
  }

  /** {@code retryAt} is the earliest time that the CA allows. */
  public static Decision<Snapshot> failed(String name, String why, Instant retryAt) {
    return step(
        name,
        (draft, context, domain) -> {
          if (domain.getOrdering()) {
            if (domain.getAwaitsProbe()) {
              // The cause is new, such as the CA's cache of the old DNS record.
              domain.clearAwaitsProbe().clearFailures();
            }
            retryLater(domain, why, retryAt, context.now());
          }
          return List.of();
        });
  }

  /** Records an order whose challenge URL worked neither for the CA nor for the leader. */
  public static Decision<Snapshot> unreachable(String name, String why) {
    return step(
        name,
        (draft, context, domain) -> {
          if (domain.getOrdering()) {
            Instant now = context.now();
            domain.setAwaitsProbe(true);
            retryLater(domain, why, now.plus(UNREACHABLE_RETRY_MIN), now);
          }
          return List.of();
        });
  }

  private static void retryLater(
      DomainRecord.Builder domain, String why, Instant earliest, Instant now) {
    Instant again = now.plus(RETRIES.get(Math.min(domain.getFailures(), RETRIES.size() - 1)));
    Instant allowed = Collections.min(List.of(earliest, now.plus(WEEK)));
    domain
        .setOrdering(false)
        .setError(shortened(why))
        .setFailures(domain.getFailures() + 1)
        .setNotAgainBefore(Durations.toWire(Collections.max(List.of(again, allowed))));
  }

  static String shortened(String text) {
    return Printable.of(text.substring(0, Math.min(text.length(), ERROR_CHARS_MAX)));
  }

  /** Ignored if an administrator has supplied a certificate meanwhile. */
  public static Decision<Snapshot> issued(
      String name, String directory, SiteCertificate certificate) {
    return step(
        name,
        (draft, context, domain) -> {
          if (!domain.getOrdering()) {
            return List.of();
          }
          List<Timestamp> recent = within(domain.getIssuedList(), WEEK, context.now());
          domain
              .clearIssued()
              .addAllIssued(
                  recent.subList(Math.max(0, recent.size() - PER_WINDOW_MAX), recent.size()))
              .addIssued(Durations.toWire(context.now()));
          // A wrong clock, or a backdated certificate, must not cause one order after another.
          Duration rest =
              Duration.between(certificate.notBefore(), certificate.notAfter()).dividedBy(3);
          domain
              .clearAttempts()
              .setNotAgainBefore(Durations.toWire(context.now().plus(rest)))
              .setOrigin(directory);
          return List.of(install(domain, certificate, context));
        });
  }

  static Change install(
      DomainRecord.Builder domain, SiteCertificate certificate, Decision.Context context) {
    String id = context.ids().next();
    domain
        .setSecretId(id)
        .setFingerprint(certificate.fingerprint())
        .setNotBefore(Durations.toWire(certificate.notBefore()))
        .setNotAfter(Durations.toWire(certificate.notAfter()))
        .clearRenewAt()
        .clearOrdering()
        .clearFailures()
        .clearAwaitsProbe()
        .clearError()
        .clearVerified()
        .clearHandshakeError();
    return new Change.PutSecret(
        ProxyCatalog.newSecret(id, domain.getName(), ByteString.copyFrom(certificate.pem())));
  }
}
