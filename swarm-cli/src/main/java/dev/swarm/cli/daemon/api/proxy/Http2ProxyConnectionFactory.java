package dev.swarm.cli.daemon.api.proxy;

import dev.swarm.cli.daemon.api.http.ApiAuthenticator;
import dev.swarm.cli.daemon.api.http.ProxiedRequest;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.AbstractConnector;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.HostPort;
import org.jspecify.annotations.Nullable;

/**
 * Proxies cleartext HTTP/2 connections (h2c with prior knowledge) to the container engine. Clients
 * of Docker Engine 29 reach BuildKit's gRPC services this way.
 */
final class Http2ProxyConnectionFactory extends AbstractConnectionFactory
    implements ConnectionFactory.Upgrading {
  /** The start of the HTTP/2 preface, which Jetty has already parsed as an HTTP/1 request. */
  private static final String CONSUMED = "PRI * HTTP/2.0\r\n\r\n";

  private final Path socket;

  private Http2ProxyConnectionFactory(Path socket) {
    super("h2c");
    this.socket = socket;
  }

  static void install(Server server, Path socket) {
    for (Connector connector : server.getConnectors()) {
      if (connector.getBean(ApiAuthenticator.class) == null) {
        ((AbstractConnector) connector)
            .addConnectionFactory(new Http2ProxyConnectionFactory(socket));
      }
      // The preface has no Host header. Jetty would use the socket's path instead, and reject it.
      connector
          .getConnectionFactory(HttpConnectionFactory.class)
          .getHttpConfiguration()
          .setServerAuthority(new HostPort("docker"));
    }
  }

  @Override
  public @Nullable Connection upgradeConnection(
      Connector connector,
      EndPoint client,
      MetaData.Request request,
      HttpFields.@Nullable Mutable responseFields) {
    // A request with "Upgrade: h2c", such as POST /session, is routed like any other request.
    if (!HttpMethod.PRI.is(request.getMethod())) {
      return null;
    }
    SocketChannel engine;
    try {
      engine = SocketChannel.open(UnixDomainSocketAddress.of(socket));
    } catch (IOException e) {
      throw new HttpException.RuntimeException(
          HttpStatus.SERVICE_UNAVAILABLE_503,
          EngineProxyHandler.engineUnreachable(socket, e).message(),
          e);
    }
    client.setIdleTimeout(0);
    return new EngineTunnel(
        client,
        connector,
        engine,
        new ProxiedRequest(
            StandardCharsets.US_ASCII.encode(CONSUMED),
            /* toHead= */ false,
            /* framed= */ false,
            /* staysOpen= */ false,
            /* lengthUnspecified= */ false),
        () -> newConnection(connector, client));
  }

  @Override
  public Connection newConnection(Connector connector, EndPoint client) {
    return connector
        .getConnectionFactory(HttpConnectionFactory.class)
        .newConnection(connector, client);
  }
}
