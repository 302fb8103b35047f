package dev.swarm.manager.rpc.tls;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.model.IssuedCertificates;
import dev.swarm.core.model.Node;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.PeerCertificate;
import dev.swarm.core.pki.UserCertificate;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.rpc.stream.EndableCall;
import docker.swarmkit.v1.NodeRole;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Checks each gRPC caller's role against the cluster state of the manager that serves the call.
 * Open streams are checked again when the caller's node changes, so a removed or demoted node loses
 * access. A user is looked up here too, and the user's streams end with the user's access. The
 * manager's own in-process calls are not checked.
 */
public final class OpenCalls implements ServerInterceptor, CommitListener {
  private final Authority authority;
  private final Executor executor;
  private final Map<String, Set<RevocableStream<?, ?>>> streams = new ConcurrentHashMap<>();

  /**
   * Creates an interceptor that checks and closes streams on {@code executor}, off the Raft log's
   * thread.
   */
  public OpenCalls(Authority authority, Executor executor) {
    this.authority = authority;
    this.executor = executor;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    CallerCredentials presented = CallerCredentials.KEY.get();
    if (presented == null) {
      return next.startCall(call, headers);
    }
    String method = call.getMethodDescriptor().getFullMethodName();
    return switch (authority.decide(method, presented)) {
      case Authority.Verdict.Granted(Caller caller) ->
          start(call, presented, caller, headers, next);
      case Authority.Verdict.Denied denied -> RejectedCallCloser.close(call, denied);
      case Authority.Verdict.AskAnother other -> RejectedCallCloser.close(call, other);
    };
  }

  private <Q, R> ServerCall.Listener<Q> start(
      ServerCall<Q, R> call,
      CallerCredentials presented,
      Caller caller,
      Metadata headers,
      ServerCallHandler<Q, R> next) {
    Optional<UserClaim> claim =
        presented instanceof CallerCredentials.User user
            ? Optional.of(user.claim())
            : Optional.empty();
    Optional<AuthenticatedUser> stored = Optional.empty();
    if (claim.orElse(null) instanceof UserClaim.Stored(UserCertificate certificate)) {
      try {
        stored = Optional.of(authority.users().orElseThrow().lookUp(certificate));
      } catch (CredentialException e) {
        return RejectedCallCloser.close(
            call, Status.UNAUTHENTICATED.withDescription(e.getMessage()));
      }
    }
    Context context =
        stored
            .map(CallingUser::as)
            .orElseGet(() -> CallingUser.named(claim))
            .withValue(Caller.KEY, caller);
    // A client can start a unary call, and send its request at any later time.
    if (call.getMethodDescriptor().getType() == MethodType.UNARY && stored.isEmpty()) {
      return Contexts.interceptCall(context, call, headers, next);
    }
    RevocableStream<Q, R> stream = new RevocableStream<>(call, presented);
    ServerCall.Listener<Q> listener = begin(stream, context, headers, next);
    stored.ifPresent(user -> endWith(user, stream, context));
    return listener;
  }

  /** Ends a stream when its user loses access. The context is cancelled when the call closes. */
  private void endWith(AuthenticatedUser user, RevocableStream<?, ?> stream, Context context) {
    Cancellable watch =
        authority
            .users()
            .orElseThrow()
            .watch(
                user,
                why ->
                    stream.end(
                        (why.retry() ? Status.UNAVAILABLE : Status.UNAUTHENTICATED)
                            .withDescription(why.message())));
    context.addListener(_ -> watch.cancel(), Runnable::run);
  }

  /** Returns the number of open streams that {@code node} started or forwarded. */
  public int of(String node) {
    return streams.getOrDefault(node, Set.of()).size();
  }

  private <Q, R> ServerCall.Listener<Q> begin(
      RevocableStream<Q, R> revocableStream,
      Context context,
      Metadata headers,
      ServerCallHandler<Q, R> next) {
    ServerCall.Listener<Q> listener =
        revocableStream.listener(Contexts.interceptCall(context, revocableStream, headers, next));
    // Track the stream only now: if the service fails to start it, no close event follows.
    revocableStream.nodes().forEach(node -> track(node, revocableStream));
    // Check again, since commits after the first check did not see this stream.
    reauthorize(revocableStream);
    return listener;
  }

