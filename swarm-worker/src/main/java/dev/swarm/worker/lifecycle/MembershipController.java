package dev.swarm.worker.lifecycle;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.host.wording.JavaWording;
import dev.swarm.worker.agent.task.AdoptedTasks;
import dev.swarm.worker.agent.task.StoredTasks;
import dev.swarm.worker.api.NodeStateException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.identity.KeyPassphrase;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.os.FileDisk;
import dev.swarm.worker.runtime.host.NodeCleanup;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops a node's agent and manager ({@link Membership}), and keeps the node's files
 * consistent with its state. The caller must hold the {@link NodeStateMachine}'s operation lock.
 */
final class MembershipController {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipController.class);
  private static final String CANNOT_RESUME = "this node cannot resume its swarm membership: ";

  private final NodeStateMachine machine;
  private final Membership.Host host;
  private final NodeDirectory directory;
  private final ManagerRole.Factory managers;

  MembershipController(
      NodeStateMachine machine, Membership.Host host, ManagerRole.Factory managers) {
    this.machine = machine;
    this.host = host;
    this.directory = host.directory();
    this.managers = managers;
  }

  /**
   * Starts the node with the certificate and addresses in its data directory. If the certificate is
   * unreadable or the start fails, the node enters an error state. An expired certificate does not
   * prevent the start, because the clock may be wrong.
   *
   * @param addresses returns the addresses to start with, given the stored ones
   * @return false if either is missing, or if the swarm's creation was interrupted; the node's
   *     state is then unchanged
   */
  boolean resumeStored(
      Optional<KeyPassphrase> unlock,
      BiFunction<NodeIdentity, NodeDirectory.State, NodeDirectory.State> addresses)
      throws IOException {
    Optional<NodeIdentity> identity;
    try {
      identity = directory.identity().load();
    } catch (CredentialException e) {
      fail("this node's certificate cannot be used: " + e.getMessage());
      return true;
    }
    Optional<NodeDirectory.State> state = directory.state();
    if (identity.isEmpty() || state.isEmpty()) {
      return false;
    }
    if (directory.isCreating(identity.get().nodeId())) {
      LOG.warn(
          "this node stopped during an init or a restore, so it is in no swarm; the unfinished"
              + " swarm's files are in {}",
          directory.quarantine(identity.get().clusterId()));
      return false;
    }
    directory.forgetJoin();
    try {
      var _ =
          start(
              identity.get(),
              addresses.apply(identity.get(), state.get()),
              startup(Startup.Kind.RESUME, unlock));
    } catch (IOException | RuntimeException e) {
      fail(CANNOT_RESUME + Reason.of(e));
    }
    return true;
  }

  boolean hasOverlayNetworks() {
    return host.runtime().networks().isPresent();
  }

  ManagerRole.Factory managers() {
    return managers;
  }

  private Startup startup(Startup.Kind kind, Optional<KeyPassphrase> unlock) {
    return new Startup(kind, unlock, managers);
  }

  /**
   * Saves the node's certificate and addresses, and starts its agent and any manager. On failure,
   * deletes the files unless the node was closed.
   */
  Membership create(NodeIdentity identity, NodeDirectory.State state, Startup startup) {
    try {
      directory.create();
      directory.deleteManager(); // a crash during a leave can leave the former swarm's Raft log
      if (startup.kind() == Startup.Kind.CREATE) {
        directory.beginCreation(identity.nodeId());
      }
      directory.store(state);
      directory.storeIdentity(identity, startup.unlock());
      return start(identity, state, startup);
    } catch (IOException | RuntimeException e) {
      // A node that was closed meanwhile leaves the files to its next start.
      if (!machine.isClosed()) {
        deleteFiles();
      }
      throw e instanceof SwarmException typed ? typed : new SwarmException(Reason.of(e), e);
    }
  }

  Membership start(NodeIdentity identity, NodeDirectory.State state, Startup startup)
      throws IOException {
    Membership membership = Membership.start(host, identity, state, startup, machine::isClosed);
    try {
      directory.finishCreation();
      machine.changeTo(new NodeState.Member(membership));
      return membership;
    } catch (IOException | RuntimeException e) {
      membership.close();
      throw e;
    }
  }

  /**
   * Restarts the node's stopped agent and any manager, with the addresses in {@code state}.
   *
   * @return empty if that failed; the node is then in the failed state
   */
  Optional<Membership> restart(
      NodeIdentity identity, NodeDirectory.State state, Optional<KeyPassphrase> unlock) {
    try {
      directory.store(state);
    } catch (IOException e) {
      // The other managers can need this one, and a full disk must not stop it permanently.
      Optional<Membership> resumed = resume(identity, state, unlock);
      resumed.ifPresent(Membership::storeState);
      return resumed;
    }
    return resume(identity, state, unlock);
  }

  /** Like {@link #restart}, for addresses that are already saved. */
  Optional<Membership> resume(
      NodeIdentity identity, NodeDirectory.State state, Optional<KeyPassphrase> unlock) {
    try {
      return Optional.of(start(identity, state, startup(Startup.Kind.RESUME, unlock)));
    } catch (IOException | RuntimeException e) {
      fail(CANNOT_RESUME + Reason.of(e));
      return Optional.empty();
    }
  }

  void adoptWorker(NodeIdentity identity, NodeDirectory.State state) {
    try {
      directory.create();
      AdoptedTasks.expect(new FileDisk(directory.worker()));
    } catch (IOException e) {
      throw new SwarmException("cannot write to the data directory: " + Reason.of(e), e);
    }
    var _ = create(identity, state, startup(Startup.Kind.JOIN, Optional.empty()));
  }

  /** See {@link NodeLifecycle#abandon}. */
  void abandon(String nodeId, boolean removeTasks, Runnable commit, Executor blocking)
      throws IOException {
    Optional<Membership> member = machine.membership();
    // The manager stops first, or it would reschedule this node's tasks to the workers.
    member.ifPresent(now -> now.manager().close());
    try {
      commit.run();
    } catch (RuntimeException e) {
      if (member.isPresent()) {
        member.get().close();
        var _ = restart(member.get().identity(), member.get().state(), member.get().unlockKey());
      }
      throw e;
    }
    NodeCleanup cleanup = host.runtime().cleanup(nodeId);
    try {
      if (removeTasks) {
        member.ifPresent(now -> now.leave(true));
        cleanup.removeContainers(directory, blocking);
      }
    } finally {
      member.ifPresent(Membership::close);
      discard();
    }
    if (machine.current() instanceof NodeState.Failed(String error)) {
      throw new IOException(error);
    }
    cleanup.releaseHost();
  }

  /** See {@link NodeLifecycle#quarantine}. */
  Path quarantine(Membership member) {
    member.manager().close(); // a running manager would wait for a leader to demote it
    member.leave(true);
    if (machine.isClosed() || Thread.currentThread().isInterrupted()) {
      // Tasks may remain, so the next start needs their records.
      throw new NodeStateException(NodeStateMachine.CLOSED);
    }
    host.runtime().networks().ifPresent(networks -> networks.leave());
    try {
      Path kept = directory.quarantine(member.identity().clusterId());
      machine.changeTo(new NodeState.Inactive());
      return kept;
    } catch (IOException e) {
      fail(
          "cannot move the files of this node's former swarm to %s: %s; fix the cause, and restart the node"
              .formatted(directory.quarantined(), Reason.of(e)));
      throw failure();
    }
  }

  /** Removes the tasks of a node that has no agent. Only logs a failure, as the leave is forced. */
  void removeStoredTasks(Clock clock) {
    try {
      List<Task> tasks = StoredTasks.on(new FileDisk(directory.worker()));
      if (tasks.isEmpty()) {
        return;
      }
      try (Engine engine =
          host.runtime().openEngines(tasks.getFirst().getNodeId(), directory, clock).all()) {
        CompletableFuture<?>[] removals =
            tasks.stream()
                .map(task ->
                    engine
                        .stop(task)
                        .handle((_, error) -> task.getId())
                        .thenCompose(engine::remove)
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        Waits.await(
            CompletableFuture.allOf(removals),
            Membership.TASKS_STOP_TIMEOUT,
            "the node's tasks did not stop");
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("leaving the swarm although this node's tasks may still run: {}", Reason.of(e));
    }
  }

  SwarmException failure() {
    return new SwarmException(machine.current().status().error());
  }

  /** Makes the node inactive, and removes its networks and its swarm state files. */
  void discard() {
    if (!(machine.current() instanceof NodeState.Inactive)) {
      machine.changeTo(new NodeState.Inactive());
    }
    host.runtime().networks().ifPresent(networks -> networks.leave());
    deleteFiles();
  }

  private void deleteFiles() {
    try {
      directory.delete();
    } catch (IOException e) {
      fail("cannot remove this node's swarm state files: " + Reason.of(e));
    }
  }

  private void fail(String error) {
    machine.changeTo(new NodeState.Failed(error));
    LOG.error(JavaWording.of(error));
  }
}
