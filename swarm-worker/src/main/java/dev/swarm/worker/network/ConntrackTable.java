package dev.swarm.worker.network;

import static dev.swarm.worker.network.NetlinkSocket.attribute;

import dev.swarm.core.network.kernel.Batch;
import dev.swarm.core.network.kernel.KernelCommand;
import dev.swarm.core.network.kernel.KernelState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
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

  /** A conntrack entry. Its TCP state is 0 for other protocols. */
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

    /** Matches only UDP flows and unanswered TCP connections. */
    boolean isBalancedTo(int backend) {
      return replySource == backend
          && (status & IPS_DST_NAT) != 0
          && (protocol == IPPROTO_UDP || tcpState == TCP_CONNTRACK_SYN_SENT);
    }

    boolean isEstablishedWith(int task) {
      return (source == task || replySource == task) && tcpState == TCP_CONNTRACK_ESTABLISHED;
    }

    boolean isUntranslatedTo(int local) {
      return destination == local && replySource == local && protocol == IPPROTO_UDP;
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
    List<Predicate<Flow>> filters = new ArrayList<>();
    for (KernelCommand command : batch.commands()) {
      switch (command) {
        case KernelCommand.ForgetFlows flows ->
            filters.add(flow -> flow.isBalancedTo(flows.backend().bits()));
        case KernelCommand.DeleteEstablishedFlows flows ->
            filters.add(flow -> flow.isEstablishedWith(flows.task().bits()));
        case KernelCommand.DeleteUntranslatedFlows flows ->
            filters.add(flow -> flow.isUntranslatedTo(flows.local().bits()));
        case KernelCommand other -> {
          return false;
        }
      }
    }
    if (filters.isEmpty() || batch.namespace().equals(KernelState.HOST)) {
      return false;
    }
    try {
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
}
