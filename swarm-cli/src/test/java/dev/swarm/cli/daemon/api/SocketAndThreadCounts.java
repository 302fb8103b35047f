package dev.swarm.cli.daemon.api;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The number of open sockets and threads in this process, for detecting leaks.
 *
 * @param sockets open sockets, or -1 if unknown
 * @param threads live threads, including virtual ones
 */
record SocketAndThreadCounts(long sockets, long threads) {

  /**
   * @param directory holds the thread dump, which {@link #deleteThreadDump} deletes
   */
  static SocketAndThreadCounts now(Path directory) throws IOException {
    return new SocketAndThreadCounts(openSockets(), running(directory));
  }

  /**
   * Returns whether usage exceeds {@code before}, allowing for some growth of the JVM's thread
   * pools.
   */
  boolean exceed(SocketAndThreadCounts before) {
    return sockets > before.sockets || threads > before.threads + THREADS_OF_POOLS_MAX;
  }

  private static final int THREADS_OF_POOLS_MAX = 8;

  private static long openSockets() throws IOException {
    Path files = Path.of("/proc/self/fd");
    if (!Files.isDirectory(files)) {
      return -1;
    }
    try (Stream<Path> all = Files.list(files)) {
      return all.filter(SocketAndThreadCounts::isSocket).count();
    }
  }

  private static boolean isSocket(Path file) {
    try {
      return Files.readSymbolicLink(file).toString().startsWith("socket:");
    } catch (IOException closed) {
      return false;
    }
  }

  private static long running(Path directory) throws IOException {
    Path file = dump(directory);
    Files.deleteIfExists(file);
    ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
        .dumpThreads(
            file.toAbsolutePath().toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
    try (Stream<String> lines = Files.lines(file)) {
      return lines.filter(line -> line.startsWith("#")).count();
    }
  }

  static void deleteThreadDump(Path directory) {
    try {
      Files.deleteIfExists(dump(directory));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path dump(Path directory) {
    return directory.resolve("threads");
  }
}
