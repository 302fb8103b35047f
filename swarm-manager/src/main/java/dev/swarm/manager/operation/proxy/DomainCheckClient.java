package dev.swarm.manager.operation.proxy;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.DomainWildcards;
import dev.swarm.core.operation.proxy.DomainCheck;
import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.core.pki.TlsContexts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Sends a domain's check to a node's proxy, so that DNS and CDNs do not affect it. Blocks. */
final class DomainCheckClient {
  private static final int CONNECT_MILLIS = 3000;
  private static final int RESPONSE_MILLIS = 10_000;
  private static final String RESPONDED = "HTTP/1.1 " + DomainCheck.BACKEND_RESPONDED;

  private DomainCheckClient() {}

  static void run(DomainCheck check, String ownAddress) throws IOException {
    // The routing mesh opens the port on a leader without a proxy task, unless it has no engine.
    Set<String> hosts = new LinkedHashSet<>(List.of(ownAddress));
    hosts.addAll(check.hosts());
    if (check.requests().isEmpty()) {
      connectToAny(hosts, check).close();
    }
    for (DomainCheck.Request request : check.requests()) {
      try (SSLSocket socket = connectToAny(hosts, check)) {
        if (!responds(socket, request)) {
          throw new IOException(request.error());
        }
      }
    }
  }

  private static boolean responds(SSLSocket socket, DomainCheck.Request request) {
    try {
      socket.setSoTimeout(RESPONSE_MILLIS);
      socket.getOutputStream().write(request.http().getBytes(StandardCharsets.US_ASCII));
      byte[] start = socket.getInputStream().readNBytes(RESPONDED.length());
      return new String(start, StandardCharsets.US_ASCII).equals(RESPONDED);
    } catch (IOException e) {
      return false;
    }
  }

  private static SSLSocket connectToAny(Set<String> hosts, DomainCheck check) throws IOException {
    String last = "";
    for (String host : hosts) {
      try {
        return connect(host, check);
      } catch (IOException e) {
        last = host + ": " + Reason.of(e);
      }
    }
    throw new IOException("the leader cannot reach the proxy on port 443 of " + last);
  }

  /** Only a server with the domain's key gets the check's token. */
  private static SSLSocket connect(String host, DomainCheck check) throws IOException {
    SSLSocket socket = (SSLSocket) TlsContexts.unverified().getSocketFactory().createSocket();
    try {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(DomainWildcards.hostOf(check.domain()))));
      socket.setSSLParameters(parameters);
      socket.setSoTimeout(CONNECT_MILLIS);
      socket.connect(new InetSocketAddress(host, 443), CONNECT_MILLIS);
      socket.startHandshake();
      X509Certificate shown = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      if (!SiteCertificate.fingerprint(shown).equals(check.fingerprint())) {
        throw new IOException("it shows another certificate");
      }
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }
}
