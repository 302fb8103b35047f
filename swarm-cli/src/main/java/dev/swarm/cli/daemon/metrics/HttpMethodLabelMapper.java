package dev.swarm.cli.daemon.metrics;

import java.util.Set;

/** Maps HTTP methods to a fixed set of metric label values. */
final class HttpMethodLabelMapper {
  private static final Set<String> KNOWN = Set.of("GET", "HEAD", "POST", "PUT", "DELETE");

  private HttpMethodLabelMapper() {}

  /** Returns "other" for an unknown method, so that clients cannot create unlimited time series. */
  static String known(String method) {
    return KNOWN.contains(method) ? method : "other";
  }
}
