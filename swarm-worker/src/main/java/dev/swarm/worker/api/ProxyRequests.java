package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;

/**
 * A listener for the requests that this node's HTTPS proxy has finished, for metrics. Called from
 * any thread, and only if the proxy has the setting {@code metrics}.
 */
@FunctionalInterface
@PublicApi
public interface ProxyRequests {
  ProxyRequests UNWATCHED = (domain, status, nanos) -> {};

  /** Records a request. {@code domain} is that of its route, and can be a wildcard. */
  void finished(String domain, int status, long nanos);
}
