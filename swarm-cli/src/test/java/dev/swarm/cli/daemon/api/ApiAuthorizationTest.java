package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.daemon.api.http.TlsCertificateFiles;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.worker.api.LocalNodeStatus;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.WatchRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which callers and node states may use each Engine API operation. Every operation must be
 * listed here.
 */
class ApiAuthorizationTest {
  private static final Set<String> MANAGER_ONLY =
      rows(
          """
          GET /swarm
          GET /swarm/health
          GET /swarm/states
          GET /swarm/events
          GET /swarm/stats
          GET /swarm/maintenance
          POST /swarm/maintenance
          POST /swarm/maintenance/advance
          POST /swarm/maintenance/resume
          POST /swarm/maintenance/abort
          GET /stacks/{name}/logs
          GET /stacks/{name}/log-lines
          GET /services/{id}/log-lines
          GET /tasks/{id}/log-lines
          POST /swarm/whatif
          GET /swarm/alerts
          POST /swarm/alerts
          POST /swarm/alerts/silence
          POST /swarm/alerts/{name}/test
          DELETE /swarm/alerts/{name}
          GET /swarm/join-tokens
          POST /swarm/join-tokens
          DELETE /swarm/join-tokens/{id}
          GET /swarm/user-access
          POST /swarm/user-access
          GET /swarm/users
          POST /swarm/users
          POST /swarm/users/{name}/update
          POST /swarm/users/{name}/renew
          DELETE /swarm/users/{name}
          PUT /volumes/{name}
          GET /swarm/volumes
          DELETE /swarm/volumes/{name}
          POST /swarm/volumes/{name}/resolve
          POST /swarm/volumes/{name}/hand-over
          POST /swarm/volumes/{name}/move
          GET /swarm/volumes/{name}/move
          POST /swarm/volumes/{name}/cancel-move
          POST /swarm/volumes/{name}/export
          POST /swarm/volumes/{name}/import
          POST /swarm/volumes/{name}/sync
          GET /swarm/images
          POST /swarm/images/prune
          GET /swarm/images/pushed
          POST /swarm/images/pushed/export
          POST /swarm/images/pushed/remove
          POST /swarm/images/pushes
          POST /swarm/images/pushes/{id}/finish
          POST /swarm/images/pushes/{id}/layer
          POST /swarm/backup
          GET /swarm/restore
          POST /swarm/restore/finish
          POST /swarm/restore/continue
          GET /swarm/backups
          POST /swarm/backups/enable
          POST /swarm/backups/disable
          POST /swarm/backups/run
          POST /swarm/backups/restore
          GET /swarm/backups/operations/{id}
          POST /swarm/volumes/{name}/restore
          GET /swarm/proxy
          POST /swarm/proxy/enable
          POST /swarm/proxy/update
          POST /swarm/proxy/disable
          POST /swarm/proxy/certificate
          POST /swarm/proxy/maintenance
          POST /swarm/exec
          POST /swarm/update
          GET /nodes
          GET /nodes/{id}
          DELETE /nodes/{id}
          POST /nodes/{id}/update
          POST /nodes/{id}/readmit
          POST /nodes/{id}/drain
          GET /nodes/{id}/drain
          GET /services
          POST /services/create
          GET /services/{id}
          DELETE /services/{id}
          POST /services/{id}/update
          GET /services/{id}/logs
          POST /swarm/rebalance
          POST /services/{id}/pause
          POST /services/{id}/promote
          POST /services/{id}/restart
          POST /services/{id}/stop-timeout
          POST /services/{id}/resume
          POST /services/{id}/runs
          GET /services/{id}/runs
          GET /services/{id}/moves
          GET /services/{id}/progress
          GET /tasks
          GET /tasks/{id}
          GET /tasks/{id}/logs
          GET /secrets
          POST /secrets/create
          GET /secrets/{id}
          DELETE /secrets/{id}
          POST /secrets/{id}/update
          GET /configs
          POST /configs/create
          GET /configs/{id}
          DELETE /configs/{id}
          POST /configs/{id}/update
          POST /secrets/apply
          POST /secrets/{id}/rotate
          POST /configs/apply
          POST /configs/{id}/rotate
          GET /stacks/{id}/revisions
          POST /stacks/{id}/revisions
          POST /stacks/{id}/revisions/finish
          DELETE /stacks/{id}/revisions
          POST /stacks/{id}/cancel
          POST /stacks/{id}/project
          POST /stacks/{id}/promote
          POST /stacks/{id}/rollback
          POST /stacks/{id}/deploy
          GET /stacks/{id}/deploy
          POST /stacks/{id}/plan
          GET /stacks
          POST /stacks/{id}/stop
          POST /stacks/{id}/start
          POST /stacks/{id}/restart
          POST /preview/stacks/{id}/stop
          POST /preview/stacks/{id}/start
          POST /preview/stacks/{id}/restart
          POST /preview/stacks/{id}/rollback
          POST /preview/services/{id}/update
          POST /preview/services/{id}/restart
          DELETE /preview/services/{id}
          POST /preview/services/{id}/promote
          POST /preview/services/{id}/pause
          POST /preview/services/{id}/resume
          POST /preview/services/{id}/runs
          POST /swarm/confirmations/withdraw
          POST /preview/stacks/{id}/promote
          POST /preview/stacks/{id}/cancel
          POST /preview/swarm/volumes/{name}/move
          POST /preview/swarm/volumes/{name}/cancel-move
          DELETE /preview/swarm/volumes/{name}
          POST /preview/swarm/volumes/{name}/resolve
          POST /preview/nodes/{id}/update
          POST /preview/nodes/{id}/drain
          POST /preview/swarm/backups/run
          POST /preview/swarm/backups/restore
          POST /preview/swarm/proxy/certificate
          POST /preview/swarm/proxy/maintenance
          """);

