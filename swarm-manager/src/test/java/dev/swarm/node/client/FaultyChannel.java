package dev.swarm.node.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Injects the failures of a leader change. */
final class FaultyChannel extends Channel {
  private final Channel manager;
  private final Map<String, Runnable> lostResponses = new ConcurrentHashMap<>();
  private final Map<String, Runnable> lostRequests = new ConcurrentHashMap<>();
  private final List<ClientCall<?, ?>> streams = new CopyOnWriteArrayList<>();

  FaultyChannel(Channel manager) {
    this.manager = manager;
  }

  /** The next call of {@code method} takes effect, runs {@code meanwhile}, and then fails. */
  void loseResponse(String method, Runnable meanwhile) {
    lostResponses.put(method, meanwhile);
  }

  /** The next call of {@code method} runs {@code meanwhile}, and fails without being sent. */
  void loseRequest(String method, Runnable meanwhile) {
    lostRequests.put(method, meanwhile);
  }

  boolean injectedAll() {
    return lostResponses.isEmpty() && lostRequests.isEmpty();
  }

  void breakStreams() {
    streams.forEach(stream -> stream.cancel("the leader failed", null));
    streams.clear();
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    Runnable beforeFailure = lostRequests.remove(method.getBareMethodName());
    if (beforeFailure != null) {
      beforeFailure.run();
      throw Status.UNAVAILABLE.asRuntimeException();
    }
    ClientCall<Q, R> call = manager.newCall(method, options);
    if (!method.getType().serverSendsOneMessage()) {
      streams.add(call);
    }
    Runnable meanwhile = lostResponses.remove(method.getBareMethodName());
    if (meanwhile == null) {
      return call;
    }
    return new ForwardingClientCall.SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new Listener<>() {
              @Override
              public void onClose(Status status, Metadata trailers) {
                Context.ROOT.run(meanwhile);
                listener.onClose(Status.UNKNOWN, trailers);
              }
            },
            headers);
      }
    };
  }

  @Override
  public String authority() {
    return manager.authority();
  }
}
