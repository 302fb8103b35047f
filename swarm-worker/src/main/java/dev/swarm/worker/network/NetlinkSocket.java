package dev.swarm.worker.network;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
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
  private static final short NFT_MSG_NEWGEN = 10 << 8 | 15;
  private static final short NFT_MSG_GETGEN = 10 << 8 | 16;
  private static final short NLM_F_REQUEST = 1;
  private static final short NFTA_GEN_ID = 1;
  private static final short NLMSG_ERROR = 2;
  private static final int ERROR_OFFSET = 16;
  private static final int NFTABLES_GROUP = 1 << 6;

  /** The size of struct nlmsghdr and struct nfgenmsg. */
  private static final int HEADER_BYTES = 20;

  static final int MESSAGE_BYTES_MAX = 256;

  private static final MethodHandle SOCKET =
      function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
  private static final MethodHandle BIND = function("bind", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle WRITE =
      function("write", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle READ =
      function("read", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle POLL = function("poll", JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT);
  private static final MethodHandle CLOSE = function("close", JAVA_INT, JAVA_INT);

  private static final MethodHandle NAME_TO_INDEX = function("if_nametoindex", JAVA_INT, ADDRESS);

  private final int descriptor;

  private NetlinkSocket(int protocol) throws IOException {
    descriptor =
        (int)
            call(
                arena -> (int) SOCKET.invokeExact(AF_NETLINK, SOCK_RAW_NONBLOCK_CLOEXEC, protocol));
    if (descriptor < 0) {
      throw new IOException("cannot open a netlink socket");
    }
  }

  static NetlinkSocket route() throws IOException {
    return new NetlinkSocket(NETLINK_ROUTE);
  }

  /** Returns the index of a device in this thread's network namespace, or 0. */
  static int deviceIndex(String name) {
    return (int) call(arena -> (int) NAME_TO_INDEX.invokeExact(arena.allocateFrom(name)));
  }

  /** Sends a request that asks for an acknowledgement, and returns whether it succeeded. */
  boolean change(ByteBuffer request) {
    return 0
        == call(
            arena -> {
              MemorySegment memory = arena.allocate(MESSAGE_BYTES_MAX, Long.BYTES);
              long length = request.remaining();
              ByteBuffer reply = memory.asByteBuffer().order(ByteOrder.nativeOrder()).put(request);
              boolean answered =
                  (long) WRITE.invokeExact(descriptor, memory, length) == length
                      && (long) READ.invokeExact(descriptor, memory, memory.byteSize())
                          >= HEADER_BYTES
                      && reply.getShort(Integer.BYTES) == NLMSG_ERROR;
              return answered ? reply.getInt(ERROR_OFFSET) : -1;
            });
  }

  static NetlinkSocket subscribeToNftables() throws IOException {
    return bind(new NetlinkSocket(NETLINK_NETFILTER), NFTABLES_GROUP);
  }

  /** Subscribes to changes of links, addresses and the like, by a mask of {@code RTMGRP_} bits. */
  static NetlinkSocket subscribe(int groups) throws IOException {
    return bind(route(), groups);
  }

  private static NetlinkSocket bind(NetlinkSocket socket, int groups) throws IOException {
    long result =
        call(
            arena -> {
              // struct sockaddr_nl
              MemorySegment address = arena.allocateFrom(JAVA_INT, 0, 0, groups);
              address.set(JAVA_SHORT, 0, (short) AF_NETLINK);
              return (int) BIND.invokeExact(socket.descriptor, address, (int) address.byteSize());
            });
    if (result < 0) {
      socket.close();
      throw new IOException("cannot subscribe to the kernel's network events");
    }
    return socket;
  }

  /** Consumes events, and returns whether one was lost, or its first bytes match. */
  boolean hasEvent(Predicate<ByteBuffer> matches) {
    return 0
        != call(
            arena -> {
              MemorySegment memory = arena.allocate(MESSAGE_BYTES_MAX, Long.BYTES);
              while (poll(0)) {
                if ((long) READ.invokeExact(descriptor, memory, memory.byteSize()) < 0
                    || matches.test(memory.asByteBuffer().order(ByteOrder.nativeOrder()))) {
                  return 1;
                }
              }
              return 0;
            });
  }

  /** Waits until events arrive or are lost, and discards them. */
  void awaitEvents() {
    var unused = poll(-1);
    var ignored =
        call(
            arena -> {
              MemorySegment memory = arena.allocate(1);
              while ((long) READ.invokeExact(descriptor, memory, 1L) >= 0) {}
              return 0;
            });
  }

  /** Ends another thread's wait for nftables events, by a request that the kernel answers. */
  void wake() {
    var unused =
        call(
            arena ->
                (long)
                    WRITE.invokeExact(descriptor, generationRequest(arena), (long) HEADER_BYTES));
  }

  private boolean poll(int timeoutMillis) {
    return 0
        != call(
            arena -> {
              // struct pollfd, asking for POLLIN
              MemorySegment request = arena.allocateFrom(JAVA_INT, descriptor, 0);
              request.set(JAVA_SHORT, Integer.BYTES, (short) 1);
              return (int) POLL.invokeExact(request, 1L, timeoutMillis);
            });
  }

  /**
   * Returns the generation of the nftables ruleset in this thread's network namespace, which every
   * committed change increments; empty if the kernel rejects the request.
   */
  static OptionalLong nftGeneration() {
    try (NetlinkSocket socket = new NetlinkSocket(NETLINK_NETFILTER)) {
      long generation = call(socket::askGeneration);
      return generation < 0 ? OptionalLong.empty() : OptionalLong.of(generation);
    } catch (IOException e) {
      return OptionalLong.empty();
    }
  }

  private static MemorySegment generationRequest(Arena arena) {
    MemorySegment memory = arena.allocate(MESSAGE_BYTES_MAX, Long.BYTES);
    ByteBuffer message = memory.asByteBuffer().order(ByteOrder.nativeOrder());
    message.putInt(HEADER_BYTES).putShort(NFT_MSG_GETGEN).putShort(NLM_F_REQUEST);
    return memory;
  }

  private long askGeneration(Arena arena) throws Throwable {
    MemorySegment memory = generationRequest(arena);
    ByteBuffer message = memory.asByteBuffer().order(ByteOrder.nativeOrder());
    // The kernel queues its reply before write returns.
    boolean answered =
        (long) WRITE.invokeExact(descriptor, memory, (long) HEADER_BYTES) == HEADER_BYTES
            && (long) READ.invokeExact(descriptor, memory, memory.byteSize())
                >= HEADER_BYTES + 2 * Integer.BYTES
            && message.getShort(Integer.BYTES) == NFT_MSG_NEWGEN
            && message.getShort(HEADER_BYTES + Short.BYTES) == NFTA_GEN_ID;
    return answered
        ? Integer.toUnsignedLong(
            message.order(ByteOrder.BIG_ENDIAN).getInt(HEADER_BYTES + Integer.BYTES))
        : -1;
  }

  @Override
  public void close() {
    var unused = call(arena -> (int) CLOSE.invokeExact(descriptor));
  }

  private interface NativeCall {
    long run(Arena arena) throws Throwable;
  }

  private static long call(NativeCall call) {
    try (Arena arena = Arena.ofConfined()) {
      return call.run(arena);
    } catch (Throwable e) {
      throw new IllegalStateException(
          "cannot use a netlink socket: a call to the C library failed", e);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(
      String name, MemoryLayout result, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, arguments));
  }
}
