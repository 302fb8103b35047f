package dev.swarm.worker.network;

import dev.swarm.core.network.kernel.KernelCommand;
import dev.swarm.core.network.kernel.KernelState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes network sysctls through {@code /proc/sys}, without starting a process. */
final class Sysctls {
  private static final Logger LOG = LoggerFactory.getLogger(Sysctls.class);

  private Sysctls() {}

  /** Reads those of the sysctls that exist in this thread's network namespace. */
  static SortedMap<String, String> read(List<String> names) throws IOException {
    SortedMap<String, String> values = new TreeMap<>();
    for (String name : names) {
      // A sysctl file must be read in one call.
      try (InputStream file = Files.newInputStream(file(name))) {
        values.put(name, new String(file.readNBytes(64), StandardCharsets.US_ASCII).strip());
      } catch (NoSuchFileException ignored) {
        // Its device or kernel module is absent.
      }
    }
    return values;
  }

  /**
   * Applies the settings among {@code commands} in an overlay's namespace. If this returns false,
   * the caller gives all of them to {@code sysctl}, which explains a failure.
   */
  static boolean write(String namespace, List<KernelCommand> commands) {
    if (namespace.equals(KernelState.HOST) || Thread.currentThread().isVirtual()) {
      return false;
    }
    try {
      return NamespaceSockets.in(
          KernelStateCache.NAMESPACES.resolve(namespace),
          () -> {
            for (KernelCommand command : commands) {
              if (command instanceof KernelCommand.PutSetting put) {
                Files.writeString(file(put.key()), put.value(), StandardOpenOption.WRITE);
              }
            }
            return true;
          });
    } catch (IOException e) {
      LOG.debug("cannot write the sysctls of network namespace {}: {}", namespace, e.getMessage());
      return false;
    }
  }

  private static Path file(String name) {
    return Path.of("/proc/sys", name.replace('.', '/'));
  }
}
