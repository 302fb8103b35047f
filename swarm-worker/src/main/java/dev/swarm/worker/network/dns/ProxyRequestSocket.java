package dev.swarm.worker.network.dns;

import dev.swarm.core.network.dns.BackendNames;
import dev.swarm.core.network.dns.ProxyRequest;
import dev.swarm.worker.api.ProxyRequests;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;

/** Receives the reports of one proxy task's requests, inside its container. */
final class ProxyRequestSocket implements AutoCloseable {
  /** Holds a burst while the daemon pauses. The kernel may allow less. */
  private static final int BUFFER_BYTES = 4 << 20;

  private final DatagramChannel channel;

  private ProxyRequestSocket(DatagramChannel channel) {
    this.channel = channel;
  }

  /**
   * Binds the socket in the calling thread's network namespace. During a restart, it shares its
   * address with that of another process.
   */
  static ProxyRequestSocket open() throws IOException {
    DatagramChannel channel = DatagramChannel.open(StandardProtocolFamily.INET);
    try {
      channel
          .setOption(StandardSocketOptions.SO_REUSEPORT, true)
          .setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES)
          .bind(new InetSocketAddress(BackendNames.SERVER.toString(), ProxyRequest.PORT));
      return new ProxyRequestSocket(channel);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Blocks until the socket is closed. */
  void receive(ProxyRequests listener) {
    ByteBuffer buffer = ByteBuffer.allocate(ProxyRequest.BYTES_MAX);
    try {
      while (channel.isOpen()) {
        channel.receive(buffer.clear());
        ProxyRequest.parse(buffer.array(), buffer.position())
            .ifPresent(request ->
                listener.finished(
                    request.domain(), request.status(), request.duration().toNanos()));
      }
    } catch (IOException ended) {
      close();
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      return; // The channel is unusable either way.
    }
  }
}
