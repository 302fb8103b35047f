package dev.swarm.cli.connection;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.core.net.HostPort;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.TrustManagerFactory;

/**
 * An HTTPS server on 127.0.0.1 that requires a client certificate. The PEM files beside this class
 * are test keys from openssl; their certificates are valid for 100 years.
 */
public final class TlsTestServer implements AutoCloseable {
  /**
   * Answers one request, whose body is unread if it is chunked, and returns whether to read
   * another.
   */
  public interface Handler {
    boolean handle(String request, Socket socket) throws IOException;
  }

  /** The method and target of each request. */
  public final List<String> requests = new CopyOnWriteArrayList<>();

  public final List<Socket> connections = new CopyOnWriteArrayList<>();
  private final SSLServerSocket server;
  private final Handler handler;
  private final Thread acceptor;

  public TlsTestServer(Handler handler) throws Exception {
    this.handler = handler;
    X509Certificate certificate = PemKeys.certificates(pem("server")).getFirst();
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry(
        "server",
        PemKeys.key(pem("server"), certificate.getPublicKey()),
        new char[0],
        new X509Certificate[] {certificate});
    store.setCertificateEntry("ca", PemKeys.certificates(pem("ca")).getFirst());
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    server =
        (SSLServerSocket)
            context
                .getServerSocketFactory()
                .createServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
    server.setNeedClientAuth(true);
    acceptor = Thread.ofPlatform().daemon().start(this::accept);
  }

  /** Returns a server that answers with raw responses, or disconnects for an empty one. */
  public static TlsTestServer answering(UnaryOperator<String> answers) throws Exception {
    return new TlsTestServer((request, socket) -> reply(socket, answers.apply(request)));
  }

  public static boolean reply(Socket socket, String reply) throws IOException {
    socket.getOutputStream().write(reply.getBytes(StandardCharsets.UTF_8));
    return !reply.isEmpty();
  }

  public static String pem(String name) throws IOException {
    try (InputStream in = TlsTestServer.class.getResourceAsStream(name + ".pem")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Returns the text of a credential file for these managers. */
  public static String credential(TlsTestServer... managers) throws IOException {
    StringBuilder text = new StringBuilder("user: ci\n");
    for (TlsTestServer manager : managers) {
      text.append("engine-api: ").append(manager.address()).append('\n');
    }
    return text + pem("ec-pkcs8") + pem("ec-cert") + pem("ca");
  }

  public HostPort address() {
    return new HostPort("127.0.0.1", server.getLocalPort());
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = server.accept();
        connections.add(socket);
        Thread.ofPlatform().daemon().start(() -> serveConnection(socket));
      }
    } catch (IOException e) {
      // The server was closed.
    }
  }

  private void serveConnection(Socket socket) {
    try (socket) {
      for (String request = request(socket); !request.isEmpty(); request = request(socket)) {
        requests.add(request);
        if (request.equals("GET /_ping")
            ? !reply(socket, FakeDaemon.ok("OK"))
            : !handler.handle(request, socket)) {
          return;
        }
      }
    } catch (IOException e) {
      // The client reports failed handshakes and lost connections.
    }
  }

  /** Skips a body of known length. */
  private static String request(Socket socket) throws IOException {
    StringBuilder head = new StringBuilder();
    while (!head.toString().endsWith("\r\n\r\n")) {
      int next = socket.getInputStream().read();
      if (next < 0) {
        return "";
      }
      head.append((char) next);
    }
    Matcher length = Pattern.compile("Content-Length: (\\d+)").matcher(head);
    socket.getInputStream().skipNBytes(length.find() ? Long.parseLong(length.group(1)) : 0);
    return head.substring(0, head.indexOf(" HTTP/"));
  }

  @Override
  public void close() throws IOException {
    stop();
  }

  public void stop() throws IOException {
    server.close();
    // The port stays open until the blocked accept call has returned.
    try {
      acceptor.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    for (Socket socket : connections) {
      socket.close();
    }
  }
}
