package dev.swarm.worker.network;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Renames a network interface inside a container's network namespace. */
public final class ContainerInterfaces {
  private ContainerInterfaces() {}

  /**
   * Renames an interface that has no routes through a gateway. The old name remains as an altname,
   * which the engine uses to remove the interface.
   *
   * @param unique the current name, unique on this host
   */
  public static void rename(String unique, String name) throws KernelException {
    Path namespace = namespaceOf(unique);
    ProcessResult renamed =
        ip(
            namespace,
            """
            link set dev %1$s down
            link set dev %1$s name %2$s
            link set dev %2$s up
            link property add dev %2$s altname %1$s
            """
                .formatted(unique, name));
    if (!renamed.succeeded()) {
      var unused = ip(namespace, "link set dev " + unique + " up\n");
      throw new KernelException("ip " + renamed.failure());
    }
  }

  private static ProcessResult ip(Path namespace, String commands) throws KernelException {
    // The input is short and there is no standard output, so one thread can serve all pipes.
    return new KernelPrograms(List.of(), Runnable::run)
        .run(List.of("nsenter", "--net=" + namespace, "--", "ip", "-batch", "-"), commands);
  }

  /**
   * Finds the device's network namespace through /proc, because Docker Engine's namespace mounts
   * may be invisible to this process.
   */
  private static Path namespaceOf(String device) throws KernelException {
    try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
      for (Path process : processes) {
        if (has(process, device)) {
          return process.resolve("ns/net");
        }
      }
    } catch (IOException e) {
      throw new KernelException(
          "cannot list the host's processes to find a container's network namespace: "
              + e.getMessage());
    }
    throw new KernelException("no container has the interface " + device);
  }

  private static boolean has(Path process, String device) {
    try {
      return Files.readString(process.resolve("net/dev"), StandardCharsets.ISO_8859_1)
          .contains(device + ":");
    } catch (IOException exited) {
      return false;
    }
  }
}
