package dev.swarm.worker.network;

import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.MacAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Changes the network interfaces inside a container's network namespace. */
public final class ContainerInterfaces {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerInterfaces.class);

  /** The device group of the interfaces that the daemon has configured. */
  private static final int GROUP = 1;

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
      var _ = ip(namespace, "link set dev " + unique + " up\n");
      throw new KernelException("ip " + renamed.failure());
    }
  }

  /** Sets up interfaces as the engine would, given their addresses by name. */
  static void configure(Path namespace, Map<String, Ipv4Prefix> addresses) throws KernelException {
    StringBuilder settings = new StringBuilder();
    StringBuilder commands = new StringBuilder();
    addresses.forEach((device, address) -> {
      // Over IPv6, a neighbour would bypass the proxy's check of source addresses.
      settings.append("net.ipv6.conf.%s.disable_ipv6=1\n".formatted(device));
      commands.append(
          """
          link set dev %1$s address %2$s group %3$s up
          address replace %4$s broadcast + dev %1$s
          """
              .formatted(device, MacAddress.of(address.address()), GROUP, address));
    });
    // The flag -e accepts a kernel without IPv6.
    ProcessResult restricted = run(namespace, settings.toString(), "sysctl", "-qe", "-p", "-");
    if (!restricted.succeeded()) {
      throw new KernelException("sysctl " + restricted.failure());
    }
    ProcessResult configured = ip(namespace, commands.toString());
    if (!configured.succeeded()) {
      throw new KernelException("ip " + configured.failure());
    }
  }

  /**
   * Tries to delete all interfaces of {@link #configure} with one request. The kernel needs about
   * 20 ms for a request, however many devices it deletes.
   */
  static void deleteConfigured(Path namespace) {
    try {
      var _ = ip(namespace, "link delete group " + GROUP + "\n");
    } catch (KernelException e) {
      LOG.debug("cannot delete the interfaces in {}: {}", namespace, e.getMessage());
    }
  }

  private static ProcessResult ip(Path namespace, String commands) throws KernelException {
    return run(namespace, commands, "ip", "-batch", "-");
  }

  private static ProcessResult run(Path namespace, String input, String... command)
      throws KernelException {
    List<String> words = new ArrayList<>(List.of("nsenter", "--net=" + namespace, "--"));
    words.addAll(List.of(command));
    // There is no standard output, and errors are short, so one thread can serve all pipes.
    return new KernelPrograms(List.of(), Runnable::run).run(words, input);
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
