package dev.swarm.manager.members;

import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.Reason;
import dev.swarm.core.port.ReplicatedLog;
import dev.swarm.core.port.ReplicatedLog.Peer;
import dev.swarm.core.retry.Backoff;
import dev.swarm.host.grpc.GrpcStatusText;
import dev.swarm.manager.raft.storage.DataKeys;
import dev.swarm.v1.EnterManagerRequest;
import dev.swarm.v1.ManagersGrpc;
import dev.swarm.v1.PrepareManagerRequest;
import dev.swarm.v1.PrepareManagerResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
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
 * Joins this manager to an existing Raft group, by asking the other managers until it is a voter at
 * its current address. Methods block and can be interrupted safely.
 */
public final class ManagerJoin {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerJoin.class);
  private static final String DOCKER_ENGINE_MANAGERS_ERROR =
      "the managers of this swarm are Docker Engines, and a node that runs the 'swarm' daemon"
          + " cannot join their Raft group: remove this node with 'docker node rm --force' on a"
          + " manager and 'swarm leave --force' here, then join this node again as a worker";
  private static final int PREPARE_SECONDS_MAX = 5;
  private static final int ENTER_SECONDS_MAX = 60;
  private static final Duration PREPARED_WITHIN = Duration.ofSeconds(20);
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
    PrepareManagerResponse response =
        ask(
            PREPARED_WITHIN,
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
   * Blocks until {@code log} lists this manager as a voter at its current address.
   *
   * @param alone records that address locally if this manager is the only voter
   */
  public void enter(ReplicatedLog log, Function<Peer, CompletionStage<Void>> alone)
      throws IOException {
    Duration pause = BACKOFF.first();
    while (!log.peers().contains(self)) {
      try {
        if (isOnlyVoter(log)) {
          await(alone.apply(self));
          continue;
        }
        ask(
            Duration.ZERO,
            stub ->
                stub.withDeadlineAfter(ENTER_SECONDS_MAX, TimeUnit.SECONDS)
                    .enter(
                        EnterManagerRequest.newBuilder()
                            .setAddr(self.address())
                            .setFeatureLevel(FeatureLevel.known())
                            .build()));
      } catch (IOException e) {
        LOG.warn("this manager has not joined the Raft group yet, retrying: {}", e.getMessage());
      }
      if (!log.peers().contains(self)) {
        sleep(pause);
      }
      pause = BACKOFF.after(pause);
    }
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
      for (String address : managers.get()) {
        if (address.equals(self.address())) {
          continue;
        }
        ManagedChannel channel = dial.apply(new Peer("", address));
        try {
          return managerCall.ask(ManagersGrpc.newBlockingStub(channel));
        } catch (StatusRuntimeException e) {
          if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
            throw new IOException(DOCKER_ENGINE_MANAGERS_ERROR, e);
          }
          failures.add(address + ": " + GrpcStatusText.of(e.getStatus()));
        } finally {
          channel.shutdownNow();
        }
      }
      if (clock.nanoTime() - startNanos >= timeout.toNanos()) {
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
      throw new IOException("interrupted while contacting the other managers", e);
    }
  }
}
