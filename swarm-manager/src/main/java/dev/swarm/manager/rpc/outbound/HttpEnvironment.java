package dev.swarm.manager.rpc.outbound;

import dev.swarm.core.net.Subnet;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Reads the host's HTTP proxy and trusted CAs from the daemon's environment variables. */
public final class HttpEnvironment {
  private static final List<String> CA_BUNDLES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem");

  private final Map<String, String> environment;

  public HttpEnvironment(Map<String, String> environment) {
    this.environment = environment;
  }

  /** Java ignores the usual proxy variables. */
  public Optional<InetSocketAddress> proxy(URI url) {
    boolean direct =
        Stream.of(("localhost,127.0.0.0/8,::1," + variable("no_proxy").orElse("")).split("[,\\s]+"))
            .anyMatch(entry -> matches(entry.toLowerCase(Locale.ROOT), url));
    return variable(url.getScheme() + "_proxy")
        .filter(_ -> !direct)
        .map(text -> URI.create(text.contains("://") ? text : "http://" + text))
        .map(proxy ->
            new InetSocketAddress(proxy.getHost(), proxy.getPort() < 0 ? 80 : proxy.getPort()));
  }

  /** An entry of NO_PROXY is a domain, an address or a subnet, optionally with a port. */
  private static boolean matches(String entry, URI url) {
    int port = url.getPort() >= 0 ? url.getPort() : url.getScheme().equals("https") ? 443 : 80;
    String name =
        Subnet.single(entry).isPresent() ? entry : entry.replaceFirst(":" + port + "$", "");
    String host = url.getHost().toLowerCase(Locale.ROOT);
    return Subnet.parse(name)
        .or(() -> Subnet.single(name))
        .map(subnet -> subnet.find(host).isPresent())
        .orElseGet(() ->
            name.equals("*") || ("." + host).endsWith("." + name.replaceFirst("^\\*?\\.", "")));
  }

  private Optional<String> variable(String name) {
    return Stream.of(name.toUpperCase(Locale.ROOT), name)
        .map(key -> environment.getOrDefault(key, ""))
        .filter(value -> !value.isEmpty())
        .findFirst();
  }

  /** The bundled runtime's own CA list lacks the CAs that an operator has installed. */
  public SSLContext tls() throws GeneralSecurityException {
    Optional<Path> bundle =
        variable("ssl_cert_file")
            .map(Path::of)
            .or(() -> CA_BUNDLES.stream().map(Path::of).filter(Files::isReadable).findFirst());
    if (bundle.isEmpty()) {
      return SSLContext.getDefault();
    }
    KeyStore roots = KeyStore.getInstance("PKCS12");
    try (InputStream in = new BufferedInputStream(Files.newInputStream(bundle.get()))) {
      roots.load(null, null);
      for (Certificate root : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        roots.setCertificateEntry("root" + roots.size(), root);
      }
    } catch (IOException e) {
      throw new GeneralSecurityException(e);
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(roots);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
