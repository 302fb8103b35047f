package dev.swarm.cli.node.daemon;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd how this daemon is, as sd_notify(3) describes: a datagram to the socket that the
 * environment names. The JDK has no datagrams on unix sockets, so the C library sends it; the
 * program {@code systemd-notify} would do only for a unit that listens to all its processes, tasks
 * included.
 */
final class ServiceManager {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceManager.class);
  private static final String SOCKET = "NOTIFY_SOCKET";
  private static final int AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int PATH_BYTES_MAX = 108;

  private ServiceManager() {}

  /** Says that clients are served; silent where no service manager listens. */
  static void ready() {
    tell("READY=1");
  }

  private static void tell(String state) {
    Optional<String> socket = Optional.ofNullable(System.getenv(SOCKET));
    try {
      if (socket.isPresent()) {
        send(socket.get(), state);
      }
    } catch (Throwable e) { // what a method handle throws
      LOG.warn(
          "cannot send the status notification {} to systemd: {}",
          state,
          String.valueOf(e.getMessage()));
    }
  }

  private static void send(String path, String text) throws Throwable {
    MethodHandle socket =
        function("socket", ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT);
    MethodHandle sendTo =
        function(
            "sendto",
            ValueLayout.JAVA_INT,
            ValueLayout.ADDRESS,
            ValueLayout.JAVA_LONG,
            ValueLayout.JAVA_INT,
            ValueLayout.ADDRESS,
            ValueLayout.JAVA_INT);
    MethodHandle close = function("close", ValueLayout.JAVA_INT);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment message = arena.allocateFrom(text);
      byte[] address = address(path);
      MemorySegment to = arena.allocateFrom(ValueLayout.JAVA_BYTE, address);
      int descriptor = (int) (long) socket.invoke(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
      long sent =
          (long) sendTo.invoke(descriptor, message, message.byteSize() - 1, 0, to, address.length);
      long _ = (long) close.invoke(descriptor);
      if (sent < 0) {
        throw new IllegalStateException("cannot write to the systemd notification socket " + path);
      }
    }
  }

  /** A {@code sockaddr_un}; a name that begins with @ is one without a file. */
  private static byte[] address(String path) {
    byte[] name = path.getBytes(StandardCharsets.UTF_8);
    if (name.length == 0 || name.length >= PATH_BYTES_MAX) {
      throw new IllegalArgumentException(SOCKET + " is not a valid socket path");
    }
    if (name[0] == '@') {
      name[0] = 0;
    }
    return ByteBuffer.allocate(Short.BYTES + name.length)
        .order(ByteOrder.nativeOrder())
        .putShort((short) AF_UNIX)
        .put(name)
        .array();
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(String name, ValueLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().find(name).orElseThrow(),
        FunctionDescriptor.of(ValueLayout.JAVA_LONG, arguments));
  }
}