  /** Local operations, which any authenticated client may call on any node. */
  private static final Set<String> LOCAL =
      rows(
          """
          GET /_ping
          HEAD /_ping
          GET /version
          GET /info
          GET /events
          GET /swarm/whoami
          POST /swarm/init
          POST /swarm/join
          POST /swarm/address
          POST /swarm/rejoin
          POST /swarm/restore
          POST /swarm/restore/from
          POST /swarm/restore/drill
          POST /swarm/backups/from
          POST /swarm/adopt/check
          POST /swarm/adopt
          GET /swarm/adopt
          POST /swarm/adopt/revert/check
          POST /swarm/adopt/revert
          POST /swarm/adopt/finish
          POST /swarm/leave
          GET /swarm/unlockkey
          POST /swarm/unlock
          POST /auth
          GET /distribution/{image...}/json
          GET /containers/json
          GET /containers/{id}/json
          POST /containers/create
          GET /volumes
          POST /volumes/create
          GET /volumes/{name}
          DELETE /volumes/{name}
          GET /networks
          GET /networks/
          POST /networks/create
          POST /networks/prune
          GET /networks/{id}
          DELETE /networks/{id}
          POST /networks/{id}/connect
          POST /networks/{id}/disconnect
          """);

  private static final int UNAVAILABLE = 503;

  @TempDir Path directory;

  private static Set<String> rows(String text) {
    return new TreeSet<>(text.strip().lines().map(String::strip).toList());
  }

  private static String method(String operation) {
    return operation.substring(0, operation.indexOf(' '));
  }

  private static String target(String operation) {
    return "/v1.41"
        + operation.substring(operation.indexOf(' ') + 1).replaceAll("\\{[\\w.]+}", "x")
        + "?version=1&stdout=1";
  }

  private static byte[] body(String operation) {
    return operation.startsWith("POST") ? "{}".getBytes(StandardCharsets.UTF_8) : new byte[0];
  }

  private static Set<Object> asked(ApiServerFixture apiServerFixture) {
    Set<Object> asked = new java.util.HashSet<>(apiServerFixture.leader.requests);
    // The server watches swarm events without any request.
    asked.removeIf(WatchRequest.class::isInstance);
    return asked;
  }

  @Test
  void everyOperationIsClassifiedAsManagerOnlyOrLocal() throws IOException {
    try (ApiServerFixture apiServerFixture = new ApiServerFixture(directory)) {
      Set<String> rows = new TreeSet<>(MANAGER_ONLY);
      rows.addAll(LOCAL);
      assertEquals(MANAGER_ONLY.size() + LOCAL.size(), rows.size());
      assertEquals(rows, new TreeSet<>(apiServerFixture.server.operations()));
    }
  }

