package dev.swarm.manager.raft.members;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.pki.PeerCertificate;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.manager.rpc.tls.CallerAddress;
import docker.swarmkit.v1.NodeRole;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Forwarding fixture with two in-process managers: "own" receives calls, and "other" can be leader.
 */
final class ForwardingFixture implements AutoCloseable {
  private static final Caller WORKER =
      new Caller.Node(
          new PeerCertificate(new PeerIdentity("ours", NodeRole.WORKER, "w"), "1f"),
          NodeRole.WORKER);

  final FakeRaftLog log = new FakeRaftLog();
  final FakeClockEventLoop time = new FakeClockEventLoop();
  volatile boolean leads;
  volatile Metadata forwardedHeaders = new Metadata();
  final AtomicInteger dialled = new AtomicInteger();
  final LeaderChannel leader = new LeaderChannel(log, "own", this::dial);
  final LeaderGate gate = new LeaderGate(() -> leads, leader::get, time);
  private final Semaphore arrived = new Semaphore(0);
  private final List<Server> servers = new ArrayList<>();
  final ManagedChannel channel;

  ForwardingFixture(ServerServiceDefinition own, ServerServiceDefinition other) {
    String otherName = InProcessServerBuilder.generateName();
    log.peers.add(new Peer("own", "nowhere"));
    log.peers.add(new Peer("other", otherName));
    start(otherName, ServerInterceptors.intercept(other, new CallerAddress(""), noted()));
    String ownName = InProcessServerBuilder.generateName();
    start(ownName, ServerInterceptors.intercept(own, gate, new CallerAddress(""), connected()));
    channel = InProcessChannelBuilder.forName(ownName).build();
  }

  private void start(String name, ServerServiceDefinition service) {
    try {
      servers.add(InProcessServerBuilder.forName(name).addService(service).build().start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ManagedChannel dial(Peer peer) {
    dialled.incrementAndGet();
    return InProcessChannelBuilder.forName(peer.address()).build();
  }

  void otherLeads() {
    log.leader("other", false);
  }

  private ServerInterceptor connected() {
    return new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ServerCall.Listener<Q> listener =
            Contexts.interceptCall(
                Context.current().withValue(Caller.KEY, WORKER), located(call), headers, next);
        arrived.release();
        return listener;
      }
    };
  }

  private static <Q, R> ServerCall<Q, R> located(ServerCall<Q, R> call) {
    return new SimpleForwardingServerCall<>(call) {
      @Override
      public Attributes getAttributes() {
        try {
          var address = InetAddress.getByAddress(new byte[] {10, 1, 2, 3});
          return super.getAttributes().toBuilder()
              .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, new InetSocketAddress(address, 4567))
              .build();
        } catch (UnknownHostException e) {
          throw new AssertionError(e);
        }
      }
    };
  }

  private ServerInterceptor noted() {
    return new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        forwardedHeaders = headers;
        return next.startCall(call, headers);
      }
    };
  }

  /** Waits until {@code calls} more calls have been started, forwarded or held. */
  void arrived(int calls) {
    try {
      if (!arrived.tryAcquire(calls, 30, TimeUnit.SECONDS)) {
        throw new AssertionError("the call has not come");
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  ResponseRecorder call(MethodDescriptor<String, String> method, String word) {
    ResponseRecorder responseRecorder = new ResponseRecorder();
    var call = channel.newCall(method, CallOptions.DEFAULT);
    if (method.getType() == MethodDescriptor.MethodType.UNARY) {
      ClientCalls.asyncUnaryCall(call, word, responseRecorder);
    } else {
      ClientCalls.asyncServerStreamingCall(call, word, responseRecorder);
    }
    return responseRecorder;
  }

  ResponseRecorder say(String word, Metadata headers, CallOptions options) {
    return call(EchoService.SAY, word, headers, options);
  }

  ResponseRecorder call(
      MethodDescriptor<String, String> method, String word, Metadata headers, CallOptions options) {
    ResponseRecorder responseRecorder = new ResponseRecorder();
    var call =
        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers))
            .newCall(method, options);
    ClientCalls.asyncUnaryCall(call, word, responseRecorder);
    return responseRecorder;
  }

  StreamObserver<String> stream(
      MethodDescriptor<String, String> method, ResponseRecorder responseRecorder) {
    var call = channel.newCall(method, CallOptions.DEFAULT);
    return method.getType() == MethodDescriptor.MethodType.CLIENT_STREAMING
        ? ClientCalls.asyncClientStreamingCall(call, responseRecorder)
        : ClientCalls.asyncBidiStreamingCall(call, responseRecorder);
  }

  @Override
  public void close() {
    gate.close();
    leader.close();
    channel.shutdownNow();
    servers.forEach(Server::shutdownNow);
  }
}
