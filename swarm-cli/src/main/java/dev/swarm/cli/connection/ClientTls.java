package dev.swarm.cli.connection;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.net.HostPort;
import dev.swarm.host.TextFileReader;
import dev.swarm.host.tls.UserCredential;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** The CA that a client trusts, and the client's own certificate and key. */
public final class ClientTls {
  /** The names of the files in the Docker CLI's {@code DOCKER_CERT_PATH}. */
  public static final String CA = "ca.pem";

  public static final String CERT = "cert.pem";
  public static final String KEY = "key.pem";

  private static final int FILE_BYTES_MAX = 1 << 20;

  private final Map<String, String> pems;
  private final SSLContext context;

  /**
   * Parses {@code pems}.
   *
   * @param origins gives the source of a PEM text, for messages
   */
  private ClientTls(Map<String, String> pems, Function<String, ?> origins) throws IOException {
    this.pems = Map.copyOf(pems);
    if (pems.containsKey(CERT) != pems.containsKey(KEY)) {
      throw new IOException(
          "cannot use TLS with only one of a client certificate and its key: give both --tlscert"
              + " and --tlskey");
    }
    String reading = CA;
    try {
      TrustManager[] trust = {new AnyServer()};
      if (pems.containsKey(CA)) {
        trust = trusting(PemKeys.certificates(pems.getOrDefault(CA, "")));
      }
      // Unlike PKCS12, this type of store needs no slow key derivation.
      KeyStore own = KeyStore.getInstance("JKS");
      own.load(null, null);
      if (pems.containsKey(CERT)) {
        reading = CERT;
        List<X509Certificate> chain = PemKeys.certificates(pems.getOrDefault(CERT, ""));
        reading = KEY;
        PrivateKey key = PemKeys.key(pems.getOrDefault(KEY, ""), chain.getFirst().getPublicKey());
        own.setKeyEntry("client", key, new char[0], chain.toArray(X509Certificate[]::new));
      }
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(own, new char[0]);
      context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust, null);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot use " + origins.apply(reading) + ": " + e.getMessage(), e);
    }
  }

  /**
   * Reads the files for {@link #CA}, {@link #CERT} and {@link #KEY}. Without a CA, the server is
   * not verified.
   */
  public static ClientTls read(Map<String, Path> files) throws IOException {
    Map<String, String> pems = new HashMap<>();
    for (Map.Entry<String, Path> file : new TreeMap<>(files).entrySet()) {
      pems.put(file.getKey(), TextFileReader.read(file.getValue(), FILE_BYTES_MAX));
    }
    return new ClientTls(pems, name -> String.valueOf(files.get(name)));
  }

  public static ClientTls of(UserCredential credential) throws IOException {
    return new ClientTls(
        Map.of(
            CA, credential.authorityPem(),
            CERT, credential.certificatePem(),
            KEY, credential.keyPem()),
        _ -> "the credential");
  }

  /** Returns the PEM texts by file name. They include the private key. */
  public Map<String, String> pems() {
    return pems;
  }

  private static TrustManager[] trusting(List<X509Certificate> authorities)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    for (X509Certificate authority : authorities) {
      store.setCertificateEntry(Integer.toString(store.size()), authority);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return factory.getTrustManagers();
  }

  /** Starts TLS over {@code transport}, which the link then owns. */
  Link over(Socket transport, HostPort server, boolean verifyHostName) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(transport, server.host(), server.port(), true);
    if (verifyHostName && pems.containsKey(CA)) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
    }
    return Relay.start(transport, socket);
  }

  /** Returns the message for a failed connection, with the likely cause if TLS failed. */
  static String explain(IOException error) {
    String message = Reason.of(error);
    if (!(error instanceof SSLException)) {
      return message;
    }
    if (message.contains("PKIX path")) {
      return "the server's certificate has expired or is not signed by the trusted CA";
    }
    return message.matches("(?s).*fatal alert: (\\w*certificate\\w*|unknown_ca).*")
        ? "the server rejected the client's certificate, which may be missing, expired or revoked"
            + " ("
            + message
            + ")"
        : "TLS failed: " + message;
  }

  /** Accepts every server, as Docker's {@code --tls} without {@code --tlsverify} does. */
  private static final class AnyServer implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("a client accepts no connections");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
