package dev.swarm.worker.runtime.host;

import dev.swarm.core.base.io.Reason;
import dev.swarm.host.SocketFile;
import dev.swarm.worker.network.plugin.NetworkPlugin;
import dev.swarm.worker.os.ClientConnections;
import dev.swarm.worker.os.RequestThreads;
import java.io.IOException;
import java.nio.file.Path;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.unixdomain.server.UnixDomainServerConnector;

/** The HTTP server for the engine's calls to the network plugin, on an owner-only Unix socket. */
final class PluginServer {
  private static final int HEADER_BYTES_MAX = 8 << 10;
  private static final int INPUT_BUFFER_BYTES = 32 << 10;
  private static final int SELECTORS = 1;

  private final Server server;

  private PluginServer(Server server) {
    this.server = server;
  }

  /**
   * Creates the socket and starts serving.
   *
   * @throws IOException if the socket cannot be created, or another daemon listens on it
   */
  static PluginServer at(Path socket, NetworkPlugin plugin) throws IOException {
    SocketFile file = new SocketFile(socket, "--engine-plugins");
    file.makeWay();
    Server server = new Server(RequestThreads.platform("swarm-plugin"));
    connector(server).setUnixDomainPath(socket);
    PluginServer running = start(server, plugin);
    try {
      file.restrictToOwner();
      return running;
    } catch (IOException e) {
      running.close();
      throw e;
    }
  }

  /** Serves on the listening socket that this process was given as its standard input. */
  static PluginServer onStandardInput(NetworkPlugin plugin) throws IOException {
    Server server = new Server(RequestThreads.platform("swarm-plugin"));
    connector(server).setInheritChannel(true);
    return start(server, plugin);
  }

  private static PluginServer start(Server server, NetworkPlugin plugin) throws IOException {
    server.setHandler(new PluginRequestHandler(plugin));
    PluginServer running = new PluginServer(server);
    try {
      server.start();
      return running;
    } catch (Exception e) {
      running.close();
      throw new IOException("cannot listen on the network plugin socket: " + Reason.of(e), e);
    }
  }

  private static UnixDomainServerConnector connector(Server server) {
    HttpConfiguration configuration = new HttpConfiguration();
    configuration.setSendServerVersion(false);
    configuration.setRequestHeaderSize(HEADER_BYTES_MAX);
    // Engines send the socket's path as their Host, or nothing.
    configuration.setHttpCompliance(
        HttpCompliance.RFC7230.with(
            "engine",
            HttpCompliance.Violation.UNSAFE_HOST_HEADER,
            HttpCompliance.Violation.MISMATCHED_AUTHORITY));
    var connector =
        new UnixDomainServerConnector(
            server, SELECTORS, SELECTORS, new ClientConnections(configuration, INPUT_BUFFER_BYTES));
    // The engine reuses its connections, and takes a second to recover from a closed one.
    connector.setIdleTimeout(0);
    server.addConnector(connector);
    return connector;
  }

  /** Stops serving and removes the socket's file. */
  void close() throws IOException {
    try {
      server.stop();
    } catch (Exception e) {
      throw new IOException("the network driver plugin did not stop: " + Reason.of(e), e);
    }
  }
}
