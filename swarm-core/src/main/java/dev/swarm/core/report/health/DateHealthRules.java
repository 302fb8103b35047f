package dev.swarm.core.report.health;

import dev.swarm.core.base.text.DurationAndSizeFormatter;
import dev.swarm.core.model.Invitation;
import dev.swarm.core.model.User;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.codec.TimeRewind;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reports the credentials that expire soon or have expired, and a Raft log that is dated in the
 * future.
 */
public final class DateHealthRules {
  /** A rotation waits for every node, so it needs time. */
  private static final Duration ROOT_CA_NOTICE = Duration.ofDays(90);

  private static final Duration NOTICE = Duration.ofDays(14);

  /**
   * A shorter-lived credential is meant to expire, and would degrade the swarm for much of its
   * life.
   */
  private static final Duration LIFETIME_MIN = Duration.ofDays(28);

  private DateHealthRules() {}

  static Map<String, Instant> expiringUsers(Snapshot state, Instant now) {
    if (state.table(StoredKinds.USER_ACCESS).stream()
        .noneMatch(access -> access.spec().getEnabled())) {
      return Map.of();
    }
    return state.table(StoredKinds.USERS).stream()
        .filter(user -> isDue(user.issuedAt(), user.until(), now))
        .collect(Collectors.toMap(User::id, User::until));
  }

  /** Whether a credential needs attention because it expires soon, or has expired. */
  public static boolean isDue(Instant from, Instant until, Instant now) {
    return !now.plus(NOTICE).isBefore(until) && from.plus(LIFETIME_MIN).isBefore(until);
  }

  static void checkJoinTokens(Snapshot state, Instant now, ProblemList problems) {
    String root =
        state.cluster().map(swarm -> swarm.object().getRootCa().getCaCertHash()).orElse("");
    state.table(StoredKinds.INVITATIONS).stream()
        // Ignores the expiry, which must not resolve the alert.
        .filter(token -> token.state(Instant.MIN, root) == Invitation.State.OPEN)
        .sorted(Comparator.comparing(Invitation::id))
        .forEach(token ->
            token
                .until()
                .filter(until -> isDue(token.meta().createdAt(), until, now))
                .ifPresent(until ->
                    problems.add(
                        ProblemKind.JOIN_TOKEN_EXPIRING,
                        token.id(),
                        "join token %s %s".formatted(token.id(), expiry(until, now)),
                        "if machines still join with it, replace it with 'swarm join-token create %s'; then run 'swarm join-token rm %s'"
                            .formatted(
                                token.node().getDesiredRole().name().toLowerCase(Locale.ROOT),
                                token.id()))));
  }

  private static String expiry(Instant until, Instant now) {
    return now.isBefore(until)
        ? "expires in " + DurationAndSizeFormatter.time(Duration.between(now, until))
        : "has expired";
  }

  static Optional<Instant> rootCaUntil(Snapshot state) {
    if (state.cluster().isEmpty()) {
      return Optional.empty();
    }
    try {
      byte[] pem = state.cluster().get().object().getRootCa().getCaCert().toByteArray();
      return RootCertificate.parse(pem).certificates().stream()
          .map(root -> root.getNotAfter().toInstant())
          .max(Comparator.naturalOrder());
    } catch (CredentialException none) {
      return Optional.empty();
    }
  }

  static void check(HealthFacts facts, ProblemList problems) {
    if (TimeRewind.isFarAhead(facts.lastEntryAt(), facts.at())) {
      problems.add(
          ProblemKind.RAFT_LOG_AHEAD,
          "",
          "the Raft log is dated %s ahead of this manager's clock, which slows timers and distorts this report"
              .formatted(
                  DurationAndSizeFormatter.time(Duration.between(facts.at(), facts.lastEntryAt()))),
          "correct the managers' clocks; the leader then moves the stored times back within 10"
              + " minutes");
    }
    facts
        .rootCaUntil()
        .map(until -> Duration.between(facts.at(), until))
        .filter(left -> left.compareTo(ROOT_CA_NOTICE) < 0)
        .ifPresent(left -> checkRootCa(left, problems));
    new TreeMap<>(facts.expiringUsers())
        .forEach((name, until) ->
            problems.add(
                ProblemKind.USER_EXPIRING,
                name,
                "the credential of user %s %s".formatted(name, expiry(until, facts.at())),
                "renew it with 'swarm user renew %1$s', or remove the user with 'swarm user rm %1$s'"
                    .formatted(name)));
  }

  private static void checkRootCa(Duration left, ProblemList problems) {
    if (left.isPositive()) {
      problems.add(
          ProblemKind.ROOT_CA_EXPIRING,
          "",
          "the swarm's root CA expires in %s, after which no node can connect"
              .formatted(DurationAndSizeFormatter.time(left)),
          "to rotate it, run 'swarm ca --rotate' (with --ca-cert for a CA of your own); the"
              + " rotation waits until each Down node returns or is removed");
    } else {
      problems.add(
          ProblemKind.ROOT_CA_EXPIRING,
          "",
          "the swarm's root CA has expired, so no node can reconnect",
          "if this manager's clock is wrong, correct it; otherwise, create a new swarm");
    }
  }
}
