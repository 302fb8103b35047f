package dev.swarm.worker.engine.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the ID that Linux generates at every boot. */
public final class BootId {
  private static final Path FILE = Path.of("/proc/sys/kernel/random/boot_id");
  private static final Path NAMESPACE = Path.of("/proc/self/ns/net");

  private BootId() {}

  /**
   * Identifies this boot and this process's network namespace, which tells apart containers that
   * share a kernel. Empty if the system has no boot ID.
   */
  public static String withNamespace() {
    try {
      return Files.readString(FILE).strip() + " " + Files.readSymbolicLink(NAMESPACE);
    } catch (IOException e) {
      return "";
    }
  }

  /** Returns an empty string if the system has no boot ID. */
  public static String read() {
    try {
      return Files.readString(FILE).strip();
    } catch (IOException e) {
      return "";
    }
  }
}
