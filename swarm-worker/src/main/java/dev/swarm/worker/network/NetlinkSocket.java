package dev.swarm.worker.network;

import dev.swarm.worker.os.libc.CLibrary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * A non-blocking netlink socket in the network namespace of the thread that opened it. A request
 * costs microseconds, while running {@code ip} or {@code nft} costs milliseconds.
 */
final class NetlinkSocket implements AutoCloseable {
  private static final int AF_NETLINK = 16;
  private static final int SOCK_RAW_NONBLOCK_CLOEXEC = 0x3 | 0x800 | 0x80000;
  private static final int NETLINK_ROUTE = 0;
  private static final int NETLINK_NETFILTER = 12;
  static final short NFT_MSG_NEWGEN = 10 << 8 | 15;
  private static final short NFT_MSG_GETGEN = 10 << 8 | 16;
  private static final short NLM_F_REQUEST = 1;
  private static final short NFTA_GEN_ID = 1;
  private static final short NLMSG_ERROR = 2;
  private static final short NLMSG_DONE = 3;
  private static final int NLA_TYPE_MASK = 0x3fff;
  private static final int ATTRIBUTE_HEADER_BYTES = 4;
  private static final int ERROR_OFFSET = 16;
  private static final int NFTABLES_GROUP = 1 << 6;

  /** The size of struct nlmsghdr and struct nfgenmsg. */
  private static final int HEADER_BYTES = 20;

  static final int MESSAGE_BYTES_MAX = 256;
  private static final int DATAGRAM_BYTES_MAX = 8 << 10;
  private static final int EIO = 5;
  private static final int EAGAIN = 11;

  private final int descriptor;

  private NetlinkSocket(int protocol) throws IOException {
    descriptor = CLibrary.call("socket", AF_NETLINK, SOCK_RAW_NONBLOCK_CLOEXEC, protocol);
    if (descriptor < 0) {
      throw new IOException("cannot open a netlink socket");
    }
  }

  static NetlinkSocket route() throws IOException {
    return new NetlinkSocket(NETLINK_ROUTE);
  }

  static NetlinkSocket netfilter() throws IOException {
    return new NetlinkSocket(NETLINK_NETFILTER);
  }

  /** Returns the index of a device in this thread's network namespace, or 0. */
  static int deviceIndex(String name) {
    return CLibrary.call("if_nametoindex", name);
  }

  /** Sends a request that asks for an acknowledgement, and returns 0 or the first errno. */
  int change(byte[] request) {
    ByteBuffer reply = allocate(MESSAGE_BYTES_MAX);
    boolean answered =
        write(request)
            && read(reply) >= HEADER_BYTES
            && reply.getShort(Integer.BYTES) == NLMSG_ERROR;
    return answered ? -reply.getInt(ERROR_OFFSET) : EIO;
  }

  /**
   * Sends a dump request, and passes each message of the reply to {@code visitor} until that
   * returns false. Returns whether the dump was complete.
   */
  boolean dump(byte[] request, Predicate<ByteBuffer> visitor) {
    if (!write(request)) {
      return false;
    }
    ByteBuffer reply = allocate(DATAGRAM_BYTES_MAX);
    // Each read makes the kernel queue the next datagram.
    for (int length = read(reply); length > 0; length = read(reply)) {
      for (int at = 0; at < length; at += aligned(reply.getInt(at))) {
        if (reply.getInt(at) > length - at) {
          return false;
        }
        ByteBuffer message = reply.slice(at, reply.getInt(at)).order(reply.order());
        short type = message.getShort(Integer.BYTES);
        if (type == NLMSG_DONE) {
          return message.getInt(ERROR_OFFSET) == 0;
        }
        if (type == NLMSG_ERROR || !visitor.test(message)) {
          return false;
        }
      }
    }
    return false;
  }

