package dev.swarm.worker.lifecycle;

import dev.swarm.host.tls.BorrowedThread;
import dev.swarm.worker.api.NodeStateException;
import dev.swarm.worker.api.UnavailableException;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Holds a node's lifecycle state, rejects invalid transitions, and runs one init, join or leave at
 * a time.
 */
final class NodeStateMachine {
  static final String CLOSED = "this node is closed (shut down) and accepts no more operations";

  private final ReentrantLock operation = new ReentrantLock();
  private volatile NodeState state = new NodeState.Opened();

  NodeState current() {
    return state;
  }

  boolean isClosed() {
    return state instanceof NodeState.Closed;
  }

  Optional<Membership> membership() {
    return state instanceof NodeState.Member(Membership membership)
        ? Optional.of(membership)
        : Optional.empty();
  }

  /** Enters {@code next}. Throws {@link NodeStateException} if the node was closed meanwhile. */
  synchronized void changeTo(NodeState next) {
    if (isClosed()) {
      throw new NodeStateException(CLOSED);
    }
    if (!state.phase().canChangeTo(next.phase())) {
      throw new IllegalStateException(
          "invalid node state transition from " + state.phase() + " to " + next.phase());
    }
    state = next;
  }

  /** Marks the node closed, even during a join or leave, and returns its previous state. */
  synchronized NodeState close() {
    NodeState before = state;
    state = new NodeState.Closed();
    return before;
  }

  /** The lock held during an init, join or leave, for callers that want to wait for it. */
  Lock operationLock() {
    return operation;
  }

  /**
   * Runs an operation, such as a join or leave, that may change the node's state.
   *
   * @throws UnavailableException if another operation is running
   * @throws NodeStateException if the node is closed, or has not read its data directory yet
   */
  <T> T call(Supplier<T> action) {
    if (!operation.tryLock()) {
      throw new UnavailableException(
          "This node is currently joining or leaving a swarm; try again when the join or leave has"
              + " finished");
    }
    try (var _ = new BorrowedThread()) {
      if (isClosed()) {
        throw new NodeStateException(CLOSED);
      }
      if (state instanceof NodeState.Opened) {
        throw new NodeStateException(
            "this node has not loaded its saved state yet: call resume() first");
      }
      return action.get();
    } finally {
      operation.unlock();
    }
  }

  void run(Runnable action) {
    var _ =
        call(() -> {
          action.run();
          return true;
        });
  }
}
