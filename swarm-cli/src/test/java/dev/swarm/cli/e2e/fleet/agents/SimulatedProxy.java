package dev.swarm.cli.e2e.fleet.agents;

import dev.swarm.core.operation.proxy.DomainCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Answers the leader's domain checks on port 443 of all agents, as a healthy proxy would. */
public final class SimulatedProxy {
  public static final String KEY_STORE_PASSWORD = "fleet";

  private static final int BACKLOG = 128;

  private SimulatedProxy() {}

  /** Serves the certificate in a PKCS #12 file until the process exits. */
  static void start(Path keyStore) throws IOException, GeneralSecurityException {
    char[] password = KEY_STORE_PASSWORD.toCharArray();
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(KeyStore.getInstance(keyStore.toFile(), password), password);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    ServerSocket server = tls.getServerSocketFactory().createServerSocket(443, BACKLOG);
    Thread.startVirtualThread(() -> accept(server));
  }

  private static void accept(ServerSocket server) {
    try {
      while (true) {
        Socket client = server.accept();
        Thread.startVirtualThread(() -> answer(client));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void answer(Socket client) {
    try (client) {
      String response = "HTTP/1.1 " + DomainCheck.BACKEND_RESPONDED + " OK\r\n\r\n";
      client.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
      var _ = client.getInputStream().readAllBytes();
    } catch (IOException _) {
      // The leader repeats a check that has failed.
    }
  }
}
