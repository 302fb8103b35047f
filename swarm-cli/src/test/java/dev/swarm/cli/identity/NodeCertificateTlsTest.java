package dev.swarm.cli.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.pki.TlsContexts;
import dev.swarm.host.grpc.GrpcStatusText;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.manager.rpc.tls.ForwardedCaller;
import dev.swarm.manager.rpc.tls.ManagerChannels;
import dev.swarm.manager.rpc.tls.ManagerPort;
import dev.swarm.testing.FreePorts;
import dev.swarm.worker.identity.DispatcherChannels;
import dev.swarm.worker.identity.JoinClient;
import dev.swarm.worker.identity.JoinException;
import dev.swarm.worker.identity.Renewal;
import docker.swarmkit.v1.DispatcherGrpc;
import docker.swarmkit.v1.HealthCheckRequest;
import docker.swarmkit.v1.HealthGrpc;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs each test with both TLS implementations of the manager's port: BoringSSL and the JDK. */
@ParameterizedClass(name = "JDK: {0}")
@ValueSource(booleans = {false, true})
class NodeCertificateTlsTest {
  private final MovableClock clock = new MovableClock();
  private final ExecutorService executor = Executors.newCachedThreadPool();
  private final DispatcherChannels channels = new DispatcherChannels(executor, clock);
  private final FakeManagerServer server = newServer();

  NodeCertificateTlsTest(boolean jdkTls) {
    server.jdkTls = jdkTls;
  }

