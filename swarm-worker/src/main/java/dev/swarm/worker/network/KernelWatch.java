package dev.swarm.worker.network;

import dev.swarm.core.kernel.KernelState;
import dev.swarm.core.kernel.Settings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether anything that {@link KernelReader} reads may have changed since this watch began,
 * without starting a process. When in doubt, it reports a change. Its sockets keep their network
 * namespaces alive, so close it before deleting one. Create and ask it on a dedicated platform
 * thread.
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

  private final String prefix;
  private final List<NetlinkSocket> sockets = new ArrayList<>();
  private Optional<Map<Object, List<String>>> polled = Optional.empty();

  /** Begins to watch the host's namespace and those whose names start with {@code prefix}. */
  KernelWatch(String prefix) {
    this.prefix = prefix;
    try {
      // Polls first, so that a namespace that appears in between counts as a change.
      Map<Object, List<String>> now = poll();
      sockets.add(NetlinkSocket.subscribe(HOST_GROUPS));
      for (Path namespace : namespaces()) {
        sockets.add(NamespaceSockets.in(namespace, () -> NetlinkSocket.subscribe(OVERLAY_GROUPS)));
      }
      polled = Optional.of(now);
    } catch (IOException e) {
      LOG.debug("cannot watch the kernel's network configuration: {}", e.getMessage());
    }
  }

  synchronized boolean isQuiet(String wantedPrefix) {
    if (sockets.stream().anyMatch(socket -> socket.hasEvent(event -> !isLearned(event)))) {
      polled = Optional.empty();
    }
    try {
      return prefix.equals(wantedPrefix) && polled.equals(Optional.of(poll()));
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

  /** Reads what sends no route event: the namespaces, their nftables generations and sysctls. */
  private Map<Object, List<String>> poll() throws IOException {
    Map<Object, List<String>> values = new HashMap<>();
    values.put(KernelState.HOST, values(true));
    for (Path namespace : namespaces()) {
      values.put(
          List.of(namespace, NamespaceSockets.identity(namespace)),
          NamespaceSockets.in(namespace, () -> values(false)));
    }
    return values;
  }

  private static List<String> values(boolean host) throws IOException {
    List<String> values = new ArrayList<>();
    values.add(
        ""
            + NetlinkSocket.nftGeneration()
                .orElseThrow(() -> new IOException("nftables has no generation")));
    values.add(KernelReader.sysctls(Settings.read(host)).toString());
    return values;
  }

  private List<Path> namespaces() throws IOException {
    try (Stream<Path> all = Files.list(Path.of("/run/netns"))) {
      return all.filter(path -> path.getFileName().toString().startsWith(prefix)).toList();
    }
  }

  @Override
  public synchronized void close() {
    polled = Optional.empty();
    sockets.forEach(NetlinkSocket::close);
    sockets.clear();
  }
}
