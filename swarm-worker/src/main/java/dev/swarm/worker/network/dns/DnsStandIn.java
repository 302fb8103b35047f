package dev.swarm.worker.network.dns;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.UpdateReader;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.v1.DnsHandover;
import dev.swarm.worker.network.KernelPrograms;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process that answers the containers' DNS queries between two daemons. See {@link NodeDns}.
 */
public final class DnsStandIn {
  /** The line on standard output that says that the sockets are open. */
  static final String READY = "ready";

  private static final Logger LOG = LoggerFactory.getLogger(DnsStandIn.class);

  /** The answers grow stale, and the sockets keep the networks' namespaces alive. */
  private static final Duration LIFETIME = Duration.ofMinutes(1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private DnsStandIn() {}

  /** Serves until the handover file is deleted or replaced. The caller must then end the JVM. */
  public static void run(Path file, PrintStream out) throws IOException, InterruptedException {
    Optional<List<Object>> identity = identity(file);
    DnsHandover handover = read(file).orElseThrow(() -> new IOException("cannot read " + file));
    ExecutorService workers = NodeThreads.executor("swarm-network");
    NodeDns dns =
        new NodeDns(
            file,
            new ThreadEventLoop("swarm-names", failure -> LOG.error("internal error", failure)),
            workers,
            new KernelPrograms(List.of(), workers),
            servers(handover));
    dns.serve(
            UpdateReader.view(handover.getStateList()), new NodeId(handover.getNodeId()), handover)
        .join();
    out.println(READY);
    out.flush();
    long end = System.nanoTime() + LIFETIME.toNanos();
    while (identity.isPresent() && identity.equals(identity(file))) {
      if (System.nanoTime() - end > 0) {
        delete(file);
        break;
      }
      Thread.sleep(POLL_INTERVAL);
    }
    dns.resolver().handOver();
  }

  /** Returns what changes if the file is replaced. The file system may reuse the inode. */
  private static Optional<List<Object>> identity(Path file) {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return Optional.of(List.of(attributes.fileKey(), attributes.lastModifiedTime()));
    } catch (IOException absent) {
      return Optional.empty();
    }
  }

  private static ConfiguredServers servers(DnsHandover handover) {
    Map<List<String>, DnsHandover.Container> containers = new HashMap<>();
    handover
        .getContainersList()
        .forEach(one -> containers.put(List.of(one.getNetworkId(), one.getAddress()), one));
    BiFunction<String, Ipv4, DnsHandover.Container> find =
        (network, address) ->
            containers.getOrDefault(
                List.of(network, address.toString()), DnsHandover.Container.getDefaultInstance());
    return ConfiguredServers.from(
        find.andThen(DnsHandover.Container::getNameserversList),
        find.andThen(
            one -> Optional.of(one.getNamespace()).filter(path -> !path.isEmpty()).map(Path::of)));
  }

  static Optional<DnsHandover> read(Path file) {
    try {
      return Optional.of(DnsHandover.parseFrom(Files.readAllBytes(file)));
    } catch (IOException absent) {
      return Optional.empty();
    }
  }

  static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn("cannot delete {}: {}", file, Reason.of(e));
    }
  }
}
