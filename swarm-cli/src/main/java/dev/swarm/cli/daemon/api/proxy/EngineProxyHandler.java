package dev.swarm.cli.daemon.api.proxy;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.JsonErrorHandler;
import dev.swarm.cli.daemon.api.http.ProxiedRequest;
import dev.swarm.cli.daemon.api.http.ProxiedRequestEncoder;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.HttpStream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Proxies a request to the container engine, without buffering or changing any body. */
final class EngineProxyHandler extends Handler.Abstract {
  private final Path socket;

  EngineProxyHandler(Path socket) {
    this.socket = socket;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    ProxiedRequest proxied = ProxiedRequestEncoder.toProxiedRequest(request);
    try {
      if (EngineReadRelay.accepts(request)) {
        EngineReadRelay.of(request, socket).relay(request, proxied);
      } else {
        tunnel(request, proxied);
      }
    } catch (IOException e) {
      JsonErrorHandler.send(response, engineUnreachable(socket, e), callback);
      return true;
    }
    request.addHttpStreamWrapper(HijackedHttpStream::new);
    callback.succeeded();
    return true;
  }

  /**
   * Tunnels the client's connection for one request and response or, if their length is unknown,
   * until the connection closes.
   */
  private void tunnel(Request request, ProxiedRequest proxied) throws IOException {
    Connector connector = request.getConnectionMetaData().getConnector();
    HttpConnectionFactory httpFactory = connector.getConnectionFactory(HttpConnectionFactory.class);
    EndPoint client = request.getConnectionMetaData().getConnection().getEndPoint();
    request.setAttribute(
        HttpStream.UPGRADE_CONNECTION_ATTRIBUTE,
        new EngineTunnel(
            client,
            connector,
            SocketChannel.open(UnixDomainSocketAddress.of(socket)),
            proxied,
            () -> httpFactory.newConnection(connector, client)));
  }

  static ApiErrorException engineUnreachable(Path socket, IOException why) {
    return ApiErrorException.unavailable(
        "the container engine cannot be reached at unix://"
            + socket
            + " ("
            + why.getMessage()
            + "); is it running?");
  }
}
