package dev.swarm.host.net;

import dev.swarm.core.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Lets a client and a daemon find out whether they run on the same machine. */
public final class MachineId {
  private static final int BYTES_MAX = 256;

  private MachineId() {}

  /**
   * Returns a digest of the boot ID, and of the host name, which tells a container from its host.
   * Empty on other systems than Linux.
   */
  public static Optional<String> read() {
    try {
      return Optional.of(Sha256.hex(read("random/boot_id") + read("hostname")));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static String read(String setting) throws IOException {
    try (InputStream in = Files.newInputStream(Path.of("/proc/sys/kernel", setting))) {
      return new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
    }
  }
}