  private FakeManagerServer newServer() {
    try {
      return new FakeManagerServer(clock);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @AfterEach
  void stop() {
    server.close();
    channels.close();
    executor.shutdownNow();
  }

  private static HostPort at(int port) {
    return new HostPort(InetAddress.getLoopbackAddress().getHostAddress(), port);
  }

  private NodeIdentity join(JoinToken token) throws Exception {
    return new JoinClient(channels, clock, server.random, _ -> {})
        .join(at(server.port()), Optional.of(token), NodeSpec.Availability.ACTIVE);
  }

  private JoinException failedJoin(int port, JoinToken token) {
    return assertThrows(
        JoinException.class,
        () ->
            new JoinClient(channels, clock, server.random, _ -> {})
                .join(at(port), Optional.of(token), NodeSpec.Availability.ACTIVE));
  }

  private <T> T on(ManagedChannel channel, Function<Channel, T> call) {
    try {
      return call.apply(channel);
    } finally {
      channel.shutdownNow();
    }
  }

  private static Object heartbeat(Channel channel) {
    return DispatcherGrpc.newBlockingStub(channel)
        .withDeadlineAfter(10, TimeUnit.SECONDS)
        .heartbeat(HeartbeatRequest.getDefaultInstance());
  }

  private static Object health(Channel channel) {
    return HealthGrpc.newBlockingStub(channel)
        .withDeadlineAfter(10, TimeUnit.SECONDS)
        .check(HealthCheckRequest.getDefaultInstance());
  }

  private void heartbeatAs(NodeIdentity identity) {
    on(
        channels.open(at(server.port()), new IdentityHolder(identity, clock)),
        NodeCertificateTlsTest::heartbeat);
  }

  private Status.Code rejectedHeartbeat(NodeIdentity identity) {
    return assertThrows(StatusRuntimeException.class, () -> heartbeatAs(identity))
        .getStatus()
        .getCode();
  }

  @Test
  void joinedWorkerIsAuthenticatedByItsCertificate() throws Exception {
    NodeIdentity worker = join(server.workerToken);
    assertEquals(NodeRole.WORKER, worker.role());
    assertEquals(FakeManagerServer.CLUSTER, worker.clusterId());
    assertEquals(server.served, worker.root());
    heartbeatAs(worker);
    Caller.Node caller = assertInstanceOf(Caller.Node.class, server.lastCaller);
    assertEquals(worker.nodeId(), caller.nodeId().value());
  }

  @Test
  void joinErrorDistinguishesBadTokenWrongCaUnreachableAndTimeout() throws Exception {
    JoinToken otherSecret = JoinToken.generate(server.served, server.random);
    JoinException wrongSecret = failedJoin(server.port(), otherSecret);
    assertEquals(JoinException.Kind.TOKEN, wrongSecret.kind());
    assertEquals("A valid join token is necessary to join this cluster", wrongSecret.getMessage());

    RootCertificate otherRoot = CertificateAuthority.create(clock.now(), server.random).root();
    JoinToken otherCluster = new JoinToken(otherRoot.digest(), server.workerToken.secret());
    JoinException wrongCluster = failedJoin(server.port(), otherCluster);
    assertEquals(JoinException.Kind.FINGERPRINT, wrongCluster.kind());
    assertTrue(wrongCluster.getMessage().startsWith("remote CA does not match fingerprint"));

    int closedPort = FreePorts.port();
    assertEquals(JoinException.Kind.UNREACHABLE, failedJoin(closedPort, server.workerToken).kind());

    server.reply = reply -> reply.toBuilder().clearCertificate().build();
    assertEquals(JoinException.Kind.TIMEOUT, failedJoinWithoutSleeping(server.workerToken).kind());
  }

  /** Expects a join to fail, advancing the clock by 5 s per poll instead of sleeping. */
  private JoinException failedJoinWithoutSleeping(JoinToken token) {
    return assertThrows(
        JoinException.class,
        () ->
            new JoinClient(channels, clock, server.random, _ -> clock.skip(Duration.ofSeconds(5)))
                .join(at(server.port()), Optional.of(token), NodeSpec.Availability.ACTIVE));
  }

  @Test
  void joinRejectsCertificateIssuedToAnotherNode() throws Exception {
    NodeIdentity other = server.node(NodeRole.WORKER);
    server.reply =
        reply -> {
          var changed = reply.toBuilder();
          changed
              .getCertificateBuilder()
              .setCertificate(com.google.protobuf.ByteString.copyFrom(other.chainPem()));
          return changed.build();
        };
    assertEquals(JoinException.Kind.REFUSED, failedJoin(server.port(), server.workerToken).kind());
  }

  @Test
  void renewedCertificateHasNewKeyAndCurrentRole() throws Exception {
    IdentityHolder holder = new IdentityHolder(join(server.workerToken), clock);
    NodeIdentity before = holder.current();
    server.roles.put(before.nodeId(), NodeRole.MANAGER);
    ManagedChannel standing = channels.open(at(server.port()), holder);
    heartbeat(standing);
    NodeIdentity after =
        new Renewal(channels, clock, server.random, _ -> {}).renew(at(server.port()), holder);
    assertEquals(before.nodeId(), after.nodeId());
    assertEquals(NodeRole.MANAGER, after.role());
    assertNotEquals(before.key(), after.key());
    holder.replace(after);
    // An existing connection keeps the role of the certificate that it was opened with.
    assertThrows(StatusRuntimeException.class, () -> health(standing));
    standing.enterIdle();
    standing.shutdownNow();
    on(channels.open(at(server.port()), holder), NodeCertificateTlsTest::health);
    Caller.Node caller = assertInstanceOf(Caller.Node.class, server.lastCaller);
    assertEquals(NodeRole.MANAGER, caller.role());
  }

  @Test
  void removedNodeIsDeniedAndManagerCallsRequireManagerRole() throws Exception {
    NodeIdentity worker = server.node(NodeRole.WORKER);
    NodeIdentity demoted = server.node(NodeRole.MANAGER);
    NodeIdentity removed = server.node(NodeRole.WORKER);
    server.roles.put(demoted.nodeId(), NodeRole.WORKER);
    server.roles.remove(removed.nodeId());
    heartbeatAs(demoted);
    assertEquals(Status.Code.PERMISSION_DENIED, rejectedHeartbeat(removed));
    for (NodeIdentity identity : new NodeIdentity[] {worker, demoted}) {
      IdentityHolder holder = new IdentityHolder(identity, clock);
      var denied =
          assertThrows(
              StatusRuntimeException.class,
              () -> on(channels.open(at(server.port()), holder), NodeCertificateTlsTest::health));
      assertEquals(Status.Code.PERMISSION_DENIED, denied.getStatus().getCode());
    }
    on(channels.open(at(server.port()), server.manager), NodeCertificateTlsTest::health);
  }

  @Test
  void foreignOrExpiredCertificateCannotConnect() throws Exception {
    try (FakeManagerServer elsewhere = new FakeManagerServer(clock)) {
      NodeIdentity foreignNode = elsewhere.node(NodeRole.WORKER);
      assertEquals(Status.Code.UNAVAILABLE, rejectedHeartbeat(foreignNode));
      // The node now trusts this manager, but its certificate is still from the other cluster.
      NodeIdentity believing = foreignNode.withRoot(foreignNode.root().and(server.served));
      assertEquals(Status.Code.UNAVAILABLE, rejectedHeartbeat(believing));
    }
    NodeIdentity old = server.node(NodeRole.WORKER);
    clock.now = clock.now.plus(Duration.ofDays(100));
    server.manager.replace(server.node(NodeRole.MANAGER));
    assertEquals(Status.Code.UNAVAILABLE, rejectedHeartbeat(old));
    heartbeatAs(server.node(NodeRole.WORKER));
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void clientAndServerAcceptPeerWithoutAlpn(String version) throws Exception {
    NodeIdentity worker = server.node(NodeRole.WORKER);
    IdentityHolder holder = new IdentityHolder(worker, clock);
    ManagedChannel dockerAgent =
        NettyChannelBuilder.forAddress("127.0.0.1", server.port())
            .overrideAuthority("swarm-manager")
            .sslContext(
                new NoAlpnSslContext(
                    () -> holder.clientContext(PeerIdentity.MANAGER_NAME), true, version))
            .build();
    on(dockerAgent, NodeCertificateTlsTest::heartbeat);

    Server dockerManager =
        server.start(new NoAlpnSslContext(server.manager::serverContext, false, version));
    try {
      on(channels.open(at(dockerManager.getPort()), holder), NodeCertificateTlsTest::heartbeat);
    } finally {
      dockerManager.shutdownNow();
    }
  }

  @Test
  void serverNegotiatesHttp2WhenClientOffersIt() throws Exception {
    SSLContext context = TlsContexts.anonymous(server.served, PeerIdentity.CA_NAME, clock);
    try (SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", server.port())) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      assertEquals("h2", socket.getApplicationProtocol());
      assertEquals("TLSv1.3", socket.getSession().getProtocol());
    }
  }

  @Test
  void portUsesTheSelectedImplementation() {
    SSLEngine engine =
        ManagerPort.nativeSslContext(server.manager, () -> server.jdkTls)
            .newEngine(ByteBufAllocator.DEFAULT);
    assertEquals(!server.jdkTls, engine instanceof ReferenceCountedOpenSslEngine);
    ReferenceCountUtil.release(engine);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void clientCannotResumeASessionAfterItsCertificateExpires(String version) throws Exception {
    NodeIdentity worker = server.node(NodeRole.WORKER);
    // This client keeps its sessions, and its clock stays behind.
    SSLContext context =
        new IdentityHolder(worker, new MovableClock()).clientContext(PeerIdentity.MANAGER_NAME);
    assertTrue(isServed(context, version));

    clock.now = clock.now.plus(Duration.ofDays(100));

    assertFalse(isServed(context, version));
  }

  /** Whether the server sends its HTTP/2 settings. Reading them also receives session tickets. */
  private boolean isServed(SSLContext context, String version) throws IOException {
    try (SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", server.port())) {
      socket.setEnabledProtocols(new String[] {version});
      return socket.getInputStream().read() >= 0;
    } catch (SSLException | SocketException e) {
      return false;
    }
  }

  @ParameterizedTest
  @CsvSource({"EC, 384", "EC, 521", "RSA, 2048"})
  void managerAndWorkerMayUseAnyKeyThatTheCaSigns(String algorithm, int bits) throws Exception {
    KeyPairGenerator keys = KeyPairGenerator.getInstance(algorithm);
    keys.initialize(bits);
    server.manager.replace(server.node(NodeRole.MANAGER, keys.generateKeyPair()));
    // P521NodeTest covers a worker with a P-521 key.
    keys.initialize(bits == 521 ? 256 : bits);
    NodeIdentity worker = server.node(NodeRole.WORKER, keys.generateKeyPair());

    heartbeatAs(worker);

    Caller.Node caller = assertInstanceOf(Caller.Node.class, server.lastCaller);
    assertEquals(worker.nodeId(), caller.nodeId().value());
  }

  @Test
  void nodeCanConnectThroughoutRootCaRotation() throws Exception {
    NodeIdentity old = server.node(NodeRole.WORKER);
    CertificateAuthority first = server.authority;
    CertificateAuthority second = CertificateAuthority.create(clock.now(), server.random);
    RootCertificate both = first.root().and(second.root());
    server.authority =
        second.withIntermediate(first.crossSign(second.root(), clock.now(), server.random));

    // The manager has a cross-signed certificate and trusts both roots; nodes trust the old root.
    server.manager.replace(server.node(NodeRole.MANAGER).withRoot(both));
    heartbeatAs(old);
    NodeIdentity moved = renewed(old);
    assertEquals(2, moved.chain().size());
    heartbeatAs(moved);

    // The rotation is complete: all nodes trust only the new root, and nothing is cross-signed.
    server.authority = second;
    server.served = second.root();
    server.manager.replace(server.node(NodeRole.MANAGER));
    NodeIdentity settled = moved.withRoot(second.root());
    heartbeatAs(settled);
    heartbeatAs(renewed(settled));
    assertEquals(Status.Code.UNAVAILABLE, rejectedHeartbeat(old.withRoot(both)));

    // A node that was off at the end still trusts the old root.
    heartbeatAs(moved.withRoot(first.root()));
    String error =
        GrpcStatusText.of(
            assertThrows(StatusRuntimeException.class, () -> heartbeatAs(old)).getStatus());
    assertTrue(error.contains("swarm node readmit " + old.nodeId()), error);
  }

  private NodeIdentity renewed(NodeIdentity identity) throws Exception {
    return new Renewal(channels, clock, server.random, _ -> {})
        .renew(at(server.port()), new IdentityHolder(identity, clock));
  }

  @Test
  void onlyManagersMayForwardCallsForOtherNodes() throws Exception {
    NodeIdentity worker = server.node(NodeRole.WORKER);
    Caller asked = new Caller.Node(worker.certificate(), NodeRole.WORKER);
    Context forwarding = Context.current().withValue(Caller.KEY, asked);
    var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try {
      var manager = new ManagerChannels(server.manager, loops, executor);
      forwarding.call(() ->
          on(
              manager.open(new HostPort("127.0.0.1", server.port())),
              c -> heartbeat(forwardingOn(c))));
      assertEquals(asked, server.lastCaller);
      assertThrows(
          StatusRuntimeException.class,
          () ->
              forwarding.call(() ->
                  on(
                      manager.open(new HostPort("127.0.0.1", server.port())),
                      c -> health(forwardingOn(c)))));
      var workers = new ManagerChannels(new IdentityHolder(worker, clock), loops, executor);
      assertThrows(
          StatusRuntimeException.class,
          () ->
              forwarding.call(() ->
                  on(
                      workers.open(new HostPort("127.0.0.1", server.port())),
                      c -> heartbeat(forwardingOn(c)))));
    } finally {
      var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  private static Channel forwardingOn(Channel channel) {
    return ClientInterceptors.intercept(channel, new ForwardedCaller());
  }
}
