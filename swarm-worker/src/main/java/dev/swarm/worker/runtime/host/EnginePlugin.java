package dev.swarm.worker.runtime.host;

import dev.swarm.core.base.io.Disk;
import dev.swarm.core.base.io.Reason;
import dev.swarm.worker.network.plugin.NetworkPlugin;
import dev.swarm.worker.os.FileDisk;
import dev.swarm.worker.os.MemoryDisk;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the overlay network driver on a socket in Docker Engine's plugin directory. The engine
 * waits 15 s per call if the socket is missing, and forever if the plugin does not answer. Socket
 * activation avoids both waits and is recommended: systemd keeps the socket open, and starts the
 * daemon at the first call.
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
   * Serves the network plugin on a socket inherited as standard input (socket activation), if any.
   * Keeps endpoints in memory if their directory is unusable, because Docker Engine would hang
   * without answers.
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
   * Stores the plugin's network records in {@code data}, the daemon's data directory, because
   * Docker Engine's networks survive reboots.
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
   * Stops serving. An inherited socket is instead served until the process exits; requests after
   * that wait for the next daemon.
   */
  @Override
  public void close() throws IOException {
    if (!handedIn) {
      server.close();
    }
  }
}
