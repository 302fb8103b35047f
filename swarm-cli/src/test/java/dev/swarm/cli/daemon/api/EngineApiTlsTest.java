package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.daemon.api.http.TlsCertificateFiles;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.ca.ClusterBootstrap;
import docker.swarmkit.v1.NodeSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EngineApiTlsTest {
  @TempDir Path directory;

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

  private static EngineApiServer.TcpListenAddress loopback(TlsCertificateFiles files) {
    return new EngineApiServer.TcpListenAddress(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Optional.of(files));
  }

  private static SSLSocket connect(TlsCertificateFiles client, int port) throws Exception {
    SslContextFactory.Server contexts = client.open();
    contexts.start();
    SSLSocket socket =
        (SSLSocket)
            contexts
                .getSslContext()
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), port);
    socket.setUseClientMode(true);
    return socket;
  }

  private static void write(SSLSocket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void anAddressWithoutAFixedPortCanBePrinted() throws IOException {
    assertEquals("tcp://127.0.0.1:0 with TLS", loopback(files("own")).toString());
  }

  @Test
  void hijackedTlsConnectionSupportsHalfClose() throws Exception {
    TlsCertificateFiles files = files("own");
    try (ApiServerFixture apiServerFixture =
            new ApiServerFixture(directory, List.of(loopback(files)));
        SSLSocket client = connect(files, apiServerFixture.server.tcpPorts().getFirst())) {
      write(client, "POST /containers/x/attach HTTP/1.1\r\nHost: x\r\n\r\n");
      try (FakeEngine.Call call = apiServerFixture.engine.next()) {
        write(client, "input");
        assertEquals("input", call.read(5));
        client.shutdownOutput();
        assertEquals("", call.readAll());
        call.write("output goes on");
      }
      assertEquals(
          "output goes on",
          new String(client.getInputStream().readNBytes(14), StandardCharsets.UTF_8));
    }
  }

  @Test
  void tlsConnectionIsReusableAfterAProxiedRequest() throws Exception {
    TlsCertificateFiles files = files("own");
    String reply = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}";
    try (ApiServerFixture apiServerFixture =
            new ApiServerFixture(directory, List.of(loopback(files)));
        SSLSocket client = connect(files, apiServerFixture.server.tcpPorts().getFirst())) {
      for (int i = 0; i < 2; i++) {
        // The second request arrives in the same TLS record as the first, or after its response.
        String ping = "GET /_ping HTTP/1.1\r\nHost: x\r\n\r\n";
        write(client, "GET /volumes HTTP/1.1\r\nHost: x\r\n\r\n" + (i == 0 ? ping : ""));
        try (FakeEngine.Call call = apiServerFixture.engine.next()) {
          call.write(reply);
          assertEquals(reply, read(client, reply.length()));
        }
        write(client, i == 0 ? "" : ping);
        assertEquals("HTTP/1.1 200 OK", read(client, 15));
        StringBuilder rest = new StringBuilder();
        while (!rest.toString().endsWith("\r\n\r\nOK")) {
          String one = read(client, 1);
          assertEquals(1, one.length(), rest::toString);
          rest.append(one);
        }
      }
    }
  }

  private static String read(SSLSocket socket, int bytes) throws IOException {
    return new String(socket.getInputStream().readNBytes(bytes), StandardCharsets.UTF_8);
  }

  @Test
  void clientCertificateFromAnotherCaIsRejected() throws Exception {
    TlsCertificateFiles files = files("own");
    TlsCertificateFiles others = files("other");
    TlsCertificateFiles stranger = new TlsCertificateFiles(files.ca(), others.cert(), others.key());
    try (ApiServerFixture apiServerFixture =
            new ApiServerFixture(directory, List.of(loopback(files)));
        SSLSocket client = connect(stranger, apiServerFixture.server.tcpPorts().getFirst())) {
      assertThrows(
          IOException.class,
          () -> {
            write(client, "GET /_ping HTTP/1.1\r\nHost: x\r\n\r\n");
            assertEquals(-1, client.getInputStream().read());
            throw new IOException("the connection was closed without a word");
          });
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void pemFilesMayStartWithAByteOrderMark(Charset charset) throws Exception {
    TlsCertificateFiles files = files("own");
    Certificate expected = files.open().getKeyStore().getCertificate("daemon");
    for (Path file : List.of(files.ca().orElseThrow(), files.cert(), files.key())) {
      Files.writeString(file, "\uFEFF" + Files.readString(file).replace("\n", "\r\n"), charset);
    }
    assertEquals(expected, files.open().getKeyStore().getCertificate("daemon"));

    Files.write(files.cert(), expected.getEncoded());
    assertEquals(expected, files.open().getKeyStore().getCertificate("daemon"), "DER is binary");
  }

  @Test
  void errorForMissingTlsFileNamesTheFile() throws Exception {
    TlsCertificateFiles files = files("own");
    Path missing = directory.resolve("missing.pem");
    IOException refusal =
        assertThrows(
            IOException.class,
            () -> new TlsCertificateFiles(missing, files.cert(), files.key()).open());
    assertTrue(String.valueOf(refusal.getMessage()).contains("missing.pem"));
    assertThrows(
        IOException.class,
        () -> new TlsCertificateFiles(files.ca(), files.key(), files.key()).open());
  }
}