  /**
   * Returns an attribute of a netfilter message as a big-endian buffer, which is empty if the
   * attribute is absent.
   *
   * @param path the types of the enclosing attributes, then the attribute's own type
   */
  static ByteBuffer attribute(ByteBuffer message, int... path) {
    int at = HEADER_BYTES;
    int end = message.limit();
    for (int depth = 0; depth < path.length; ) {
      int length = end - at < ATTRIBUTE_HEADER_BYTES ? 0 : message.getShort(at);
      if (length < ATTRIBUTE_HEADER_BYTES || length > end - at) {
        return message.slice(0, 0);
      }
      if ((message.getShort(at + Short.BYTES) & NLA_TYPE_MASK) == path[depth]) {
        end = at + length;
        at += ATTRIBUTE_HEADER_BYTES;
        depth++;
      } else {
        at += aligned(length);
      }
    }
    return message.slice(at, end - at);
  }

  static int aligned(int length) {
    return (length + 3) & ~3;
  }

  static NetlinkSocket subscribeToNftables() throws IOException {
    return netfilter().bind(NFTABLES_GROUP);
  }

  /** Subscribes to changes of links, addresses and the like, by a mask of {@code RTMGRP_} bits. */
  static NetlinkSocket subscribe(int groups) throws IOException {
    return route().bind(groups);
  }

  private NetlinkSocket bind(int groups) throws IOException {
    // struct sockaddr_nl
    byte[] address = allocate(12).putShort(0, (short) AF_NETLINK).putInt(8, groups).array();
    if (CLibrary.call("bind", descriptor, address, address.length) < 0) {
      close();
      throw new IOException("cannot subscribe to the kernel's network events");
    }
    return this;
  }

  /** Consumes events, and returns whether one was lost, or its first bytes match. */
  boolean hasEvent(Predicate<ByteBuffer> matches) {
    while (poll(0)) {
      ByteBuffer event = allocate(MESSAGE_BYTES_MAX);
      if (read(event) < 0 || matches.test(event)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Waits for events and consumes them. Returns whether one was lost or truncated, or a datagram
   * matches.
   */
  boolean awaitEvents(Predicate<ByteBuffer> matches) {
    var _ = poll(-1);
    ByteBuffer events = allocate(DATAGRAM_BYTES_MAX);
    boolean found = false;
    for (int length = read(events); length != -EAGAIN; length = read(events.clear())) {
      if (length < 0) {
        return true;
      }
      found |= length == DATAGRAM_BYTES_MAX || matches.test(events.limit(length));
    }
    return found;
  }

  /** Ends another thread's wait for nftables events, by a request that the kernel answers. */
  void wake() {
    var _ = write(generationRequest());
  }

  private boolean poll(int timeoutMillis) {
    // struct pollfd, asking for POLLIN
    byte[] request = allocate(8).putInt(descriptor).putShort((short) 1).array();
    return CLibrary.call("poll", request, 1, timeoutMillis) != 0;
  }

  /**
   * Returns the generation of the nftables ruleset in this thread's network namespace, which every
   * committed change increments; empty if the kernel rejects the request.
   */
  static OptionalLong nftGeneration() {
    try (NetlinkSocket socket = netfilter()) {
      ByteBuffer reply = allocate(MESSAGE_BYTES_MAX);
      // The kernel queues its reply before write returns.
      boolean answered =
          socket.write(generationRequest())
              && socket.read(reply) >= HEADER_BYTES + 2 * Integer.BYTES
              && reply.getShort(Integer.BYTES) == NFT_MSG_NEWGEN
              && reply.getShort(HEADER_BYTES + Short.BYTES) == NFTA_GEN_ID;
      int generation = reply.order(ByteOrder.BIG_ENDIAN).getInt(HEADER_BYTES + Integer.BYTES);
      return answered ? OptionalLong.of(Integer.toUnsignedLong(generation)) : OptionalLong.empty();
    } catch (IOException e) {
      return OptionalLong.empty();
    }
  }

  private static byte[] generationRequest() {
    return allocate(HEADER_BYTES)
        .putInt(HEADER_BYTES)
        .putShort(NFT_MSG_GETGEN)
        .putShort(NLM_F_REQUEST)
        .array();
  }

  private static ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
  }

  private boolean write(byte[] message) {
    return CLibrary.call("write", descriptor, message, message.length) == message.length;
  }

  private int read(ByteBuffer into) {
    byte[] bytes = new byte[into.capacity()];
    int length = CLibrary.call("read", descriptor, bytes, bytes.length);
    into.put(0, bytes);
    return length;
  }

  @Override
  public void close() {
    var _ = CLibrary.call("close", descriptor);
  }
}
