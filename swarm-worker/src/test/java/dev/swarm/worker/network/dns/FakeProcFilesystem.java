package dev.swarm.worker.network.dns;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class FakeProcFilesystem {
  private final Path directory;

  FakeProcFilesystem(Path directory) throws IOException {
    this.directory = directory;
    identify(directory.resolve("self"));
  }

  Path directory() {
    return directory;
  }

  /** Adds a process of root in the daemon's namespaces. A higher PID has a later start time. */
  Path process(int pid, String command, String... arguments) throws IOException {
    Path process = directory.resolve(Integer.toString(pid));
    identify(process);
    write(
        process.resolve("stat"),
        "%d (%s) S %s%d 0\n".formatted(pid, command, "0 ".repeat(18), pid));
    write(process.resolve("cmdline"), command + "\0" + String.join("\0", arguments) + "\0");
    return process;
  }

  private static void identify(Path process) throws IOException {
    write(process.resolve("status"), "Uid:\t0\t0\n");
    Files.createSymbolicLink(
        Files.createDirectories(process.resolve("ns")).resolve("net"), Path.of("net:[1]"));
  }

  static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }
}
