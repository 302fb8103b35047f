package dev.swarm.cli.e2e.lab;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Gives a daemon a wall clock of its own through libfaketime. The monotonic clock stays real. */
public final class Faketime {
  /**
   * Debian's path; the dynamic linker expands {@code $LIB}. The {@code faketime} program is not
   * asked for it, because it fails if a killed process with the same PID left a semaphore behind.
   */
  private static final String LIBRARY = "/usr/$LIB/faketime/libfaketimeMT.so.1";

  private Faketime() {}

  public static Map<String, String> environment(String variable, String value) {
    return Map.of(
        variable,
        value,
        "LD_PRELOAD",
        LIBRARY,
        "FAKETIME_CACHE_DURATION",
        "1",
        "FAKETIME_DONT_FAKE_MONOTONIC",
        "1",
        "FAKETIME_FORCE_MONOTONIC_FIX",
        "0",
        "NO_FAKE_STAT",
        "1");
  }

  /**
   * Deletes the shared memory that libfaketime leaves when a process is killed or calls exec. It
   * would disturb another user's process with the same PID.
   */
  public static void deleteStaleFiles() throws IOException {
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(Path.of("/dev/shm"), "{faketime_shm,sem.faketime_sem}_[0-9]*")) {
      for (Path file : files) {
        String pid = file.toString().replaceAll(".*_", "");
        if (Files.isWritable(file) && Files.notExists(Path.of("/proc", pid))) {
          Files.deleteIfExists(file);
        }
      }
    }
  }
}
