package dev.swarm.cli.connection;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.io.Reason;
import dev.swarm.host.http.HttpReply;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * Recognizes the hosts of one swarm, because a host can move to another swarm and keep its address.
 *
 * @param nodeIds the known nodes, which are also recognized while no leader can confirm the ID
 */
public record SwarmIdentity(String swarmId, Set<String> nodeIds) {
  /** Longer than a manager without a leader takes to answer. */
  private static final Duration INFO_TIMEOUT = Duration.ofMinutes(1);

  /** Whether the daemon is a manager of this swarm, and has a leader. */
  boolean isServedBy(HttpConnection connection, Duration timeout) {
    try {
      return get(connection, "swarm", timeout).path("ID").asText().equals(swarmId);
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns true for a node of this swarm, and false for a daemon that is locked or in no swarm.
   *
   * @throws DaemonUnreachableException if the daemon does not answer, or may be in another swarm
   */
  boolean includes(HttpConnection connection) throws DaemonUnreachableException {
    JsonNode node;
    try {
      node = get(connection, "info", INFO_TIMEOUT).path("Swarm");
    } catch (IOException e) {
      throw new DaemonUnreachableException(connection.endpoint(), Reason.of(e), e);
    }
    String nodeId = node.path("NodeID").asText();
    String actual = node.path("Cluster").path("ID").asText();
    if (actual.isEmpty() ? nodeIds.contains(nodeId) : actual.equals(swarmId)) {
      return true;
    }
    if (actual.isEmpty() && nodeId.isEmpty()) {
      return false;
    }
    throw new DaemonUnreachableException(
        "Cannot use %s: the host %s in another swarm than the context's. To update the context, repeat 'swarm setup' with its hosts. To use the host anyway, pass --host without --context."
            .formatted(
                connection.endpoint(),
                actual.isEmpty() ? "has an unknown node ID, and may be" : "is"));
  }

  private static JsonNode get(HttpConnection connection, String path, Duration timeout)
      throws IOException {
    HttpReply reply =
        connection.exchange("GET", RequestTarget.of(path).toString(), Map.of(), null, timeout);
    ApiClient.check(reply);
    JsonNode answer = Json.read(reply.body());
    if (!connection.isReusableAfter(reply)) {
      throw new IOException("it closed the connection");
    }
    return answer;
  }
}
