package dev.swarm.node;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import java.io.InputStream;

/**
 * The options of {@code swarm restore}. The addresses are as in {@link InitRequest}.
 *
 * @param key the backup's secret key
 * @param backup the backup file; the caller closes the stream
 */
@PublicApi
public record RestoreRequest(
    String listenAddr, String advertiseAddr, String dataPathAddr, String key, InputStream backup) {
  public RestoreRequest {
    Arguments.notNull(
        "listenAddr",
        listenAddr,
        "advertiseAddr",
        advertiseAddr,
        "dataPathAddr",
        dataPathAddr,
        "key",
        key,
        "backup",
        backup);
  }

  @Override
  public String toString() {
    return "RestoreRequest[listenAddr=" + listenAddr + ", advertiseAddr=" + advertiseAddr + "]";
  }
}
