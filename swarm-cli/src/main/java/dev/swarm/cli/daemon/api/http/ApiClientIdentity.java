package dev.swarm.cli.daemon.api.http;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.Map;
import jdk.net.ExtendedSocketOptions;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/** Describes the client of an API request for the audit log. */
public final class ApiClientIdentity {
  private ApiClientIdentity() {}

  /** Returns the administrator that a client of the daemon's own listeners is. */
  public static ApiCaller administrator(Request request) {
    return ApiCaller.of(new Principal(of(request), Role.ADMIN, Map.of()));
  }

  /** Returns the client's IP address; empty for a Unix socket. */
  public static String address(Request request) {
    return DashboardClient.of(request)
        .map(DashboardClient::address)
        .orElseGet(() -> address(request.getConnectionMetaData().getRemoteSocketAddress()));
  }

  static String address(@Nullable SocketAddress remote) {
    return remote instanceof InetSocketAddress tcp ? tcp.getHostString() : "";
  }

  /** Names the client. The name ends with facts that the client cannot forge. */
  public static String of(Request request) {
    // Looking up a Unix user's name can be slow, so it is done once per connection.
    ConnectionMetaData connection = request.getConnectionMetaData();
    String key = ApiClientIdentity.class.getName();
    if (connection.getAttribute(key) == null) {
      connection.setAttribute(key, peer(request));
    }
    return DashboardClient.of(request).map(browser -> browser.name() + " via ").orElse("")
        + connection.getAttribute(key);
  }

  /** Returns the Unix user, or the address and any certificate subject of a TCP client. */
  private static String peer(Request request) {
    EndPoint endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
    if (!(endPoint.getRemoteSocketAddress() instanceof InetSocketAddress remote)) {
      return unixUser(endPoint);
    }
    EndPoint.SslSessionData tls = endPoint.getSslSessionData();
    X509Certificate[] chain = tls == null ? null : tls.peerCertificates();
    String name =
        chain == null || chain.length == 0
            ? "unauthenticated client"
            : chain[0].getSubjectX500Principal().getName();
    return name + " at " + remote.getHostString();
  }

  private static String unixUser(EndPoint endPoint) {
    try {
      if (endPoint.getTransport() instanceof SocketChannel channel) {
        return "user " + channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
      }
    } catch (IOException | UnsupportedOperationException e) {
      // Not every platform reports the peer of a Unix socket.
    }
    return "unknown local user";
  }
}
