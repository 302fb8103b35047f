package dev.swarm.cli.identity;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.node.CertificateStanding;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PeerCertificate;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.pki.Validity;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.rpc.tls.Access;
import dev.swarm.manager.rpc.tls.Authority;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.manager.rpc.tls.ManagerPort;
import dev.swarm.manager.rpc.tls.OpenCalls;
import docker.swarmkit.v1.CAGrpc;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.DispatcherGrpc;
import docker.swarmkit.v1.GetRootCACertificateRequest;
import docker.swarmkit.v1.GetRootCACertificateResponse;
import docker.swarmkit.v1.HealthCheckRequest;
import docker.swarmkit.v1.HealthCheckResponse;
import docker.swarmkit.v1.HealthGrpc;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.HeartbeatResponse;
import docker.swarmkit.v1.IssuanceStatus;
import docker.swarmkit.v1.IssueNodeCertificateRequest;
import docker.swarmkit.v1.IssueNodeCertificateResponse;
import docker.swarmkit.v1.NodeCAGrpc;
import docker.swarmkit.v1.NodeCertificateStatusRequest;
import docker.swarmkit.v1.NodeCertificateStatusResponse;
import docker.swarmkit.v1.NodeRole;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * A fake manager on a loopback port, with real TLS and authorization but stub CA, health and
 * heartbeat services.
 */
final class FakeManagerServer implements AutoCloseable {
  static final String CLUSTER = "cluster0000000000000000aa";

  final MovableClock clock;
  final SecureRandom random = new SecureRandom();
  final Map<String, NodeRole> roles = new ConcurrentHashMap<>();
  final Map<String, Certificate> certificates = new ConcurrentHashMap<>();
  final IdentityHolder manager;
  volatile CertificateAuthority authority;
  volatile RootCertificate served;
  volatile JoinToken workerToken;
  volatile boolean jdkTls;
  volatile Caller lastCaller = Caller.Anonymous.INSTANCE;
  volatile UnaryOperator<NodeCertificateStatusResponse> reply = UnaryOperator.identity();

  private final Server server;

  FakeManagerServer(MovableClock clock) throws IOException, CredentialException {
    this.clock = clock;
    authority = CertificateAuthority.create(clock.now(), random);
    served = authority.root();
    workerToken = JoinToken.generate(served, random);
    manager = new IdentityHolder(node(NodeRole.MANAGER), clock);
    server = start(ManagerPort.nativeSslContext(manager, () -> jdkTls));
  }

  Server start(SslContext sslContext) throws IOException {
    Authority authorizer =
        new Authority(
            CLUSTER,
            this::standing,
            Map.of(
                CAGrpc.SERVICE_NAME,
                Access.MANAGER,
                CAGrpc.getGetRootCACertificateMethod().getFullMethodName(),
                Access.ANYONE,
                NodeCAGrpc.SERVICE_NAME,
                Access.ANYONE,
                HealthGrpc.SERVICE_NAME,
                Access.LOG_MEMBER,
                DispatcherGrpc.SERVICE_NAME,
                Access.NODE));
    OpenCalls calls = new OpenCalls(authorizer, Runnable::run);
    return ManagerPort.builder(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), manager, authorizer)
        .addService(ServerInterceptors.intercept(new Ca(), calls))
        .addService(ServerInterceptors.intercept(new NodeCa(), calls))
        .addService(ServerInterceptors.intercept(new Health(), calls))
        .addService(ServerInterceptors.intercept(new Dispatcher(), calls))
        .sslContext(sslContext)
        .build()
        .start();
  }

  private CertificateStanding standing(PeerCertificate certificate) {
    NodeRole recorded = roles.get(certificate.holder().nodeId());
    if (recorded == null) {
      return CertificateStanding.UNKNOWN;
    }
    if (certificate.holder().role() != NodeRole.MANAGER) {
      return CertificateStanding.WORKER;
    }
    return recorded == NodeRole.MANAGER ? CertificateStanding.MANAGER : CertificateStanding.DEMOTED;
  }

  int port() {
    return server.getPort();
  }

  NodeIdentity node(NodeRole role) throws CredentialException {
    return node(role, PrivateKeys.generate(random));
  }

  NodeIdentity node(NodeRole role, KeyPair keys) throws CredentialException {
    String id = new RandomIds(random).next();
    roles.put(id, role);
    byte[] chain =
        authority.issue(
            CertificateRequest.create(keys, random),
            new PeerIdentity(CLUSTER, role, id),
            Validity.DEFAULT,
            clock.now(),
            random);
    return NodeIdentity.of(served, chain, keys.getPrivate());
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  private final class Ca extends CAGrpc.CAImplBase {
    @Override
    public void getRootCACertificate(
        GetRootCACertificateRequest request, StreamObserver<GetRootCACertificateResponse> out) {
      out.onNext(
          GetRootCACertificateResponse.newBuilder()
              .setCertificate(ByteString.copyFrom(served.pem()))
              .build());
      out.onCompleted();
    }
  }

  private final class NodeCa extends NodeCAGrpc.NodeCAImplBase {
    @Override
    public void issueNodeCertificate(
        IssueNodeCertificateRequest request, StreamObserver<IssueNodeCertificateResponse> out) {
      lastCaller = Caller.current();
      try {
        CertificateRequest csr = CertificateRequest.parse(request.getCsr().toByteArray());
        Optional<String> id = admit(request.getToken());
        if (id.isEmpty()) {
          throw new CredentialException("A valid join token is necessary to join this cluster");
        }
        NodeRole role = roles.computeIfAbsent(id.get(), _ -> NodeRole.WORKER);
        byte[] chain =
            authority.issue(
                csr,
                new PeerIdentity(CLUSTER, role, id.get()),
                Validity.DEFAULT,
                clock.now(),
                random);
        certificates.put(
            id.get(),
            Certificate.newBuilder()
                .setCsr(request.getCsr())
                .setCertificate(ByteString.copyFrom(chain))
                .build());
        out.onNext(IssueNodeCertificateResponse.newBuilder().setNodeId(id.get()).build());
        out.onCompleted();
      } catch (CredentialException e) {
        out.onError(Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
      }
    }

    private Optional<String> admit(String token) {
      return switch (Caller.current()) {
        case Caller.Node node -> Optional.of(node.nodeId().value());
        case Caller.Anonymous _, Caller.User _ ->
            workerToken.matches(token)
                ? Optional.of(new RandomIds(random).next())
                : Optional.empty();
      };
    }

    @Override
    public void nodeCertificateStatus(
        NodeCertificateStatusRequest request, StreamObserver<NodeCertificateStatusResponse> out) {
      Certificate certificate = certificates.get(request.getNodeId());
      if (certificate == null) {
        out.onError(Status.NOT_FOUND.withDescription("no such node").asRuntimeException());
        return;
      }
      out.onNext(
          reply.apply(
              NodeCertificateStatusResponse.newBuilder()
                  .setStatus(IssuanceStatus.newBuilder().setState(IssuanceStatus.State.ISSUED))
                  .setCertificate(certificate)
                  .build()));
      out.onCompleted();
    }
  }

  private final class Health extends HealthGrpc.HealthImplBase {
    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
      lastCaller = Caller.current();
      out.onNext(HealthCheckResponse.getDefaultInstance());
      out.onCompleted();
    }
  }

  private final class Dispatcher extends DispatcherGrpc.DispatcherImplBase {
    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> out) {
      lastCaller = Caller.current();
      out.onNext(HeartbeatResponse.getDefaultInstance());
      out.onCompleted();
    }
  }
}
