package dev.swarm.worker.network.dns;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.UpdateWriter;
import dev.swarm.core.network.view.ViewChange;
import dev.swarm.host.exec.Programs;
import dev.swarm.v1.DnsHandover;
import dev.swarm.worker.network.KernelPrograms;
import dev.swarm.worker.network.Latecomers;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's DNS servers, which keep answering while its daemon restarts. A stopping daemon starts a
 * {@link DnsStandIn}, and the next daemon ends it by deleting the handover file.
 */
public final class NodeDns {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDns.class);
  private static final Path NAMESPACES = Path.of("/run/netns");
  private static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");

  /** On an overloaded node, a JVM needs many seconds to start. The daemon answers meanwhile. */
  private static final int START_SECONDS_MAX = 20;

  private final Path handoverFile;
  private final ConfiguredServers configured;
  private final EventLoop loop;
  private final Executor workers;
  private final Resolver resolver;
  private final InnerResolvers latecomers;

  /** {@code loop} must be dedicated, and use a platform thread. */
  public NodeDns(
      Path handoverFile,
      EventLoop loop,
      Executor workers,
      KernelPrograms programs,
      ConfiguredServers configured) {
    this.handoverFile = handoverFile;
    this.loop = loop;
    this.configured = configured;
    this.workers = workers;
    resolver = new Resolver(loop, workers, NAMESPACES, RESOLV_CONF, configured, new SecureRandom());
    latecomers = new InnerResolvers(loop, workers, programs, resolver::names, new SecureRandom());
  }

  public Resolver resolver() {
    return resolver;
  }

  public Latecomers latecomers() {
    return latecomers;
  }

  /** Answers from the saved network state, and then ends the stand-in. */
  public void resume(NetworkView saved, NodeId node) {
    var _ =
        serve(saved, node, DnsStandIn.read(handoverFile).orElse(DnsHandover.getDefaultInstance()))
            .thenRun(() -> DnsStandIn.delete(handoverFile));
  }

  /** Returns a stage that completes when the sockets are open. */
  CompletableFuture<Void> serve(NetworkView view, NodeId node, DnsHandover handover) {
    resolver.resume(view, node);
    latecomers.resume(handover.getLateContainersList());
    return CompletableFuture.runAsync(() -> {}, loop::execute);
  }

  /**
   * Leaves the queries to a new process, if this node has containers on overlay networks.
   *
   * @param command runs {@link DnsStandIn#run} with one more argument
   */
  public void handOver(List<String> command, NetworkView view, NodeId node) {
    DnsHandover handover =
        DnsHandover.newBuilder()
            .setNodeId(node.value())
            .addAllState(UpdateWriter.write(ViewChange.between(NetworkView.EMPTY, view)))
            .addAllContainers(containers(view, node))
            .addAllLateContainers(latecomers.save())
            .build();
    if (handover.getContainersCount() == 0) {
      return;
    }
    try {
      Files.write(handoverFile, handover.toByteArray());
      start(command);
      resolver.handOver();
    } catch (IOException | ExecutionException | TimeoutException e) {
      LOG.warn(
          "cannot hand over DNS, so tasks get no answers until the daemon starts again: {}",
          Reason.of(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private List<DnsHandover.Container> containers(NetworkView view, NodeId node) {
    return view.networks().values().stream()
        .flatMap(network ->
            network.endpoints().stream()
                .filter(endpoint -> endpoint.node().equals(node))
                .map(endpoint -> container(network.shape().id(), endpoint.address())))
        .toList();
  }

  private DnsHandover.Container container(String network, Ipv4 address) {
    DnsHandover.Container.Builder container =
        DnsHandover.Container.newBuilder().setNetworkId(network).setAddress(address.toString());
    configured
        .of(network, address)
        .forEach(server -> container.addNameservers(server.getAddress().getHostAddress()));
    configured.namespace(network, address).map(Path::toString).ifPresent(container::setNamespace);
    return container.build();
  }

  private void start(List<String> command)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    ProcessBuilder builder =
        Programs.builder(
                Stream.concat(command.stream(), Stream.of(handoverFile.toString())).toList())
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    // The daemon's options may open a port, or reserve a large heap.
    builder.environment().remove("SWARM_DAEMON_JAVA_OPTS");
    BufferedReader output = builder.start().inputReader(StandardCharsets.UTF_8);
    if (!CompletableFuture.supplyAsync(
            () -> output.lines().anyMatch(DnsStandIn.READY::equals), workers)
        .get(START_SECONDS_MAX, TimeUnit.SECONDS)) {
      throw new IOException(command.getFirst() + " has exited");
    }
  }
}
