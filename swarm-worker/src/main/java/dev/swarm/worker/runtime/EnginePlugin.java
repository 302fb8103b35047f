package dev.swarm.worker.runtime;

import dev.swarm.core.port.Disk;
import dev.swarm.core.port.Reason;
import dev.swarm.worker.disk.FileDisk;
import dev.swarm.worker.disk.MemoryDisk;
import dev.swarm.worker.network.plugin.NetworkPlugin;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the network driver on a socket where the engine finds it. The engine waits 15 seconds per
 * call for a missing plugin, and forever for one that listens but does not answer. The socket is
 * therefore best held by the service manager, which starts the daemon at the first call.
 */
public final class EnginePlugin implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EnginePlugin.class);

  private final NetworkPlugin plugin;
  private final PluginServer server;
  private final boolean handedIn;

  private EnginePlugin(NetworkPlugin plugin, PluginServer server, boolean handedIn) {
    this.plugin = plugin;
    this.server = server;
    this.handedIn = handedIn;
  }

  /**
   * Creates the plugin socket and serves on it.
   *
   * @param directory the engine's plugin directory; created if missing
   * @throws IOException if the socket cannot be created, or another daemon listens on it
   */
  public static EnginePlugin in(Path directory) throws IOException {
    Path socket = directory.resolve(NetworkPlugin.DRIVER + ".sock");
    NetworkPlugin plugin = new NetworkPlugin(new FileDisk(endpoints(socket)));
    return new EnginePlugin(plugin, PluginServer.at(socket, plugin), false);
  }

  /**
   * Serves on the socket inherited as standard input (socket activation), if there is one. The
   * plugin must then answer, so it falls back to an empty in-memory store if its files are
   * unusable.
   */
  public static Optional<EnginePlugin> handedIn() throws IOException {
    if (System.inheritedChannel() instanceof ServerSocketChannel listening
        && listening.getLocalAddress() instanceof UnixDomainSocketAddress address) {
      NetworkPlugin plugin = new NetworkPlugin(diskOrMemory(endpoints(address.getPath())));
      return Optional.of(new EnginePlugin(plugin, PluginServer.onStandardInput(plugin), true));
    }
    return Optional.empty();
  }

  /**
   * Returns the directory for endpoint records. It is next to the socket, so a reboot clears it and
   * any daemon that serves the socket can use it.
   */
  private static Path endpoints(Path socket) {
    return socket.toAbsolutePath().resolveSibling(NetworkPlugin.DRIVER + ".endpoints");
  }

  /**
   * Stores the engine's networks in the data directory, because the engine persists them too.
   *
   * @param data the daemon's data directory
   */
  public void keepNetworksIn(Path data) throws IOException {
    plugin.keepNetworks(new FileDisk(data.resolve("engine-networks")));
  }

  private static Disk diskOrMemory(Path directory) {
    try {
      return new FileDisk(directory);
    } catch (IOException e) {
      LOG.error("{} cannot be used: {}", directory, Reason.of(e));
      return new MemoryDisk();
    }
  }

  public NetworkPlugin plugin() {
    return plugin;
  }

  /**
   * Stops serving. An inherited socket stays open until the process exits, so earlier calls are
   * answered and later calls wait for the next daemon.
   */
  @Override
  public void close() throws IOException {
    if (!handedIn) {
      server.close();
    }
  }
}
