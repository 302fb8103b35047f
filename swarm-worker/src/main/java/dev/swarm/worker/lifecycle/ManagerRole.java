package dev.swarm.worker.lifecycle;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.control.node.LogLineage;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.host.ManagedPlugins;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.identity.MembershipFiles;
import dev.swarm.worker.identity.NodeDirectory;
import docker.swarmkit.v1.NodeRole;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a manager on a node while its certificate has the manager role. An interface, so that the
 * worker module does not depend on the manager module.
 */
public interface ManagerRole extends AutoCloseable {
  @FunctionalInterface
  interface Factory {
    ManagerRole create(Context context);

    /** Returns why no manager could start at {@code listen} now, if that is known in advance. */
    default Optional<SwarmException> obstacle(InetSocketAddress listen) {
      return ListenProbe.obstacle(listen);
    }
  }

  /**
   * The files, certificate and executors that a node shares with its manager. The callbacks do not
   * block.
   *
   * @param blocking runs work that may block
   * @param reconnectAgent must be called after the manager has started or stopped
   * @param followsLeader must be called when the manager finds a leader, or becomes one
   * @param renewCertificate requests a new certificate, which shows the node's current role
   * @param seekManagers gives further managers to an agent that has no session
   */
  record Context(
      NodeDirectory directory,
      IdentityHolder identity,
      Supplier<NodeDirectory.State> state,
      MembershipFiles files,
      EventLoop loop,
      Executor blocking,
      Runnable reconnectAgent,
      Runnable followsLeader,
      Runnable renewCertificate,
      Consumer<List<LocalNodeStatus.Peer>> seekManagers,
      ManagedPlugins plugins) {
    public boolean hasManagerCertificate() {
      return identity.current().role() == NodeRole.MANAGER;
    }
  }

  /** Starts the manager of a node that already has a manager certificate. Blocks. */
  void start(Startup startup) throws IOException;

  /** Starts or stops the manager to match the current certificate. Does not block. */
  void reconcile();

  /**
   * Whether this manager was removed from the Raft group, and the node still awaits a certificate
   * with its new role.
   */
  boolean awaitsRole();

  /** The lineage of the running manager's Raft log. */
  default Optional<LogLineage> lineage() {
    return Optional.empty();
  }

  /** Whether the manager runs and has seen a leader at least once. */
  boolean isReady();

  /** Why the manager is not running although it should be, or an empty string. */
  String problem();

  /**
   * An in-process connection from the agent to the local manager; empty unless it is the leader.
   */
  Optional<AgentLink> linkIfLeader();

  /**
   * Opens an in-process channel to the local manager, which saves a TLS connection to this node's
   * own port. Empty unless that manager knows another leader and is not being demoted. The caller
   * must shut the channel down.
   */
  Optional<ManagedChannel> openChannelIfFollower();

  /**
   * Completes when the local manager and this node are both ready; immediately if no manager runs.
   */
  CompletionStage<?> settled();

  /** Completes when no replacement of this node's tasks is starting; immediately on a worker. */
  default CompletionStage<?> replacementsStarted() {
    return CompletableFuture.completedFuture(null);
  }

  /** Waits until the Raft group has recorded the manager's address. Requires the manager role. */
  void awaitRaftMembership(Duration timeout) throws IOException;

  /** The error message for a manager that leaves without force. */
  String leaveWarning();

  /** Tries to leave the Raft group, so that the node no longer counts for the quorum. */
  void leaveRaftGroup();

  @Override
  void close();
}
