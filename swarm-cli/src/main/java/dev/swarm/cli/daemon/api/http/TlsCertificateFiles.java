package dev.swarm.cli.daemon.api.http;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.TextDecoder;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.PrivateKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.ssl.X509;

/**
 * The PEM files that configure a TLS listener, like dockerd's {@code --tls*} flags.
 *
 * @param ca the CA for client certificates; if empty, clients need none
 * @param cert the server certificate and any intermediates
 * @param key the unencrypted private key of {@code cert}
 */
public record TlsCertificateFiles(Optional<Path> ca, Path cert, Path key) {
  private static final long BYTES_MAX = 1 << 20;

  /** A dummy password for in-memory key stores. */
  private static final String PASSWORD = "in memory";

  /**
   * Configures mutual TLS. Any client with a certificate from {@code ca} gets root-level access.
   */
  public TlsCertificateFiles(Path ca, Path cert, Path key) {
    this(Optional.of(ca), cert, key);
  }

  /**
   * Loads the files into a Jetty TLS configuration.
   *
   * @throws IOException naming the bad file
   */
  public SslContextFactory.Server open() throws IOException {
    SslContextFactory.Server tls = new SslContextFactory.Server();
    try {
      KeyStore own = empty();
      own.setKeyEntry(
          "daemon",
          privateKey(),
          PASSWORD.toCharArray(),
          certificates(cert).toArray(new Certificate[0]));
      tls.setKeyStore(own);
      tls.setKeyStorePassword(PASSWORD);
      if (ca.isPresent()) {
        tls.setTrustStore(trusted(ca.get()));
        tls.setNeedClientAuth(true);
      }
      return tls;
    } catch (GeneralSecurityException e) {
      throw new IOException("the certificate in " + cert + " cannot be used: " + e.getMessage(), e);
    }
  }

  public void registerWith(ServerConnector connector) {
    connector.addBean(this);
  }

  /** TLS files that have been read, and that a running connector does not use yet. */
  public interface PendingReload {
    /** Uses the files for new connections. Open connections are not affected. */
    void apply() throws IOException;
  }

  /**
   * Reads the TLS files of a running server's connectors, without changing the connectors.
   *
   * @throws IOException naming the bad file
   */
  public static List<PendingReload> reread(Server server) throws IOException {
    List<PendingReload> reloads = new ArrayList<>();
    for (Connector connector : server.getConnectors()) {
      if (connector instanceof ServerConnector tcp
          && tcp.getBean(TlsCertificateFiles.class) != null) {
        TlsCertificateFiles files = tcp.getBean(TlsCertificateFiles.class);
        SslContextFactory.Server fresh = files.open();
        SslContextFactory running =
            tcp.getConnectionFactory(SslConnectionFactory.class).getSslContextFactory();
        reloads.add(() -> files.reload(running, fresh));
      }
    }
    return reloads;
  }

  private void reload(SslContextFactory running, SslContextFactory fresh) throws IOException {
    try {
      running.reload(factory -> {
        factory.setKeyStore(fresh.getKeyStore());
        factory.setTrustStore(fresh.getTrustStore());
      });
    } catch (Exception e) {
      throw new IOException("the certificate in " + cert + " cannot be used: " + Reason.of(e), e);
    }
  }

  /**
   * Returns a predicate for the host names that the server certificate covers.
   *
   * @throws IOException naming the bad file
   */
  public Predicate<String> names() throws IOException {
    X509 own = new X509("daemon", (X509Certificate) certificates(cert).getFirst());
    return own::matches;
  }

  /** Reads the server certificate and its intermediates. */
  public List<X509Certificate> chain() throws IOException {
    return certificates(cert).stream().map(X509Certificate.class::cast).toList();
  }

  private static KeyStore trusted(Path ca) throws GeneralSecurityException, IOException {
    KeyStore trusted = empty();
    List<? extends Certificate> roots = certificates(ca);
    for (int i = 0; i < roots.size(); i++) {
      trusted.setCertificateEntry("root-" + i, roots.get(i));
    }
    return trusted;
  }

  private static KeyStore empty() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private PrivateKey privateKey() throws IOException {
    try {
      return PrivateKeys.decode(read(key));
    } catch (CredentialException e) {
      throw new IOException("--tlskey " + key + ": " + e.getMessage(), e);
    }
  }

  private static List<? extends Certificate> certificates(Path file) throws IOException {
    try (var in = new java.io.ByteArrayInputStream(read(file))) {
      List<Certificate> found =
          List.copyOf(CertificateFactory.getInstance("X.509").generateCertificates(in));
      if (found.isEmpty()) {
        throw new IOException("the file " + file + " contains no PEM certificate");
      }
      return found;
    } catch (CertificateException e) {
      throw new IOException(
          "the file " + file + " contains no PEM certificate: " + e.getMessage(), e);
    }
  }

  private static byte[] read(Path file) throws IOException {
    if (!Files.isReadable(file)) {
      throw new IOException("the TLS file " + file + " does not exist or cannot be read");
    }
    if (Files.size(file) > BYTES_MAX) {
      throw new IOException("the TLS file " + file + " is too large to be a key or certificate");
    }
    byte[] bytes = Files.readAllBytes(file);
    return isDer(bytes)
        ? bytes
        : TextDecoder.decode(bytes, "the TLS file " + file).getBytes(StandardCharsets.UTF_8);
  }

  /** Detects a binary (DER) certificate: an ASN.1 sequence with a long-form length. */
  private static boolean isDer(byte[] bytes) {
    return bytes.length > 1 && bytes[0] == 0x30 && bytes[1] < 0;
  }
}
