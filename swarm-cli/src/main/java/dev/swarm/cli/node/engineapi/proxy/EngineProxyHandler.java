package dev.swarm.cli.node.engineapi.proxy;

import dev.swarm.cli.node.engineapi.http.ApiErrorException;
import dev.swarm.cli.node.engineapi.http.JsonErrorHandler;
import dev.swarm.cli.node.engineapi.http.ProxiedRequestEncoder;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Components;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.HttpStream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Proxies a request by tunnelling the client's connection to the container engine. The tunnel lasts
 * for one request and response or, if their length is unknown, until the connection closes.
 */
final class EngineProxyHandler extends Handler.Abstract {
  private final Path socket;

  EngineProxyHandler(Path socket) {
    this.socket = socket;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    SocketChannel engine;
    try {
      // One connection per request: a reused one could leak a response to another client.
      engine = SocketChannel.open(UnixDomainSocketAddress.of(socket));
    } catch (IOException e) {
      JsonErrorHandler.send(response, engineUnreachable(socket, e), callback);
      return true;
    }
    Components components = request.getComponents();
    Connector connector = request.getConnectionMetaData().getConnector();
    HttpConnectionFactory httpFactory = connector.getConnectionFactory(HttpConnectionFactory.class);
    EndPoint client = request.getConnectionMetaData().getConnection().getEndPoint();
    request.setAttribute(
        HttpStream.UPGRADE_CONNECTION_ATTRIBUTE,
        new EngineTunnel(
            client,
            components.getExecutor(),
            components.getByteBufferPool(),
            engine,
            ProxiedRequestEncoder.toProxiedRequest(request),
            () -> httpFactory.newConnection(connector, client)));
    request.addHttpStreamWrapper(HijackedHttpStream::new);
    callback.succeeded();
    return true;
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
