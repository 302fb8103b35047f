package dev.swarm.worker.network;

import dev.swarm.core.network.kernel.Settings;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads what the kernel offers, which changes when a module is loaded or a package is installed.
 * Starts no process, so a periodic check can use it.
 *
 * @param root the root of the host's filesystem
 */
record KernelFeatures(Path root) {
  /** Returns those sysctls that overlay networking sets and this kernel has. */
  Set<String> sysctls() {
    return Settings.asked().stream()
        .filter(name -> Files.exists(root.resolve("proc/sys/" + name.replace('.', '/'))))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns whether this network namespace has a filter table in the legacy backend. */
  boolean hasLegacyIptables() {
    try {
      return Files.readAllLines(root.resolve("proc/net/ip_tables_names")).contains("filter");
    } catch (NoSuchFileException notLoaded) {
      return false;
    } catch (IOException unknown) {
      return true;
    }
  }

  /** Returns a value that changes with the loaded modules, and the installed modules and tools. */
  Set<String> fingerprint() {
    Set<String> parts = new HashSet<>();
    String modules = "/lib/modules/" + System.getProperty("os.version") + "/modules.dep";
    Stream.concat(Stream.of(modules), Arrays.stream(KernelPrograms.PATH.split(":")))
        .forEach(path -> parts.add(path + new File(root.toFile(), path).lastModified()));
    try {
      Files.readAllLines(root.resolve("proc/modules"))
          .forEach(line -> parts.add(line.split(" ", 2)[0]));
    } catch (IOException ignored) {
      // The kernel has no loadable modules.
    }
    return parts;
  }
}
