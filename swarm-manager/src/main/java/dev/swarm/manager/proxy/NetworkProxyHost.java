package dev.swarm.manager.proxy;

import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.core.pki.TlsContexts;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.Reason;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.ProxyPlan;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Reaches the CA and the domains, on the threads of {@code blocking}.
 *
 * @param ownAddress this node's advertised host
 */
public record NetworkProxyHost(
    String ownAddress, SecureRandom random, Clock clock, Executor blocking) implements ProxyHost {
  private static final int TIMEOUT_MILLIS = 3000;

  private interface Call<T> {
    T run() throws IOException;
  }

  private static <T> T withAcme4j(Call<T> call) throws IOException {
    try {
      return call.run();
    } catch (NoClassDefFoundError e) {
      throw new IOException(
          "the leader is an application without the library org.shredzone.acme4j:acme4j-client; add"
              + " it to every manager",
          e);
    }
  }

  private <T> CompletionStage<T> start(Call<T> call) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return call.run();
          } catch (IOException e) {
            throw new CompletionException(e);
          }
        },
        blocking);
  }

  @Override
  public AcmeAccount newAccount() throws IOException {
    return withAcme4j(() -> AcmeClient.newAccount(random));
  }

  @Override
  public CompletionStage<SiteCertificate> order(ProxyPlan plan, String domain) {
    return start(() -> withAcme4j(() -> AcmeClient.order(plan, domain, random, clock)));
  }

  @Override
  public CompletionStage<?> handshake(String domain, String fingerprint, boolean orOwnAddress) {
    return start(
        () -> {
          String shown;
          try {
            shown = fingerprintAt(domain, domain);
          } catch (IOException e) {
            if (!orOwnAddress) {
              throw e;
            }
            shown = fingerprintAt(ownAddress, domain);
          }
          if (!shown.equals(fingerprint)) {
            throw new IOException("port 443 of " + domain + " shows another certificate");
          }
          return shown;
        });
  }

  private static String fingerprintAt(String host, String domain) throws IOException {
    try (SSLSocket socket =
        (SSLSocket) TlsContexts.unverified().getSocketFactory().createSocket()) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(domain)));
      socket.setSSLParameters(parameters);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.connect(new InetSocketAddress(host, 443), TIMEOUT_MILLIS);
      socket.startHandshake();
      return SiteCertificate.fingerprint(
          (X509Certificate) socket.getSession().getPeerCertificates()[0]);
    } catch (IOException e) {
      throw new IOException(
          "the leader cannot complete a handshake with %s:443: %s"
              .formatted(
                  host,
                  e instanceof UnknownHostException ? "the name does not resolve" : Reason.of(e)),
          e);
    }
  }
}
