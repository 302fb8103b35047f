package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import dev.swarm.worker.api.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/**
 * A write was rejected because it would separate a service from its data. Nothing was changed.
 *
 * @see SwarmClient#withKeepData
 */
@PublicApi
public final class DataLossException extends InvalidRequestException {
  private static final long serialVersionUID = 1L;

  DataLossException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
