package dev.swarm.node;

import dev.swarm.manager.Manager;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.lifecycle.Membership;
import dev.swarm.worker.lifecycle.NodeLifecycle;
import io.grpc.Channel;
import io.grpc.Status;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds the manager that runs on this node now. A restart or a change of role replaces it. */
final class LocalManagerAccess {
  private final NodeLifecycle lifecycle;
  private final Supplier<LocalNodeStatus> status;

  LocalManagerAccess(NodeLifecycle lifecycle, Supplier<LocalNodeStatus> status) {
    this.lifecycle = lifecycle;
    this.status = status;
  }

  Optional<LocalManagerRunner> runner() {
    return lifecycle.membership().map(LocalManagerRunner::of);
  }

  Optional<Manager> running() {
    return runner().flatMap(LocalManagerRunner::running);
  }

  Manager require() {
    return running().orElseThrow(lifecycle::notManager);
  }

  void awaitFirstLeader() {
    runner().ifPresent(LocalManagerRunner::awaitFirstLeader);
  }

  LocalRole role() {
    LocalNodeStatus now = status.get();
    if (now.controlAvailable()) {
      return running().filter(Manager::leads).isPresent() ? LocalRole.LEADER : LocalRole.MANAGER;
    }
    return !now.manager() && now.state() == LocalNodeStatus.State.ACTIVE
        ? LocalRole.WORKER
        : LocalRole.NONE;
  }

  Channel channel() {
    return runner().flatMap(LocalManagerRunner::channel).orElseThrow(lifecycle::notManager);
  }

  /**
   * Returns a channel to the leader. Throws UNAVAILABLE while this node's manager restarts, so that
   * the client retries.
   */
  Channel clientChannel() {
    Membership member =
        lifecycle.membership().filter(Membership::isManager).orElseThrow(lifecycle::notManager);
    return LocalManagerRunner.of(member)
        .channel()
        .orElseThrow(() ->
            Status.UNAVAILABLE.withDescription(status.get().whyNoManager()).asRuntimeException());
  }

  Optional<Channel> nodeChannel() {
    return runner()
        .flatMap(LocalManagerRunner::channel)
        .or(() -> lifecycle.membership().flatMap(Membership::agentChannel));
  }
}
