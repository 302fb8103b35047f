package dev.swarm.worker.network;

import dev.swarm.core.network.kernel.KernelState;
import dev.swarm.core.network.kernel.Settings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether anything that {@link KernelReader} reads in one network namespace may have changed
 * since this watch began, without starting a process. When in doubt, it reports a change. Its
 * socket keeps the namespace alive, so close it before deleting the namespace. Create and ask it on
 * a dedicated platform thread.
 */
final class KernelWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KernelWatch.class);

  /**
   * The netlink groups of links and IPv4 addresses. Routes and neighbors of the host are not ours.
   */
  private static final int HOST_GROUPS = 0x1 | 0x10;

  /** Adds neighbors (with forwarding entries), IPv4 routes and IPv4 routing rules. */
  private static final int OVERLAY_GROUPS = HOST_GROUPS | 0x4 | 0x40 | 0x80;

  // In struct nlmsghdr and struct ndmsg.
  private static final int TYPE_OFFSET = 4;
  private static final int SENDER_OFFSET = 12;
  private static final int FAMILY_OFFSET = 16;
  private static final int STATE_OFFSET = 24;
  private static final short RTM_NEWNEIGH = 28;
  private static final short RTM_DELNEIGH = 29;
  private static final int AF_BRIDGE = 7;
  private static final int NUD_NOARP = 0x40;
  private static final int NUD_PERMANENT = 0x80;

  private final String name;
  private Optional<NetlinkSocket> socket = Optional.empty();
  private Optional<List<Object>> polled = Optional.empty();

  /** Begins to watch a named namespace, or {@link KernelState#HOST}. */
  KernelWatch(String name) {
    this.name = name;
    try {
      // Polls first, so that a namespace that is replaced in between counts as changed.
      List<Object> now = poll();
      int groups = isHost() ? HOST_GROUPS : OVERLAY_GROUPS;
      socket = Optional.of(inside(() -> NetlinkSocket.subscribe(groups)));
      polled = Optional.of(now);
    } catch (IOException e) {
      LOG.debug("cannot watch the kernel's network configuration: {}", e.getMessage());
    }
  }

  synchronized boolean isQuiet() {
    if (socket.filter(events -> events.hasEvent(event -> !isLearned(event))).isPresent()) {
      polled = Optional.empty();
    }
    try {
      return polled.isPresent() && polled.get().equals(poll());
    } catch (IOException e) {
      return false;
    }
  }

  /** Traffic makes the kernel add, age and drop neighbors and forwarding entries by itself. */
  private static boolean isLearned(ByteBuffer event) {
    short type = event.getShort(TYPE_OFFSET);
    int configured = NUD_PERMANENT | (event.get(FAMILY_OFFSET) == AF_BRIDGE ? NUD_NOARP : 0);
    return (type == RTM_NEWNEIGH || type == RTM_DELNEIGH)
        && event.getInt(SENDER_OFFSET) == 0
        && (event.getShort(STATE_OFFSET) & configured) == 0;
  }

  /** Reads what sends no route event: the namespace's identity, nftables generation and sysctls. */
  private List<Object> poll() throws IOException {
    Object identity = isHost() ? name : NamespaceSockets.identity(file());
    return inside(() ->
        List.of(
            identity,
            NetlinkSocket.nftGeneration()
                .orElseThrow(() -> new IOException("nftables has no generation")),
            Sysctls.read(Settings.read(isHost()))));
  }

  private <T> T inside(NamespaceSockets.Opening<T> opening) throws IOException {
    return isHost() ? opening.open() : NamespaceSockets.in(file(), opening);
  }

  private boolean isHost() {
    return name.equals(KernelState.HOST);
  }

  private Path file() {
    return KernelStateCache.NAMESPACES.resolve(name);
  }

  @Override
  public synchronized void close() {
    polled = Optional.empty();
    socket.ifPresent(NetlinkSocket::close);
    socket = Optional.empty();
  }
}
