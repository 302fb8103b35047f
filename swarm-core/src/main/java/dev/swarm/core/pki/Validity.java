package dev.swarm.core.pki;

import dev.swarm.core.PublicApi;
import java.time.Duration;

/**
 * The validity period of a node certificate.
 *
 * @param lifetime counted from the time of issue
 * @param backdate how long before issue the certificate is already valid, for nodes with slow
 *     clocks
 */
@PublicApi
public record Validity(Duration lifetime, Duration backdate) {
  private static final Duration BACKDATE = Duration.ofHours(1);

  /** The default validity: 90 days, as in Docker. */
  public static final Validity DEFAULT = of(Duration.ofDays(90));

  public Validity {
    if (!lifetime.isPositive() || backdate.isNegative()) {
      throw new IllegalArgumentException(
          "a certificate's lifetime must be positive and its backdating must not be negative");
    }
  }

  /** Returns a validity of {@code lifetime} with the default backdate of one hour. */
  public static Validity of(Duration lifetime) {
    return new Validity(lifetime, BACKDATE);
  }
}
