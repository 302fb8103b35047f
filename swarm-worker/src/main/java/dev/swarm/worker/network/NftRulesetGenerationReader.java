package dev.swarm.worker.network;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.OptionalInt;

/**
 * Reads the generation number of the nftables ruleset, which every committed change increments. One
 * netlink request costs microseconds, while running {@code nft} costs milliseconds.
 */
final class NftRulesetGenerationReader {
  private static final int AF_NETLINK = 16;
  private static final int SOCK_RAW_NONBLOCK_CLOEXEC = 0x3 | 0x800 | 0x80000;
  private static final int NETLINK_NETFILTER = 12;
  private static final short NFT_MSG_NEWGEN = 10 << 8 | 15;
  private static final short NFT_MSG_GETGEN = 10 << 8 | 16;
  private static final short NLM_F_REQUEST = 1;
  private static final short NFTA_GEN_ID = 1;

  /** The size of struct nlmsghdr and struct nfgenmsg. */
  private static final int HEADER_BYTES = 20;

  private static final int REPLY_BYTES_MAX = 256;

  private static final MethodHandle SOCKET =
      function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
  private static final MethodHandle WRITE =
      function("write", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle READ =
      function("read", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle CLOSE = function("close", JAVA_INT, JAVA_INT);

  private NftRulesetGenerationReader() {}

  /**
   * The nftables ruleset's change counter in this thread's network namespace; empty if the kernel
   * rejects the request.
   */
  static OptionalInt current() {
    try (Arena arena = Arena.ofConfined()) {
      int socket =
          (int) SOCKET.invokeExact(AF_NETLINK, SOCK_RAW_NONBLOCK_CLOEXEC, NETLINK_NETFILTER);
      if (socket < 0) {
        return OptionalInt.empty();
      }
      try {
        MemorySegment memory = arena.allocate(REPLY_BYTES_MAX, Long.BYTES);
        ByteBuffer message = memory.asByteBuffer().order(ByteOrder.nativeOrder());
        message.putInt(HEADER_BYTES).putShort(NFT_MSG_GETGEN).putShort(NLM_F_REQUEST);
        // The kernel queues its reply before write returns.
        boolean answered =
            (long) WRITE.invokeExact(socket, memory, (long) HEADER_BYTES) == HEADER_BYTES
                && (long) READ.invokeExact(socket, memory, memory.byteSize())
                    >= HEADER_BYTES + 2 * Integer.BYTES;
        return answered ? generation(message) : OptionalInt.empty();
      } finally {
        var _ = (int) CLOSE.invokeExact(socket);
      }
    } catch (Throwable e) {
      throw new IllegalStateException(
          "cannot check the nftables ruleset for changes: a call to the C library failed", e);
    }
  }

  private static OptionalInt generation(ByteBuffer reply) {
    return reply.getShort(Integer.BYTES) == NFT_MSG_NEWGEN
            && reply.getShort(HEADER_BYTES + Short.BYTES) == NFTA_GEN_ID
        ? OptionalInt.of(reply.order(ByteOrder.BIG_ENDIAN).getInt(HEADER_BYTES + Integer.BYTES))
        : OptionalInt.empty();
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(
      String name, MemoryLayout result, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, arguments));
  }
}
