package dev.swarm.worker.driver.docker;

import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.wire.Excerpt;
import java.util.regex.Pattern;

/**
 * The cause of a failed pull.
 *
 * @param unreachable whether the network failed, so that other credentials cannot help
 */
record PullFailure(String reason, boolean unreachable) {
  private static final int REASON_BYTES_MAX = 600;

  /** The request details that precede the cause in an engine error. */
  private static final Pattern REQUEST =
      Pattern.compile(
          "^(?:(?:unknown|failed to do request|failed to resolve reference \"[^\"]*\""
              + "|(?:Get|Head) \"?https?://\\S+?\"?): ){1,5}");

  /** Matches a URL with a query, which may contain a secret signature. */
  private static final Pattern QUERY = Pattern.compile("(https?://[^\\s\"?]*)\\?[^\\s\"]*");

  /** Matches socket addresses, whose local port differs in each attempt. */
  private static final Pattern SOCKET = Pattern.compile("read (?:udp|tcp) \\S+->\\S+ ");

  private static final Pattern NETWORK =
      Pattern.compile(
          "dial tcp|i/o timeout|Client\\.Timeout|TLS handshake timeout|context deadline exceeded");

  static PullFailure of(String message) {
    String cause = REQUEST.matcher(message.strip()).replaceFirst("");
    cause = SOCKET.matcher(cause).replaceAll("");
    String reason = QUERY.matcher(Excerpt.of(cause, REASON_BYTES_MAX)).replaceAll("$1");
    return new PullFailure(Printable.of(reason), NETWORK.matcher(message).find());
  }

  PullFailure withRetry(String outcome) {
    return new PullFailure(reason + "; with the node's credentials: " + outcome, unreachable);
  }
}
