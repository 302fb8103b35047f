package dev.swarm.worker.network;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** Reports changes of the host's nftables ruleset, from a thread that sleeps in between. */
final class NftEvents implements AutoCloseable {
  /**
   * The tables and chains that Docker Engine changes for each container. They have no rule of the
   * swarm.
   */
  private static final Pattern ENGINE_RULES =
      Pattern.compile("(raw|nat|docker-bridges)/.*|filter/DOCKER");

  private final AtomicLong count = new AtomicLong();
  private final NetlinkSocket socket;
  private boolean closed;

  NftEvents(Runnable changed) throws IOException {
    socket = NetlinkSocket.subscribeToNftables();
    Thread.ofPlatform()
        .daemon()
        .name("swarm-firewall")
        .start(() -> {
          try (socket) {
            while (isOpen()) {
              if (socket.awaitEvents(NftEvents::matter)) {
                count.incrementAndGet();
                changed.run();
              }
            }
          }
        });
  }

  /** Returns a number that rises with each reported change. */
  long count() {
    return count.get();
  }

  /** Returns whether a datagram reports a change outside the engine's own rules. */
  static boolean matter(ByteBuffer events) {
    for (int at = 0; at < events.limit(); at += NetlinkSocket.aligned(events.getInt(at))) {
      ByteBuffer event = events.slice(at, events.getInt(at)).order(events.order());
      // An object's first attribute is its table, and a rule's second is its chain.
      if (event.getShort(Integer.BYTES) != NetlinkSocket.NFT_MSG_NEWGEN
          && !ENGINE_RULES.matcher(text(event, 1) + "/" + text(event, 2)).matches()) {
        return true;
      }
    }
    return false;
  }

  private static String text(ByteBuffer event, int type) {
    return StandardCharsets.ISO_8859_1
        .decode(NetlinkSocket.attribute(event, type))
        .toString()
        .trim();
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
