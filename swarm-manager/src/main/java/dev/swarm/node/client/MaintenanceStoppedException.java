package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import dev.swarm.v1.MaintenanceStatus;
import dev.swarm.worker.api.SwarmException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a maintenance run stops at a failure or is aborted. If the {@link HostMaintainer}
 * threw, its exception is the cause.
 */
@PublicApi
public final class MaintenanceStoppedException extends SwarmException {
  private static final long serialVersionUID = 1L;

  private final MaintenanceStatus status;

  MaintenanceStoppedException(MaintenanceStatus status, @Nullable Throwable cause) {
    super(status.getMessage(), cause);
    this.status = status;
  }

  public MaintenanceStatus status() {
    return status;
  }
}
