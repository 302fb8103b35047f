package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.progress.DrainProgress;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.DrainStatus;
import dev.swarm.v1.DrainsGrpc;
import dev.swarm.v1.GetDrainStatusRequest;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmException;
import java.time.Duration;

/**
 * Drains nodes gracefully, like {@code swarm node drain}. {@link Nodes#setAvailability} ends a
 * drain. Each method throws {@link NotFoundException} if the node does not exist.
 *
 * {@snippet :
 * swarm.drains().start("host-2", DrainOptions.defaults().stopPinned());
 * swarm.drains().await("host-2", ofMinutes(6));
 * }
 */
@PublicApi
public final class Drains {
  private final RetryingManagerConnection connection;

  Drains(RetryingManagerConnection connection) {
    this.connection = connection;
  }

  /**
   * Starts to move a node's tasks under each service's update policy. If the node is already
   * draining, replaces the options and the deadline.
   *
   * @throws InvalidRequestException if a task fits on no other node or would leave a local volume
   *     behind, and the options do not accept that
   */
  public DrainStatus start(String nameOrId, DrainOptions options) {
    Arguments.notNull("nameOrId", nameOrId, "options", options);
    DrainNodeRequest request = options.requestFor(idOf(nameOrId));
    return connection.callService(DrainsGrpc::newBlockingStub, stub -> stub.drainNode(request));
  }

  /** Returns which replicas have left the node, and what the others wait for. */
  public DrainStatus status(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    return status(connection, idOf(nameOrId));
  }

  private static DrainStatus status(RetryingManagerConnection connection, String id) {
    GetDrainStatusRequest request = GetDrainStatusRequest.newBuilder().setNodeId(id).build();
    return connection.callService(
        DrainsGrpc::newBlockingStub, stub -> stub.getDrainStatus(request));
  }

  /**
   * Waits until a node's drain is complete. The result marks the tasks that the drain's deadline
   * stopped as {@code forced}.
   *
   * @throws WaitTimeoutException if the timeout expires; the message says what the drain waits for
   * @throws SwarmException if the node is not, or no longer, draining, or if volumes could not be
   *     moved, once all other moves have ended
   */
  public DrainStatus await(String nameOrId, Duration timeout) {
    Arguments.notNull("nameOrId", nameOrId, "timeout", timeout);
    String id = idOf(nameOrId);
    return ConditionPoller.await(
        connection,
        timeout,
        "node " + nameOrId + " to drain",
        poll -> status(poll, id),
        DrainProgress::of,
        SwarmException::new);
  }

  private String idOf(String nameOrId) {
    return new Nodes(connection).get(nameOrId).getId();
  }
}
