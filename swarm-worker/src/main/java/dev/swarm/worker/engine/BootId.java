package dev.swarm.worker.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the ID that Linux generates at every boot. */
public final class BootId {
  private static final Path FILE = Path.of("/proc/sys/kernel/random/boot_id");

  private BootId() {}

  /** Returns an empty string if the system has no boot ID. */
  public static String read() {
    try {
      return Files.readString(FILE).strip();
    } catch (IOException e) {
      return "";
    }
  }
}
