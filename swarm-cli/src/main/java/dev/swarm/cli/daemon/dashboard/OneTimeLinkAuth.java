package dev.swarm.cli.daemon.dashboard;

import dev.swarm.core.api.IdSource;
import java.util.Optional;

/**
 * Issues single-use sign-in links for the dashboard. Only the newest link is valid. Thread-safe.
 */
public final class OneTimeLinkAuth implements AuthMethod {
  static final String PATH = "/enter";

  private final IdSource ids;
  private Optional<String> open = Optional.empty();

  public OneTimeLinkAuth(IdSource ids) {
    this.ids = ids;
  }

  /**
   * Returns a new sign-in link and invalidates the previous one. The link uses 127.0.0.1, because
   * {@code localhost} may resolve to an address on which another user listens.
   */
  public synchronized String next(int port) {
    String key = ids.next();
    open = Optional.of(key);
    return "http://127.0.0.1:" + port + PATH + "?key=" + key;
  }

  /**
   * Redeems a sign-in link: returns whether {@code key} is the secret of the newest unused link,
   * and if so invalidates that link.
   */
  synchronized boolean take(String key) {
    boolean fits = open.filter(key::equals).isPresent();
    if (fits) {
      open = Optional.empty();
    }
    return fits;
  }
}
