package dev.swarm.cli.e2e.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Builds the test container image from the installed static busybox, so no registry is needed. */
public final class BusyboxImage {
  public static final String PAGE = "<h1>It works</h1>\n";

  private static final List<String> PROGRAMS =
      List.of(
          "sh",
          "sleep",
          "cat",
          "echo",
          "nc",
          "httpd",
          "wget",
          "ip",
          "ls",
          "ps",
          "kill",
          "hostname",
          "true",
          "false",
          "env",
          "id",
          "touch",
          "date");

  private BusyboxImage() {}

  /**
   * Returns the image's file tree in {@code directory}, creating it if needed. Synchronized so that
   * engines that start concurrently never import a partial tree.
   */
  static synchronized Path at(Path directory) {
    Path root = directory.resolve("image");
    if (Files.exists(root)) {
      return root;
    }
    try {
      Path bin = Files.createDirectories(root.resolve("bin"));
      Files.copy(Path.of("/bin/busybox"), bin.resolve("busybox"));
      bin.resolve("busybox").toFile().setExecutable(true, false);
      for (String program : PROGRAMS) {
        Files.createSymbolicLink(bin.resolve(program), Path.of("busybox"));
      }
      for (String name : List.of("tmp", "etc", "www")) {
        Files.createDirectories(root.resolve(name));
      }
      Files.writeString(root.resolve("www/index.html"), PAGE);
      return root;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
