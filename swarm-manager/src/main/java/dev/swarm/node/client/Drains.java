package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.DrainStatus;
import dev.swarm.v1.DrainsGrpc;
import dev.swarm.v1.GetDrainStatusRequest;
import dev.swarm.v1.VolumeMove;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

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
    DrainNodeRequest request = options.requestFor(idOf(nameOrId));
    return connection.callService(DrainsGrpc::newBlockingStub, stub -> stub.drainNode(request));
  }

  /** Returns which replicas have left the node, and what the others wait for. */
  public DrainStatus status(String nameOrId) {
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
   * @throws SwarmException if volumes could not be moved, once all other moves have ended
   */
  public DrainStatus await(String nameOrId, Duration timeout) {
    String id = idOf(nameOrId);
    AtomicReference<DrainStatus> last = new AtomicReference<>(DrainStatus.getDefaultInstance());
    ConditionPoller.until(
        connection,
        timeout,
        "node " + nameOrId + " to drain",
        poll -> obstacle(last.updateAndGet(_ -> status(poll, id))));
    return last.get();
  }

  private static Optional<String> obstacle(DrainStatus status) {
    if (!status.getDraining()) {
      return Optional.of("the node's availability is not drain");
    }
    if (status.getVolumeErrorsCount() > 0
        && status.getVolumeMovesList().stream().allMatch(VolumeMove::getEnded)) {
      throw new SwarmException(
          "cannot move the volumes of node %s: %s"
              .formatted(status.getHostname(), String.join("; ", status.getVolumeErrorsList())));
    }
    return status.getComplete()
        ? Optional.empty()
        : Optional.of(
            status.getTasksList().stream()
                .filter(task -> !task.getDone())
                .map(task -> task.getName() + " is " + task.getMessage())
                .collect(Collectors.joining("; ")));
  }

  private String idOf(String nameOrId) {
    return new Nodes(connection).get(nameOrId).getId();
  }
}