  @Test
  void nonManagerRejectsClusterOperationsWithoutCallingTheLeader() throws IOException {
    List<LocalNodeStatus> nodes =
        List.of(
            FakeNode.WORKER,
            LocalNodeStatus.locked(),
            LocalNodeStatus.inactive(),
            LocalNodeStatus.pending(""),
            LocalNodeStatus.failed("its certificate has expired"));
    Map<String, Integer> allowed = new TreeMap<>();
    try (ApiServerFixture apiServerFixture = new ApiServerFixture(directory)) {
      for (LocalNodeStatus node : nodes) {
        apiServerFixture.node.status = node;
        for (String operation : MANAGER_ONLY) {
          RawHttpClient.Reply reply =
              apiServerFixture.client.send(
                  method(operation),
                  target(operation),
                  "Content-Type: application/json\r\n",
                  body(operation));
          if (reply.status() < 400 || !asked(apiServerFixture).isEmpty()) {
            allowed.put(node.state() + " " + operation, reply.status());
          }
        }
      }
      assertEquals(Map.of(), allowed);
    }
  }

  @Test
  void socketClientOnAManagerMayCallEveryClusterOperation() throws IOException {
    Map<String, String> refused = new TreeMap<>();
    try (ApiServerFixture apiServerFixture = new ApiServerFixture(directory)) {
      for (String operation : MANAGER_ONLY) {
        RawHttpClient.Reply reply =
            apiServerFixture.client.send(
                method(operation),
                target(operation),
                "Content-Type: application/json\r\n",
                body(operation));
        if (reply.status() == 401 || reply.status() == 403 || reply.status() == UNAVAILABLE) {
          refused.put(operation, reply.text());
        }
      }
      assertEquals(Map.of(), refused);
    }
  }

  @Test
  void tlsClientWithoutCertificateGetsNoResponse() throws Exception {
    TlsCertificateFiles files = files("own");
    Map<String, String> answered = new TreeMap<>();
    try (ApiServerFixture apiServerFixture =
        new ApiServerFixture(
            directory,
            List.of(
                new EngineApiServer.TcpListenAddress(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    Optional.of(files))))) {
      int port = apiServerFixture.server.tcpPorts().getFirst();
      for (Set<String> rows : List.of(MANAGER_ONLY, LOCAL)) {
        for (String operation : rows) {
          String reply = withoutCertificate(port, operation);
          if (!reply.isEmpty()) {
            answered.put(operation, reply);
          }
        }
      }
      assertEquals(Map.of(), answered);
      assertEquals(Set.of(), asked(apiServerFixture));
      assertEquals(List.of(), List.copyOf(apiServerFixture.node.requests));
    }
  }

  private static String withoutCertificate(int port, String operation) throws Exception {
    SSLContext anybody = SSLContext.getInstance("TLS");
    anybody.init(null, new TrustManager[] {new TrustAllManager()}, new SecureRandom());
    try (SSLSocket socket =
        (SSLSocket)
            anybody.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
      String head = method(operation) + " " + target(operation) + " HTTP/1.0\r\nHost: x\r\n";
      String length = "Content-Length: " + body(operation).length + "\r\n\r\n";
      socket.getOutputStream().write((head + length).getBytes(StandardCharsets.UTF_8));
      socket.getOutputStream().write(body(operation));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return ""; // The handshake failed or the connection closed.
    }
  }

  /** Trusts every server certificate, because only client authentication is tested. */
  private static final class TrustAllManager implements X509TrustManager {
    @Override
    public void checkClientTrusted(java.security.cert.X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(java.security.cert.X509Certificate[] chain, String type) {}

    @Override
    public java.security.cert.X509Certificate[] getAcceptedIssuers() {
      return new java.security.cert.X509Certificate[0];
    }
  }

  private TlsCertificateFiles files(String name) throws IOException {
    NodeIdentity identity =
        ClusterBootstrap.create(
                ClusterBootstrap.defaultSpec(),
                NodeSpec.Availability.ACTIVE,
                new RandomIds(new SecureRandom()),
                new SecureRandom(),
                Instant.now())
            .identity();
    return new TlsCertificateFiles(
        Files.write(directory.resolve(name + "-ca.pem"), identity.root().pem()),
        Files.write(directory.resolve(name + "-cert.pem"), identity.chainPem()),
        Files.write(directory.resolve(name + "-key.pem"), PrivateKeys.encode(identity.key())));
  }
}
