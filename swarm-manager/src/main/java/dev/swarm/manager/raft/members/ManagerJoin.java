package dev.swarm.manager.raft.members;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Backoff;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.host.grpc.GrpcStatusText;
import dev.swarm.manager.raft.RatisLog;
import dev.swarm.manager.raft.storage.DataKeys;
import dev.swarm.v1.EnterManagerRequest;
import dev.swarm.v1.ManagersGrpc;
import dev.swarm.v1.PrepareManagerRequest;
import dev.swarm.v1.PrepareManagerResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins this manager to an existing Raft group, by asking the other managers whenever it may not be
 * a voter at its current address. Methods block and can be interrupted safely.
 */
public final class ManagerJoin {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerJoin.class);
  private static final String DOCKER_ENGINE_MANAGERS_ERROR =
      "the managers of this swarm are Docker Engines, and a node that runs the 'swarm' daemon"
          + " cannot join their Raft group: remove this node with 'docker node rm --force' on a"
          + " manager and 'swarm leave --force' here, then join this node again as a worker";
  private static final String INTERRUPTED = "interrupted while contacting the other managers";
  private static final int PREPARE_SECONDS_MAX = 5;
  private static final int ENTER_SECONDS_MAX = 60;
  private static final Duration PREPARED_WITHIN = Duration.ofSeconds(20);
  private static final Duration CHECK_EVERY = Duration.ofSeconds(1);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(4));

  private final Peer self;
  private final Supplier<List<String>> managers;
  private final Function<Peer, ManagedChannel> dial;
  private final Clock clock;

  /**
   * @param managers supplies the managers' addresses; called again on each retry
   */
  public ManagerJoin(
      Peer self,
      Supplier<List<String>> managers,
      Function<Peer, ManagedChannel> dial,
      Clock clock) {
    this.self = self;
    this.managers = managers;
    this.dial = dial;
    this.clock = clock;
  }

  /** The swarm does not accept this node's certificate as a manager's. */
  public static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    private RefusedException(String message) {
      super(message);
    }
  }

  private interface ManagerCall<T> {
    T ask(ManagersGrpc.ManagersBlockingStub manager);
  }

  /**
   * The leader's response to a manager that is about to start its Raft log.
   *
   * @param keys the log's encryption keys
   * @param outside true if this manager is not a voter, so its old log may be deleted
   */
  public record Prepared(DataKeys keys, boolean outside) {}

  /**
   * Asks the leader for the Raft log's encryption keys and whether this manager is a voter. Retries
   * for about 20 s.
   */
  public Prepared prepare() throws IOException {
    return prepare(PREPARED_WITHIN);
  }

  private Prepared prepare(Duration timeout) throws IOException {
    PrepareManagerResponse response =
        ask(
            timeout,
            stub ->
                stub.withDeadlineAfter(PREPARE_SECONDS_MAX, TimeUnit.SECONDS)
                    .prepare(
                        PrepareManagerRequest.newBuilder()
                            .setFeatureLevel(FeatureLevel.known())
                            .build()));
    return new Prepared(
        DataKeys.decode(response.getDataKeys().toByteArray()), response.getOutside());
  }

  /**
   * Fetches the encryption keys for a new, empty Raft log. Fails if this manager is already a
   * voter, because a voter with an empty log could lose committed entries.
   */
  public DataKeys begin() throws IOException {
    Prepared prepared = prepare();
    if (!prepared.outside) {
      throw new IOException(
          "this manager is a Raft voter, but its Raft log is missing from disk: restore the log, or"
              + " demote this node, wait until the node is a worker, and promote the node again");
    }
    return prepared.keys;
  }

  /**
   * Returns whether the leader confirms that this manager is no voter. Without a leader, the
   * manager must keep its log and run, because the election may need its vote.
   */
  public boolean wasRemoved() throws IOException {
    try {
      return prepare(Duration.ZERO).outside();
    } catch (RefusedException e) {
      return prepare().outside(); // the node's new certificate is on its way
    } catch (IOException e) {
      LOG.debug("cannot ask whether this manager was removed from the Raft group", e);
      return false;
    }
  }

  /**
   * Keeps this manager a voter at its current address, and returns when the swarm has removed it.
   * The local voter list counts only while a leader calls: the list may be outdated or uncommitted.
   *
   * @param asLeader records the address if this manager leads
   * @param entered runs whenever {@code log} lists that address
   * @throws IOException if interrupted
   */
  public void keepMembership(
      RatisLog log, Function<Peer, CompletionStage<Void>> asLeader, Runnable entered)
      throws IOException {
    Duration pause = BACKOFF.first();
    while (true) {
      boolean listed = log.peers().contains(self);
      if (listed) {
        entered.run();
      }
      if ((listed || isBeingRemoved(log)) && !log.hasLostLeader()) {
        pause = BACKOFF.first();
        sleep(CHECK_EVERY);
        continue;
      }
      try {
        if (!enter(log, asLeader)) {
          return;
        }
      } catch (RefusedException e) {
        // A leader that still calls may be adding this manager, and would then need it for the
        // removal.
        if (log.hasLostLeader()) {
          LOG.info("the swarm does not accept this node as a manager: {}", e.getMessage());
          return;
        }
      } catch (IOException e) {
        if (!listed) {
          LOG.warn("this manager has not joined the Raft group yet, retrying: {}", e.getMessage());
        }
      }
      if (listed || !log.peers().contains(self)) {
        sleep(pause);
      }
      pause = BACKOFF.after(pause);
    }
  }

  /** Returns false if this manager was removed: a forced new cluster may have forked its log. */
  private boolean enter(RatisLog log, Function<Peer, CompletionStage<Void>> asLeader)
      throws IOException {
    if (isOnlyVoter(log) || log.leadership().self()) {
      await(asLeader.apply(self));
      return true;
    }
    if (!log.isJoining() && prepare(Duration.ZERO).outside()) {
      return false;
    }
    EnterManagerRequest request =
        EnterManagerRequest.newBuilder()
            .setAddr(self.address())
            .setFeatureLevel(FeatureLevel.known())
            .build();
    var _ =
        ask(
            Duration.ZERO,
            stub -> stub.withDeadlineAfter(ENTER_SECONDS_MAX, TimeUnit.SECONDS).enter(request));
    return true;
  }

  private boolean isBeingRemoved(RatisLog log) {
    return !log.isJoining() && log.peers().stream().noneMatch(peer -> peer.id().equals(self.id()));
  }

  private boolean isOnlyVoter(ReplicatedLog log) {
    List<Peer> voters = log.peers();
    return voters.size() == 1 && voters.getFirst().id().equals(self.id());
  }

  private static void await(CompletionStage<Void> stage) throws IOException {
    try {
      stage.toCompletableFuture().get(ENTER_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException(Reason.of(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while changing this manager's address", e);
    }
  }

  private <T> T ask(Duration timeout, ManagerCall<T> managerCall) throws IOException {
    long startNanos = clock.nanoTime();
    while (true) {
      List<String> failures = new ArrayList<>();
      boolean refused = false;
      for (String address : managers.get()) {
        if (address.equals(self.address())) {
          continue;
        }
        if (Thread.currentThread().isInterrupted()) {
          throw new InterruptedIOException(INTERRUPTED); // the channels may already be closed
        }
        ManagedChannel channel = dial.apply(new Peer("", address));
        try {
          return managerCall.ask(ManagersGrpc.newBlockingStub(channel));
        } catch (StatusRuntimeException e) {
          if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
            throw new IOException(DOCKER_ENGINE_MANAGERS_ERROR, e);
          }
          refused |= e.getStatus().getCode() == Status.Code.PERMISSION_DENIED;
          failures.add(address + ": " + GrpcStatusText.of(e.getStatus()));
        } finally {
          channel.shutdownNow();
        }
      }
      if (clock.nanoTime() - startNanos >= timeout.toNanos()) {
        if (refused) {
          throw new RefusedException(String.join("; ", failures));
        }
        throw new IOException(
            failures.isEmpty()
                ? "this node does not know the address of any other manager"
                : String.join("; ", failures));
      }
      sleep(BACKOFF.first().multipliedBy(5));
    }
  }

  private static void sleep(Duration pause) throws IOException {
    try {
      Thread.sleep(pause);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(INTERRUPTED, e);
    }
  }
}
