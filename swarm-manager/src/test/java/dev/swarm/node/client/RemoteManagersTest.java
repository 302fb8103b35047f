package dev.swarm.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.UserAuthority;
import dev.swarm.core.pki.UserTlsContexts;
import dev.swarm.host.SystemClock;
import dev.swarm.host.tls.TolerantSslContext;
import dev.swarm.host.tls.UserCredential;
import dev.swarm.v1.GetCallerRequest;
import dev.swarm.v1.GetCallerResponse;
import dev.swarm.v1.UsersGrpc;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class RemoteManagersTest {
  @Test
  void theAddressesFollowTheManagersAndKeepThoseOfTheFile() throws Exception {
    SecureRandom random = new SecureRandom();
    UserAuthority authority = UserAuthority.create(random);
    var tls =
        UserTlsContexts.server(
            authority.issueServer(List.of(), Instant.now(), random), new SystemClock());
    AtomicReference<String> advertised = new AtomicReference<>("127.0.0.2:1");
    Semaphore asked = new Semaphore(0);
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .sslContext(TolerantSslContext.server(() -> tls))
            .addService(
                new UsersGrpc.UsersImplBase() {
                  @Override
                  public void getCaller(
                      GetCallerRequest request, StreamObserver<GetCallerResponse> out) {
                    out.onNext(GetCallerResponse.newBuilder().addGrpc(advertised.get()).build());
                    out.onCompleted();
                    asked.release();
                  }
                })
            .build()
            .start();
    HostPort listed = new HostPort("127.0.0.1", server.getPort());
    KeyPair keys = PrivateKeys.generate(random);
    var certificate =
        authority.issueUser(
            "ci", keys.getPublic(), Instant.now(), Instant.now().plusSeconds(600), random);
    try (var managers =
        new RemoteManagers(
            new UserCredential(
                "ci",
                List.of(),
                List.of(listed),
                keys.getPrivate(),
                certificate,
                authority.certificate()))) {
      managers.start(
          new RetryingManagerConnection(managers, Duration.ofMinutes(1)), Duration.ofMillis(20));
      assertEquals(List.of(listed, new HostPort("127.0.0.2", 1)), managers.addresses());
      advertised.set("127.0.0.3:1");
      for (int i = 0;
          !managers.addresses().equals(List.of(listed, new HostPort("127.0.0.3", 1)));
          i++) {
        assertTrue(i < 3000 && asked.tryAcquire(1, TimeUnit.MINUTES));
      }
    } finally {
      server.shutdownNow();
    }
  }
}
