package dev.swarm.cli.daemon.dashboard;

import java.util.Map;
import java.util.Objects;
import org.eclipse.jetty.server.Request;

/**
 * The session of an authenticated request.
 *
 * @param headers what the session's API requests carry
 * @param signOut ends the session
 */
record DashboardSession(Map<String, String> headers, Runnable signOut) {
  void attachTo(Request request) {
    request.setAttribute(DashboardSession.class.getName(), this);
  }

  static DashboardSession of(Request request) {
    return (DashboardSession)
        Objects.requireNonNull(request.getAttribute(DashboardSession.class.getName()));
  }
}
