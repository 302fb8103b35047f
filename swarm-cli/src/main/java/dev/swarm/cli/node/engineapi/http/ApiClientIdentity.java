package dev.swarm.cli.node.engineapi.http;

import dev.swarm.core.access.Principal;
import dev.swarm.core.access.Role;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.List;
import jdk.net.ExtendedSocketOptions;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;

/** Describes the client of an API request for the audit log, from facts that it cannot forge. */
public final class ApiClientIdentity {
  private ApiClientIdentity() {}

  /** Returns the administrator that a client of the daemon's own listeners is. */
  public static ApiCaller administrator(Request request) {
    // Looking up a Unix user's name can be slow, so it is done once per connection.
    ConnectionMetaData connection = request.getConnectionMetaData();
    if (connection.getAttribute(ApiCaller.class.getName()) instanceof ApiCaller known) {
      return known;
    }
    ApiCaller admin = ApiCaller.of(new Principal(of(request), Role.ADMIN, List.of(), List.of()));
    connection.setAttribute(ApiCaller.class.getName(), admin);
    return admin;
  }

  /** Returns the Unix user, or the address and any certificate subject of a TCP client. */
  public static String of(Request request) {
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
