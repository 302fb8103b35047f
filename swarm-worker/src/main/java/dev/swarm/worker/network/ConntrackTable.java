package dev.swarm.worker.network;

import static dev.swarm.worker.network.NetlinkSocket.attribute;

import dev.swarm.core.kernel.Batch;
import dev.swarm.core.kernel.KernelState;
import dev.swarm.core.network.Ipv4;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes conntrack entries in an overlay's namespace through netlink, with one scan for any number
 * of filters. The constants are from linux/netfilter/nfnetlink_conntrack.h.
 */
final class ConntrackTable {
  private static final Logger LOG = LoggerFactory.getLogger(ConntrackTable.class);

  private static final int AF_INET = 2;
  private static final int ENOENT = 2;
  private static final int IPPROTO_TCP = 6;
  private static final int IPPROTO_UDP = 17;
  private static final int TCP_CONNTRACK_SYN_SENT = 1;
  private static final int TCP_CONNTRACK_ESTABLISHED = 3;
  private static final int IPS_DST_NAT = 1 << 5;
  private static final int NLM_F_DUMP = 0x300;
  private static final int CTNETLINK = 1 << 8;
  private static final int IPCTNL_MSG_CT_GET = 1;
  private static final int IPCTNL_MSG_CT_DELETE = 2;
  private static final int CTA_TUPLE_ORIG = 1;
  private static final int CTA_TUPLE_REPLY = 2;
  private static final int CTA_STATUS = 3;
  private static final int CTA_PROTOINFO = 4;
  private static final int CTA_ID = 12;
  private static final int CTA_ZONE = 18;
  private static final int CTA_TUPLE_IP = 1;
  private static final int CTA_TUPLE_PROTO = 2;
  private static final int CTA_IP_V4_SRC = 1;
  private static final int CTA_IP_V4_DST = 2;
  private static final int CTA_PROTO_NUM = 1;
  private static final int CTA_PROTOINFO_TCP = 1;
  private static final int CTA_PROTOINFO_TCP_STATE = 1;

  private record Flow(
      int protocol, int tcpState, int status, int source, int destination, int replySource) {
    static Flow of(ByteBuffer entry) {
      return new Flow(
          number(entry, CTA_TUPLE_ORIG, CTA_TUPLE_PROTO, CTA_PROTO_NUM),
          number(entry, CTA_PROTOINFO, CTA_PROTOINFO_TCP, CTA_PROTOINFO_TCP_STATE),
          number(entry, CTA_STATUS),
          number(entry, CTA_TUPLE_ORIG, CTA_TUPLE_IP, CTA_IP_V4_SRC),
          number(entry, CTA_TUPLE_ORIG, CTA_TUPLE_IP, CTA_IP_V4_DST),
          number(entry, CTA_TUPLE_REPLY, CTA_TUPLE_IP, CTA_IP_V4_SRC));
    }

    private static int number(ByteBuffer entry, int... path) {
      int number = 0;
      for (ByteBuffer bytes = attribute(entry, path); bytes.hasRemaining(); ) {
        number = number << 8 | Byte.toUnsignedInt(bytes.get());
      }
      return number;
    }
  }

  private ConntrackTable() {}

  /**
   * Applies a batch of deletions, or returns false if {@code conntrack} must run it. Use a
   * dedicated platform thread.
   */
  static boolean delete(Batch batch) {
    if (batch.namespace().equals(KernelState.HOST)) {
      return false; // The host also has IPv6 flows.
    }
    try {
      List<Predicate<Flow>> filters = new ArrayList<>();
      for (String line : batch.lines()) {
        filters.add(filter(line));
      }
      return NamespaceSockets.in(
          Path.of("/run/netns", batch.namespace()), () -> deleteMatching(filters));
    } catch (IOException e) {
      LOG.debug(
          "cannot delete conntrack entries in {} through netlink: {}",
          batch.namespace(),
          e.getMessage());
      return false;
    }
  }

  private static boolean deleteMatching(List<Predicate<Flow>> filters) throws IOException {
    NetlinkRequest request = new NetlinkRequest(NetlinkSocket.MESSAGE_BYTES_MAX);
    request.netfilterMessage(CTNETLINK | IPCTNL_MSG_CT_GET, NLM_F_DUMP, AF_INET, 0);
    try (NetlinkSocket listing = NetlinkSocket.netfilter();
        NetlinkSocket changes = NetlinkSocket.netfilter()) {
      return listing.dump(
          request.take(),
          entry -> {
            Flow flow = Flow.of(entry);
            return filters.stream().noneMatch(filter -> filter.test(flow))
                || deleteEntry(entry, changes);
          });
    }
  }

  private static boolean deleteEntry(ByteBuffer entry, NetlinkSocket socket) {
    NetlinkRequest request = new NetlinkRequest(entry.limit());
    request.netfilterMessage(CTNETLINK | IPCTNL_MSG_CT_DELETE, 0, AF_INET, 0);
    request.acknowledge();
    request.nested(CTA_TUPLE_ORIG, () -> request.struct().put(attribute(entry, CTA_TUPLE_ORIG)));
    // The ID protects a newer flow with the same addresses and ports.
    for (int type : List.of(CTA_ZONE, CTA_ID)) {
      ByteBuffer value = attribute(entry, type);
      if (value.hasRemaining()) {
        request.attribute(type, () -> request.struct().put(value));
      }
    }
    int errno = socket.change(request.take());
    return errno == 0 || errno == ENOENT;
  }

  private static Predicate<Flow> filter(String line) throws IOException {
    Predicate<Flow> all = flow -> true;
    for (String option : line.split(" (?=-)", -1)) {
      all = condition(option).and(all); // The last option is the most selective.
    }
    return all;
  }

  private static Predicate<Flow> condition(String option) throws IOException {
    String value = option.substring(option.indexOf(' ') + 1);
    int address = Ipv4.parse(value).map(Ipv4::bits).orElse(0);
    return switch (address == 0 ? option : option.replace(value, "ADDRESS")) {
      case "-D" -> flow -> true;
      case "-p tcp" -> has(Flow::protocol, IPPROTO_TCP);
      case "-p udp" -> has(Flow::protocol, IPPROTO_UDP);
      case "--state SYN_SENT" -> has(Flow::tcpState, TCP_CONNTRACK_SYN_SENT);
      case "--state ESTABLISHED" -> has(Flow::tcpState, TCP_CONNTRACK_ESTABLISHED);
      case "--dst-nat" -> flow -> (flow.status() & IPS_DST_NAT) != 0;
      case "--orig-src ADDRESS" -> has(Flow::source, address);
      case "--orig-dst ADDRESS" -> has(Flow::destination, address);
      case "--reply-src ADDRESS" -> has(Flow::replySource, address);
      default -> throw new IOException("only conntrack supports the option " + option);
    };
  }

  private static Predicate<Flow> has(ToIntFunction<Flow> field, int value) {
    return flow -> field.applyAsInt(flow) == value;
  }
}
