package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.kernel.DesiredKernel;
import dev.swarm.core.network.kernel.KernelCommand;
import dev.swarm.core.network.kernel.KernelDifference;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.MacAddress;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.worker.network.KernelException;
import dev.swarm.worker.network.KernelPrograms;
import dev.swarm.worker.network.NetworkKeeper;
import dev.swarm.worker.network.SystemKernel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * A test node whose kernel networking is configured by the worker's real data plane. Its containers
 * are plain network namespaces.
 */
final class OverlayNode implements AutoCloseable {
  static final int PORT = 80;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final Host host;
  private final NodeId id;
  private final ExecutorService pipes = Executors.newVirtualThreadPerTaskExecutor();
  private final CompletableFuture<Void> fault = new CompletableFuture<>();
  private final ThreadEventLoop loop;
  private final SystemKernel kernel;
  private final NetworkKeeper keeper;
  private final SortedMap<String, SortedMap<Ipv4, String>> ports = new TreeMap<>();
  private NodeFacts facts;
  private NetworkView applied = NetworkView.EMPTY;

  OverlayNode(Host host, NodeId id) throws KernelException {
    this.host = host;
    this.id = id;
    loop = new ThreadEventLoop("networks-" + id, fault::completeExceptionally);
    kernel = new SystemKernel(new KernelPrograms(host.inside(List.of()), pipes));
    keeper = new NetworkKeeper(loop, kernel);
    facts =
        new NodeFacts(id, Ipv4.of(host.address()), 4789, 1500, kernel.settings(), new TreeMap<>());
  }

  Host host() {
    return host;
  }

  NodeId id() {
    return id;
  }

  /** Applies the view, and asserts that the kernel state then matches it exactly. */
  void apply(NetworkView view) {
    applyUnchecked(view);
    assertKernelMatches(view);
  }

  void applyUnchecked(NetworkView view) {
    applied = view;
    try {
      CompletableFuture.anyOf(fault, keeper.want(view, facts).toCompletableFuture())
          .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
          .join();
    } catch (CompletionException e) {
      throw new AssertionError(
          "%s did not apply view %d: %s".formatted(host, view.index(), keeper.problem()), e);
    }
  }

  /** Applies the view unless it is the last one applied. */
  void restore(NetworkView view) {
    if (applied != view) {
      apply(view);
    }
  }

  /** Runs the action while the data plane can neither check nor repair the kernel. */
  void whilePaused(Runnable action) {
    CompletableFuture.runAsync(action, loop::execute).join();
  }

  /** Starts the periodic check and repair of the kernel now. */
  void audit() {
    keeper.audit();
  }

  private void assertKernelMatches(NetworkView view) {
    assertEquals(List.of(), differences(view).stream().limit(5).toList(), host::toString);
  }

  boolean kernelMatches(NetworkView view) {
    return differences(view).isEmpty();
  }

  private List<KernelCommand> differences(NetworkView view) {
    try {
      return KernelDifference.between(
          kernel.read(facts.namespacePrefix()), new DesiredKernel().of(view, facts));
    } catch (KernelException e) {
      throw new AssertionError(e);
    }
  }

  NodeFacts facts() {
    return facts;
  }

  String namespaceOf(String network) {
    return facts.namespaceOf(network);
  }

  /** Requests a veth pair for a container at the next {@link #apply}. */
  void expect(String network, Ipv4 address, String suffix) {
    ports.computeIfAbsent(network, _ -> new TreeMap<>()).put(address, suffix);
    SortedMap<String, SortedMap<Ipv4, String>> copy = new TreeMap<>();
    ports.forEach((name, plugged) -> copy.put(name, new TreeMap<>(plugged)));
    facts = facts.withPorts(copy);
  }

  /** Moves the veth pair's free end into the container and configures it, as an engine does. */
  void plug(String container, String suffix, Ipv4 address, String device, int length) {
    if (host.run("ip", "netns", "add", container).succeeded()) {
      host.run("ip", "-n", container, "link", "set", "lo", "up").ok();
    }
    host.run("ip", "link", "set", "swc" + suffix, "netns", container, "name", device).ok();
    inContainer(
            container, "ip", "link", "set", device, "address", MacAddress.of(address).toString())
        .ok();
    inContainer(container, "ip", "addr", "add", address + "/" + length, "dev", device).ok();
    inContainer(container, "ip", "link", "set", device, "up").ok();
  }

  CommandResult inContainer(String container, String... command) {
    List<String> words = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + container, "--"));
    words.addAll(List.of(command));
    return host.run(words.toArray(String[]::new));
  }

  void serve(String container) {
    Path log = host.log(container);
    List<String> command =
        new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + container, "--"));
    command.addAll(ExternalCommands.java(AddressEchoServer.class));
    command.addAll(List.of(container, Integer.toString(PORT)));
    host.start(command, Map.of(), log);
    Poller.await(container + " listens", LIMIT, () -> Files.readString(log).contains("ready"));
  }

  @Override
  public void close() {
    keeper.close();
    loop.close();
    pipes.close();
  }
}