  private void track(String node, RevocableStream<?, ?> revocableStream) {
    streams.compute(
        node,
        (id, some) -> {
          Set<RevocableStream<?, ?>> all = some == null ? ConcurrentHashMap.newKeySet() : some;
          all.add(revocableStream);
          return all;
        });
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (streams.isEmpty()) {
      return;
    }
    for (Delta delta : deltas) {
      for (Changed<Node> changed : delta.nodes()) {
        Set<RevocableStream<?, ?>> affected = streams.get(changed.latest().id().value());
        if (affected != null && permissionsMayDiffer(changed)) {
          executor.execute(() -> affected.forEach(this::reauthorize));
        }
      }
    }
  }

  private static boolean permissionsMayDiffer(Changed<Node> changed) {
    if (changed.before().isEmpty() || changed.after().isEmpty()) {
      return true;
    }
    NodeRole before = changed.before().get().role();
    IssuedCertificates issued = changed.before().get().issued();
    return before != changed.after().get().role() || !issued.equals(changed.after().get().issued());
  }

  @Override
  public void restored(Snapshot snapshot) {
    streams.values().forEach(some -> executor.execute(() -> some.forEach(this::reauthorize)));
  }

  private void reauthorize(RevocableStream<?, ?> revocableStream) {
    switch (authority.decide(revocableStream.method(), revocableStream.presented)) {
      case Authority.Verdict.Granted granted -> {
        // The stream keeps its original caller: no stream offers more to a manager than to a
        // worker.
      }
      case Authority.Verdict.Denied denied ->
          revocableStream.end(RejectedCallCloser.status(denied));
      case Authority.Verdict.AskAnother other ->
          revocableStream.end(RejectedCallCloser.status(other));
    }
  }

  private void untrack(RevocableStream<?, ?> revocableStream) {
    revocableStream
        .nodes()
        .forEach(node ->
            streams.computeIfPresent(
                node,
                (id, some) -> {
                  some.remove(revocableStream);
                  return some.isEmpty() ? null : some;
                }));
  }

  /** A streaming call that ends when its caller loses access. */
  private final class RevocableStream<Q, R> extends EndableCall<Q, R> {
    private final CallerCredentials presented;

    RevocableStream(ServerCall<Q, R> call, CallerCredentials presented) {
      super(call);
      this.presented = presented;
    }

    String method() {
      return getMethodDescriptor().getFullMethodName();
    }

    /** Returns the IDs of the calling node and the forwarding manager, if any. */
    List<String> nodes() {
      Stream<Optional<PeerCertificate>> certificates =
          switch (presented) {
            case CallerCredentials.Direct(var peer) -> Stream.of(peer);
            case CallerCredentials.Forwarded(var forwarder, var origin) ->
                Stream.of(forwarder, origin);
            case CallerCredentials.User(var forwarder, var claim) -> Stream.of(forwarder);
          };
      return certificates
          .flatMap(Optional::stream)
          .map(certificate -> certificate.holder().nodeId())
          .distinct()
          .toList();
    }

    ServerCall.Listener<Q> listener(ServerCall.Listener<Q> service) {
      return new SimpleForwardingServerCallListener<>(service) {
        @Override
        public void onMessage(Q message) {
          if (!wasEnded()) {
            super.onMessage(message);
          }
        }

        @Override
        public void onHalfClose() {
          if (!wasEnded()) {
            super.onHalfClose();
          }
        }

        @Override
        public void onCancel() {
          untrack(RevocableStream.this);
          super.onCancel();
        }

        @Override
        public void onComplete() {
          untrack(RevocableStream.this);
          if (wasEnded()) {
            // The service did not close the stream, so notify it with a cancellation.
            super.onCancel();
          } else {
            super.onComplete();
          }
        }
      };
    }
  }
}
