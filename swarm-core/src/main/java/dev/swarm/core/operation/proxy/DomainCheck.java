package dev.swarm.core.operation.proxy;

import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.DomainRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A check of the way through the proxy to one domain's backends.
 *
 * @param fingerprint of the certificate that the proxy must show
 * @param revision changes with everything that makes an earlier result obsolete
 * @param rolloutError fails the check, because the routing mesh sends some visitors to every task
 * @param hosts the addresses of some nodes that run the proxy
 */
public record DomainCheck(
    String domain,
    String fingerprint,
    String revision,
    Optional<String> rolloutError,
    List<String> hosts,
    List<Request> requests) {
  /** The proxy's HTTP status for a request to which the backend sent any response. */
  public static final int BACKEND_RESPONDED = 204;

  /** How long a backend may need to listen. */
  private static final Duration GRACE = Duration.ofSeconds(30);

  /** Marks a failure that the present revision may still correct. */
  private static final String EARLIER_REVISION = "-";

  /**
   * The check of one service's port.
   *
   * @param http the request's text, which contains a secret token
   * @param error the domain's error if the backend does not respond
   */
  public record Request(String http, String error) {
    @Override
    public String toString() {
      return "backend check";
    }
  }

  /** How long a revision waits for its first check. Load balancers lag behind the state. */
  public Duration delay() {
    return rolloutError.isEmpty() ? Duration.ofSeconds(2) : ProxyDeployment.ROLLOUT_MAX;
  }

  /** Returns when to repeat a failed check, given how long this revision has failed. */
  public static Duration retryDelay(Duration failing) {
    return Duration.ofSeconds(failing.compareTo(GRACE) < 0 ? 2 : 15);
  }

  public Decision<Snapshot> passed() {
    return result(revision, "");
  }

  /**
   * Records a failure that has lasted.
   *
   * @param failing the time since the first of the consecutive failures
   * @param revisionFailing the same for this revision, which a crashing service keeps changing
   */
  public Decision<Snapshot> failed(String error, Duration failing, Duration revisionFailing) {
    if (revisionFailing.compareTo(GRACE) >= 0) {
      return result(revision, error);
    }
    return CertificateOrders.step(
        domain,
        (draft, context, stored) -> {
          if (failing.compareTo(GRACE) >= 0 && stored.getHandshakeError().isEmpty()) {
            record(stored, EARLIER_REVISION, error);
          }
          return List.of();
        });
  }

  private Decision<Snapshot> result(String checked, String error) {
    return CertificateOrders.step(
        domain,
        (draft, context, stored) -> {
          record(stored, checked, error);
          return List.of();
        });
  }

  private void record(DomainRecord.Builder stored, String checked, String error) {
    if (stored.getFingerprint().equals(fingerprint)) {
      stored.setVerified(error.isEmpty()).setHandshakeError(CertificateOrders.shortened(error));
      stored.setCheckedRevision(checked);
    }
  }
}
