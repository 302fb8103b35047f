package dev.swarm.worker.network;

import static dev.swarm.worker.network.NetlinkRequest.NLA_F_NESTED;
import static dev.swarm.worker.network.NetlinkRequest.NLM_F_CREATE;

import dev.swarm.core.network.kernel.KernelCommand;
import dev.swarm.core.network.kernel.KernelState;
import dev.swarm.core.network.kernel.Link;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.MacAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the changes that each container causes in an overlay's namespace, without starting a
 * process: veth pairs, bridge ports, neighbours and forwarding entries (see rtnetlink(7)), and
 * {@linkplain NftTransaction load balancing}.
 */
final class NetlinkWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NetlinkWriter.class);

  private static final int AF_INET = 2;
  private static final int AF_BRIDGE = 7;
  private static final int RTM_NEWLINK = 16;
  private static final int RTM_DELLINK = 17;
  private static final int RTM_SETLINK = 19;
  private static final int RTM_NEWNEIGH = 28;
  private static final int RTM_DELNEIGH = 29;
  private static final int NLM_F_REPLACE = 0x100;
  private static final int NLM_F_EXCL = 0x200;
  private static final int IFF_UP = 1;
  private static final int IFLA_ADDRESS = 1;
  private static final int IFLA_IFNAME = 3;
  private static final int IFLA_MTU = 4;
  private static final int IFLA_MASTER = 10;
  private static final int IFLA_PROTINFO = 12;
  private static final int IFLA_LINKINFO = 18;
  private static final int IFLA_NET_NS_PID = 19;
  private static final int IFLA_INFO_KIND = 1;
  private static final int IFLA_INFO_DATA = 2;
  private static final int VETH_INFO_PEER = 1;
  private static final int IFLA_BRPORT_MODE = 4;
  private static final int IFLA_BRPORT_LEARNING = 8;
  private static final int IFLA_BRPORT_UNICAST_FLOOD = 9;
  private static final int NDA_DST = 1;
  private static final int NDA_LLADDR = 2;
  private static final int NTF_SELF = 2;
  private static final int NTF_MASTER = 4;
  private static final int NUD_NOARP_REACHABLE = 0x40 | 0x2;
  private static final int NUD_PERMANENT = 0x80;

  private final NetlinkRequest request = new NetlinkRequest(NetlinkSocket.MESSAGE_BYTES_MAX);
  private final Map<String, Integer> indexes = new HashMap<>();
  private final List<NetlinkSocket> nftSockets = new ArrayList<>();
  private int applied;

  /**
   * Applies commands until one is of another kind or fails, and returns their number. The caller
   * gives the others to {@code ip}, {@code bridge} or {@code nft}, which explain a failure. Of
   * nftables commands, it applies all or none.
   */
  int apply(List<KernelCommand> commands) {
    String namespace = commands.isEmpty() ? KernelState.HOST : commands.getFirst().namespace();
    if (namespace.equals(KernelState.HOST) || Thread.currentThread().isVirtual()) {
      return 0;
    }
    indexes.clear();
    applied = 0;
    try {
      return NamespaceSockets.in(
          Path.of("/run/netns", namespace), () -> write(namespace, commands));
    } catch (IOException e) {
      LOG.debug(
          "cannot change network namespace {} through netlink: {}", namespace, e.getMessage());
      return applied;
    }
  }

  private int write(String namespace, List<KernelCommand> commands) throws IOException {
    if (commands.getFirst() instanceof KernelCommand.Nft) {
      return commit(commands) ? commands.size() : 0;
    }
    try (NetlinkSocket socket = NetlinkSocket.route()) {
      for (KernelCommand command : commands) {
        if (!command.namespace().equals(namespace)
            || !(send(command, socket) || isAlreadyDeleted(command))) {
          break;
        }
        applied++;
      }
    }
    return applied;
  }

  private boolean commit(List<KernelCommand> commands) throws IOException {
    Optional<byte[]> transaction = NftTransaction.encode(commands);
    if (transaction.isEmpty()) {
      // Opens no socket, because closing one would also wait after a transaction of nft.
      return false;
    }
    nftSockets.add(NetlinkSocket.netfilter());
    return nftSockets.getLast().change(transaction.get()) == 0;
  }

  private boolean send(KernelCommand command, NetlinkSocket socket) {
    try {
      if (!encode(command)) {
        return false;
      }
    } catch (IOException e) {
      LOG.debug("cannot apply {} through netlink: {}", command, e.getMessage());
      var _ = request.take();
      return false;
    }
    request.acknowledge();
    return socket.change(request.take()) == 0;
  }

  /** A bridge port disappears, with its forwarding entries, when its other end is deleted. */
  private static boolean isAlreadyDeleted(KernelCommand command) throws IOException {
    return switch (command) {
      case KernelCommand.DeleteLink delete -> NetlinkSocket.deviceIndex(delete.name()) == 0;
      case KernelCommand.DeleteBridgeRow delete -> NetlinkSocket.deviceIndex(delete.port()) == 0;
      case KernelCommand other -> false;
    };
  }

  /**
   * Closing a socket waits about 15 ms, until the kernel has freed what its transaction replaced.
   * The sockets therefore close together, after the last namespace's transaction.
   */
  @Override
  public void close() {
    nftSockets.forEach(NetlinkSocket::close);
    nftSockets.clear();
  }

  private boolean encode(KernelCommand command) throws IOException {
    switch (command) {
      case KernelCommand.AddLink add
          when add.link().kind() instanceof Link.Veth veth && veth.peerNamespace().isEmpty() ->
          addVeth(add.name(), add.link().mtu(), veth);
      case KernelCommand.SetLink set -> setLink(set.name(), set.before(), set.link());
      case KernelCommand.SetPort set -> setPort(set.name(), set.port());
      case KernelCommand.DeleteLink delete -> {
        request.message(RTM_DELLINK, 0);
        link(0, index(delete.name()), 0, 0);
      }
      case KernelCommand.PutNeighbour put -> {
        neighbour(RTM_NEWNEIGH, put.neighbour().link(), 0);
        destination(put.neighbour().address());
        request.attribute(NDA_LLADDR, bytes(put.mac()));
      }
      case KernelCommand.DeleteNeighbour delete -> {
        neighbour(RTM_DELNEIGH, delete.neighbour().link(), 0);
        destination(delete.neighbour().address());
      }
      case KernelCommand.PutBridgeRow put -> bridgeEntry(RTM_NEWNEIGH, put.mac(), put.port());
      case KernelCommand.DeleteBridgeRow delete ->
          bridgeEntry(RTM_DELNEIGH, delete.mac(), delete.port());
      case KernelCommand.PutTunnelRow put -> tunnelEntry(RTM_NEWNEIGH, put.mac(), put.node());
      case KernelCommand.DeleteTunnelRow delete ->
          tunnelEntry(RTM_DELNEIGH, delete.mac(), delete.node());
      case KernelCommand kernelCommand -> {
        return false;
      }
    }
    return true;
  }

  private void addVeth(String name, int mtu, Link.Veth veth) {
    request.message(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL);
    newLink(name, mtu);
    int info = request.begin(IFLA_LINKINFO);
    request.text(IFLA_INFO_KIND, "veth");
    int data = request.begin(IFLA_INFO_DATA);
    int peer = request.begin(VETH_INFO_PEER);
    newLink(veth.peer(), veth.peerMtu().orElse(mtu));
    request.number(IFLA_NET_NS_PID, (int) ProcessHandle.current().pid()); // the host's namespace
    List.of(peer, data, info).forEach(request::end);
  }

  private void newLink(String name, int mtu) {
    link(0, 0, 0, 0);
    request.text(IFLA_IFNAME, name);
    request.number(IFLA_MTU, mtu);
  }

  private void setLink(String name, Link before, Link after) throws IOException {
    request.message(RTM_NEWLINK, 0);
    link(0, index(name), after.up() ? IFF_UP : 0, IFF_UP);
    if (before.mtu() != after.mtu()) {
      request.number(IFLA_MTU, after.mtu());
    }
    if (!after.mac().equals(before.mac())) {
      after.mac().ifPresent(mac -> request.attribute(IFLA_ADDRESS, bytes(mac)));
    }
    if (!before.master().equals(after.master())) {
      request.number(IFLA_MASTER, after.master().isEmpty() ? 0 : index(after.master()));
    }
  }

  private void setPort(String name, Link.Port port) throws IOException {
    request.message(RTM_SETLINK, 0);
    link(AF_BRIDGE, index(name), 0, 0);
    int flags = request.begin(IFLA_PROTINFO | NLA_F_NESTED);
    request.attribute(IFLA_BRPORT_LEARNING, (byte) (port.learning() ? 1 : 0));
    request.attribute(IFLA_BRPORT_UNICAST_FLOOD, (byte) (port.flood() ? 1 : 0));
    request.attribute(IFLA_BRPORT_MODE, (byte) (port.hairpin() ? 1 : 0));
    request.end(flags);
  }

  private void bridgeEntry(int type, MacAddress mac, String port) throws IOException {
    neighbour(type, port, NTF_MASTER);
    request.attribute(NDA_LLADDR, bytes(mac));
  }

  private void tunnelEntry(int type, MacAddress mac, IpAddress node) throws IOException {
    neighbour(type, "vxlan0", NTF_SELF);
    request.attribute(NDA_LLADDR, bytes(mac));
    destination(node);
  }

  private void destination(IpAddress address) {
    request.attribute(NDA_DST, address.toInetAddress().getAddress());
  }

  /** Writes struct ifinfomsg. */
  private void link(int family, int index, int flags, int changedFlags) {
    request
        .struct()
        .put((byte) family)
        .put(new byte[3])
        .putInt(index)
        .putInt(flags)
        .putInt(changedFlags);
  }

  /** Begins a message with struct ndmsg: for ARP, or for the forwarding table that a flag names. */
  private void neighbour(int type, String device, int table) throws IOException {
    request.message(type, type == RTM_NEWNEIGH ? NLM_F_CREATE | NLM_F_REPLACE : 0);
    request
        .struct()
        .put((byte) (table == 0 ? AF_INET : AF_BRIDGE))
        .put(new byte[3])
        .putInt(index(device));
    request
        .struct()
        .putShort((short) (table == 0 ? NUD_PERMANENT : NUD_NOARP_REACHABLE))
        .put((byte) table)
        .put((byte) 0);
  }

  private int index(String device) throws IOException {
    Integer known = indexes.get(device);
    int index = known == null ? NetlinkSocket.deviceIndex(device) : known;
    indexes.put(device, index);
    if (index == 0) {
      throw new IOException("there is no device " + device);
    }
    return index;
  }

  private static byte[] bytes(MacAddress mac) {
    return Arrays.copyOfRange(
        ByteBuffer.allocate(Long.BYTES).putLong(mac.bits()).array(), 2, Long.BYTES);
  }
}
