package dev.swarm.core.pki;

import java.net.Socket;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A TLS trust manager that accepts any server, for downloads that are verified by digest
 * afterwards. It extends X509ExtendedTrustManager because the JDK adds a host name check to a plain
 * X509TrustManager.
 */
final class UnverifiedTrustManager extends X509ExtendedTrustManager {
  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType) {}

  @Override
  public void checkServerTrusted(
      X509Certificate[] chain, String authType, @Nullable SSLEngine engine) {}

  @Override
  public void checkServerTrusted(
      X509Certificate[] chain, String authType, @Nullable Socket socket) {}

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType) {
    throw new IllegalStateException(
        "UnverifiedTrustManager cannot check client certificates: use it only for outgoing TLS"
            + " connections");
  }

  @Override
  public void checkClientTrusted(
      X509Certificate[] chain, String authType, @Nullable SSLEngine engine) {
    throw new IllegalStateException(
        "UnverifiedTrustManager cannot check client certificates: use it only for outgoing TLS"
            + " connections");
  }

  @Override
  public void checkClientTrusted(
      X509Certificate[] chain, String authType, @Nullable Socket socket) {
    throw new IllegalStateException(
        "UnverifiedTrustManager cannot check client certificates: use it only for outgoing TLS"
            + " connections");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
