package dev.swarm.manager.rpc.edge;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs rate-limited warnings about misbehaving remote clients. */
public final class RemoteLog {
  /** The MDC key for the address of the client whose data the current thread is processing. */
  public static final String REMOTE = "remote";

  private static final Logger LOG = LoggerFactory.getLogger(RemoteLog.class);

  private final LineBudget budget = LineBudget.real(RemoteLog::summary);

  /**
   * Logs a rate-limited warning about a client. {@code action} is a phrase such as "sent too many
   * calls".
   */
  public void note(String address, String action) {
    if (budget.admits(address)) {
      LOG.warn("client {} {}", address, action);
    }
  }

  private static void summary(String address, long more) {
    LOG.warn("suppressed {} more warnings about {} within a minute", more, address);
  }
}
