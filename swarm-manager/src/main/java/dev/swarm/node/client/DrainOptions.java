package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.DrainNodeRequest;
import java.time.Duration;

/** The options of {@link Drains#start}, like the flags of {@code swarm node drain}. Immutable. */
@PublicApi
public final class DrainOptions {
  private final DrainNodeRequest request;

  private DrainOptions(DrainNodeRequest.Builder request) {
    this.request = request.build();
  }

  /** Returns options with a deadline of 5 minutes that accept no pending task or lost volume. */
  public static DrainOptions defaults() {
    return new DrainOptions(DrainNodeRequest.newBuilder());
  }

  /** Sets the time after which the remaining tasks are stopped; at most 7 days. */
  public DrainOptions deadline(Duration deadline) {
    Arguments.notNull("deadline", deadline);
    return new DrainOptions(request.toBuilder().setDeadline(Durations.toWire(deadline)));
  }

  /** Accepts that tasks which fit on no other node are stopped and stay pending. */
  public DrainOptions allowPending() {
    return new DrainOptions(request.toBuilder().setAllowPending(true));
  }

  /**
   * Accepts that tasks move to other nodes without the data in their local volumes and host paths.
   */
  public DrainOptions leaveVolumes() {
    return new DrainOptions(request.toBuilder().setLeaveVolumes(true));
  }

  /**
   * Moves the tasks that have local volumes together with their data, and makes the default
   * deadline 24 hours. A task whose volumes have not moved by the deadline is stopped, and waits
   * for the node. A drain does this by default if the volumes can move. Excludes {@link
   * #leaveVolumes}.
   */
  public DrainOptions moveVolumes() {
    return new DrainOptions(request.toBuilder().setMoveVolumes(true));
  }

  /**
   * Stops the tasks that have local volumes or can run only on this node. They start on the node
   * again when it is active. Excludes {@link #leaveVolumes}.
   */
  public DrainOptions stopPinned() {
    return new DrainOptions(request.toBuilder().setStopPinned(true));
  }

  DrainNodeRequest requestFor(String nodeId) {
    return request.toBuilder().setNodeId(nodeId).build();
  }
}
