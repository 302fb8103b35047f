package dev.swarm.worker.network;

import java.io.IOException;

/** Reports changes of the host's nftables ruleset, from a thread that sleeps in between. */
final class NftEvents implements AutoCloseable {
  private final NetlinkSocket socket;
  private boolean closed;

  NftEvents(Runnable changed) throws IOException {
    socket = NetlinkSocket.subscribeToNftables();
    Thread.ofPlatform()
        .daemon()
        .name("swarm-firewall")
        .start(
            () -> {
              try (socket) {
                for (socket.awaitEvents(); isOpen(); socket.awaitEvents()) {
                  changed.run();
                }
              }
            });
  }

  private synchronized boolean isOpen() {
    return !closed;
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      socket.wake();
    }
  }
}
