package dev.swarm.manager.raft.members;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.control.cluster.FeatureLevels;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.v1.EnterManagerRequest;
import dev.swarm.v1.EnterManagerResponse;
import dev.swarm.v1.ManagersGrpc;
import dev.swarm.v1.PrepareManagerRequest;
import dev.swarm.v1.PrepareManagerResponse;
import docker.swarmkit.v1.HealthCheckRequest;
import docker.swarmkit.v1.HealthGrpc;
import docker.swarmkit.v1.NodeRole;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC service through which a new manager fetches the Raft log's encryption keys and becomes a
 * voter.
 */
public final class ManagersService extends ManagersGrpc.ManagersImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(ManagersService.class);
  private static final int DIAL_SECONDS_MAX = 5;

  private final Requests requests;
  private final ReplicatedLog log;
  private final RaftVoterRemovalVerifier removalCheck;
  private final Supplier<ByteString> keys;
  private final Function<Peer, ManagedChannel> dial;
  private final Executor blocking;
  private final Function<Peer, CompletionStage<Void>> enter;

  public ManagersService(
      Requests requests,
      ReplicatedLog log,
      Supplier<ByteString> keys,
      Function<Peer, ManagedChannel> dial,
      Executor blocking,
      Function<Peer, CompletionStage<Void>> enter) {
    this.requests = requests;
    this.log = log;
    removalCheck = new RaftVoterRemovalVerifier(log);
    this.keys = keys;
    this.dial = dial;
    this.blocking = blocking;
    this.enter = enter;
  }

  @Override
  public void prepare(
      PrepareManagerRequest request, StreamObserver<PrepareManagerResponse> observer) {
    NodeId id = Caller.currentNode();
    Optional<Rejection> refused = refusal(id, request.getFeatureLevel());
    if (refused.isPresent()) {
      observer.onError(Replies.status(refused.get()).asRuntimeException());
      return;
    }
    removalCheck
        .confirm(id)
        .whenComplete((outside, failure) -> {
          if (failure != null) {
            observer.onError(
                Status.UNAVAILABLE
                    .withDescription(
                        "this manager cannot currently determine whether node "
                            + id
                            + " is a Raft voter: "
                            + reason(failure))
                    .asRuntimeException());
            return;
          }
          observer.onNext(
              PrepareManagerResponse.newBuilder()
                  .setDataKeys(keys.get())
                  .setOutside(outside)
                  .build());
          observer.onCompleted();
        });
  }

  @Override
  public void enter(EnterManagerRequest request, StreamObserver<EnterManagerResponse> observer) {
    NodeId id = Caller.currentNode();
    Optional<Rejection> refused =
        refusal(id, request.getFeatureLevel()).or(() -> malformed(request.getAddr()));
    if (refused.isPresent()) {
      observer.onError(Replies.status(refused.get()).asRuntimeException());
      return;
    }
    Peer peer = new Peer(id.value(), request.getAddr());
    blocking.execute(() -> enter(peer, observer));
  }

  private void enter(Peer peer, StreamObserver<EnterManagerResponse> observer) {
    if (!log.peers().contains(peer)) {
      Optional<String> probeError = probe(peer);
      if (probeError.isPresent()) {
        observer.onError(
            Status.FAILED_PRECONDITION
                .withDescription(
                    "could not connect to prospective new cluster member using its advertised"
                        + " address "
                        + peer.address()
                        + ": "
                        + probeError.get())
                .asRuntimeException());
        return;
      }
      LOG.info("adding manager {} at {} to the Raft group", peer.id(), peer.address());
    }
    enter
        .apply(peer)
        .whenComplete((done, failure) -> {
          if (failure instanceof RejectedException) {
            observer.onError(Replies.status(failure).asRuntimeException());
            return;
          }
          if (failure != null) {
            LOG.warn(
                "cannot add manager {} to the Raft group yet: {}", peer.id(), Reason.of(failure));
            observer.onError(
                Status.UNAVAILABLE
                    .withDescription(
                        "the joining manager cannot be added to the Raft group yet: "
                            + reason(failure))
                    .asRuntimeException());
            return;
          }
          observer.onNext(EnterManagerResponse.getDefaultInstance());
          observer.onCompleted();
        });
  }

  /** Returns the error if the peer is unreachable. */
  private Optional<String> probe(Peer peer) {
    ManagedChannel channel = dial.apply(peer);
    try {
      var _ =
          HealthGrpc.newBlockingStub(channel)
              .withDeadlineAfter(DIAL_SECONDS_MAX, TimeUnit.SECONDS)
              .check(HealthCheckRequest.getDefaultInstance());
      return Optional.empty();
    } catch (StatusRuntimeException e) {
      // A rejection also proves reachability: the peer may not know this manager yet.
      return switch (e.getStatus().getCode()) {
        case UNAVAILABLE, DEADLINE_EXCEEDED -> Optional.of(reason(e));
        default -> Optional.empty();
      };
    } finally {
      channel.shutdownNow();
    }
  }

  private static String reason(Throwable failure) {
    Throwable at = failure;
    while (at.getCause() != null
        && (at instanceof CompletionException || at instanceof StatusRuntimeException)) {
      at = at.getCause();
    }
    return at.getMessage() == null ? at.toString() : at.getMessage();
  }

  private Optional<Rejection> refusal(NodeId id, int featureLevel) {
    Snapshot now = requests.snapshot();
    Node node = now.nodes().get(id);
    boolean wanted = node != null && node.spec().getDesiredRole() == NodeRole.MANAGER;
    if (node != null
        && !wanted
        && log.peers().stream().anyMatch(peer -> peer.id().equals(id.value()))) {
      // A denial would stop the manager, whose removal can need its vote.
      return Optional.of(
          new Rejection(Rejection.Kind.UNAVAILABLE, "node " + id + " is being demoted"));
    }
    return wanted
        ? FeatureLevels.refusalOfManager(now, featureLevel)
        : Optional.of(
            new Rejection(
                Rejection.Kind.PERMISSION_DENIED,
                "node " + id + " does not have the manager role in this swarm"));
  }

  private static Optional<Rejection> malformed(String address) {
    try {
      var _ = HostPort.exact(address);
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of(
          Rejection.invalid(
              "invalid manager address, expected host:port: the address " + e.getMessage()));
    }
  }
}
