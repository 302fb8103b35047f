package dev.swarm.cli.daemon;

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
 * Notifies systemd that the daemon is ready, using the sd_notify(3) protocol. Calls the C library,
 * because the JDK has no Unix datagram sockets. The {@code systemd-notify} command would require
 * the unit to accept notifications from all its processes, including tasks.
 */
final class SystemdNotifier {
  private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
  private static final String SOCKET = "NOTIFY_SOCKET";
  private static final int AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int PATH_BYTES_MAX = 108;

  private SystemdNotifier() {}

  /** Reports readiness. Does nothing if {@code NOTIFY_SOCKET} is unset. */
  static void ready() {
    sendState("READY=1");
  }

  private static void sendState(String state) {
    Optional<String> socket = Optional.ofNullable(System.getenv(SOCKET));
    try {
      if (socket.isPresent()) {
        send(socket.get(), state);
      }
    } catch (Throwable e) { // method handles declare Throwable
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

  /** Encodes a {@code sockaddr_un}. A leading {@code @} denotes an abstract socket. */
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
