package dev.swarm.manager.rpc.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.manager.ca.ClusterBootstrap;
import docker.swarmkit.v1.NodeCAGrpc;
import docker.swarmkit.v1.NodeSpec;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.lang.reflect.Proxy;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;

class JoinRefundInterceptorTest {
  private final AtomicInteger refunds = new AtomicInteger();
  private final List<Status> replies = new ArrayList<>();

  @Test
  void onlyACertificateIssuedToAnAnonymousClientIsRefunded() throws Exception {
    SSLSession anonymous = SSLContext.getDefault().createSSLEngine().getSession();

    call(NodeCAGrpc.getIssueNodeCertificateMethod(), anonymous, Status.INVALID_ARGUMENT);
    call(NodeCAGrpc.getNodeCertificateStatusMethod(), anonymous, Status.OK);
    call(NodeCAGrpc.getIssueNodeCertificateMethod(), memberSession(), Status.OK);
    assertEquals(0, refunds.get());

    call(NodeCAGrpc.getIssueNodeCertificateMethod(), anonymous, Status.OK);
    assertEquals(1, refunds.get());
    assertEquals(List.of(Status.INVALID_ARGUMENT, Status.OK, Status.OK, Status.OK), replies);
  }

  private static SSLSession memberSession() {
    AtomicInteger ids = new AtomicInteger();
    Certificate[] chain =
        ClusterBootstrap.create(
                ClusterBootstrap.defaultSpec(),
                NodeSpec.Availability.ACTIVE,
                () -> "id" + ids.incrementAndGet(),
                new SecureRandom(),
                Instant.now())
            .identity()
            .chain()
            .toArray(Certificate[]::new);
    return (SSLSession)
        Proxy.newProxyInstance(null, new Class<?>[] {SSLSession.class}, (_, method, _) -> chain);
  }

  private <Q, R> void call(MethodDescriptor<Q, R> method, SSLSession session, Status outcome) {
    var _ =
        new JoinRefundInterceptor(refunds::incrementAndGet)
            .interceptCall(
                new StubCall<>(method, session),
                new Metadata(),
                (call, metadata) -> {
                  call.close(outcome, new Metadata());
                  return new ServerCall.Listener<>() {};
                });
  }

  private final class StubCall<Q, R> extends ServerCall<Q, R> {
    private final MethodDescriptor<Q, R> method;
    private final SSLSession session;

    StubCall(MethodDescriptor<Q, R> method, SSLSession session) {
      this.method = method;
      this.session = session;
    }

    @Override
    public Attributes getAttributes() {
      return Attributes.newBuilder().set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session).build();
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
      return method;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      replies.add(status);
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(R message) {}
  }
}
