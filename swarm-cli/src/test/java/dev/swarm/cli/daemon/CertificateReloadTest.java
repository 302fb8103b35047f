package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.config.DaemonConfigSources;
import dev.swarm.cli.daemon.api.http.TlsCertificateFiles;
import dev.swarm.cli.daemon.options.DaemonOptions;
import dev.swarm.cli.daemon.options.DaemonOptionsParser;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.node.SwarmNode;
import docker.swarmkit.v1.NodeSpec;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import javax.net.ssl.SSLSocket;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateReloadTest {
  @TempDir Path folder;

  /** Writes NAME.ca, NAME.crt and NAME.key for a new CA, and returns the certificate. */
  private Certificate writeFiles(String name) throws Exception {
    SecureRandom random = new SecureRandom();
    NodeIdentity identity =
        ClusterBootstrap.create(
                ClusterBootstrap.defaultSpec(),
                NodeSpec.Availability.ACTIVE,
                new RandomIds(random),
                random,
                Instant.now())
            .identity();
    Files.write(folder.resolve(name + ".ca"), identity.root().pem());
    Files.write(folder.resolve(name + ".key"), PrivateKeys.encode(identity.key()));
    Path certificate = Files.write(folder.resolve(name + ".crt"), identity.chainPem());
    try (var in = Files.newInputStream(certificate)) {
      return CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  private DaemonOptions options(String api) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("daemon.yaml"),
            """
            data-dir: DIR/data
            engine: none
            host: [unix://DIR/api.sock, tcp://API]
            tlsverify: true
            tlscacert: DIR/api.ca
            tlscert: DIR/api.crt
            tlskey: DIR/api.key
            dashboard-addr: DASHBOARD
            dashboard-tlscacert: DIR/dashboard.ca
            dashboard-tlscert: DIR/dashboard.crt
            dashboard-tlskey: DIR/dashboard.key
            """
                .replace("API", api)
                .replace("DASHBOARD", InProcessNodes.freeAddress())
                .replace("DIR", folder.toString()));
    return DaemonOptionsParser.read(new DaemonConfigSources(file, true, Map.of(), Map.of()).read());
  }

  /** Returns a TLS client that uses the API's current files. */
  private SslContextFactory client() throws Exception {
    SslContextFactory client =
        new TlsCertificateFiles(
                folder.resolve("api.ca"), folder.resolve("api.crt"), folder.resolve("api.key"))
            .open();
    client.start();
    return client;
  }

  private static Certificate servedAt(String address, SslContextFactory client) throws Exception {
    URI uri = URI.create("tcp://" + address);
    try (SSLSocket socket =
        (SSLSocket)
            client.getSslContext().getSocketFactory().createSocket(uri.getHost(), uri.getPort())) {
      socket.startHandshake();
      return socket.getSession().getPeerCertificates()[0];
    }
  }

  @Test
  void apiKeepsItsCertificateIfTheDashboardsFilesAreInvalid() throws Exception {
    Certificate first = writeFiles("api");
    writeFiles("dashboard");
    SslContextFactory firstClient = client();
    String api = InProcessNodes.freeAddress();
    try (SwarmNode node = SwarmNode.builder(folder.resolve("data")).start();
        ApiServers servers = ApiServers.open(options(api), node, new CountDownLatch(0))) {
      Certificate second = writeFiles("api");
      Files.writeString(folder.resolve("dashboard.key"), "garbage");
      assertThrows(IOException.class, servers::reloadCertificates);
      assertEquals(first, servedAt(api, firstClient));

      writeFiles("dashboard");
      servers.reloadCertificates();
      assertEquals(second, servedAt(api, client()));
    }
  }

  @Test
  void certificateIsReportedFromTwoWeeksBeforeItsEndUntilItsSuccessorIsLoaded() throws Exception {
    writeFiles("api");
    ServerCertificates certificates = new ServerCertificates(options("127.0.0.1:1"));
    assertEquals(List.of(), certificates.conditions(Instant.now().plus(Duration.ofDays(75))));
    Instant late = Instant.now().plus(Duration.ofDays(77));
    // The CA's certificate lasts for 20 years.
    Files.copy(
        folder.resolve("api.ca"), folder.resolve("api.crt"), StandardCopyOption.REPLACE_EXISTING);
    assertTrue(
        certificates.conditions(late).getFirst().detail().contains("api.crt is valid until"));
    certificates.reread();
    assertEquals(List.of(), certificates.conditions(late));
  }
}
