package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.VirtualMachine;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.MacAddress;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.network.KernelException;
import dev.swarm.worker.network.KernelPrograms;
import dev.swarm.worker.network.NetworkKeeper;
import dev.swarm.worker.network.OverlayEncryption;
import dev.swarm.worker.network.SystemKernel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A test node inside a virtual machine: a network namespace that the worker's data plane
 * configures. The data plane runs in virtual time, so it repairs nothing until the test calls
 * {@link #audit}.
 */
final class VirtualMachineNode {
  private static final int ATTEMPTS = 3;

  private final VirtualMachine guest;
  private final String name;
  private final List<String> prefix;
  private final KernelPrograms programs;
  private final Set<String> settings;
  private final SortedMap<String, SortedMap<Ipv4, String>> ports = new TreeMap<>();
  private IpAddress advertised;
  private IpAddress local;
  private Daemon daemon;

  private record Daemon(VirtualTime time, SystemKernel kernel, NetworkKeeper keeper) {
    static Daemon start(KernelPrograms programs) {
      VirtualTime time = new VirtualTime();
      SystemKernel kernel = new SystemKernel(programs);
      return new Daemon(time, kernel, new NetworkKeeper(time, kernel));
    }
  }

  /**
   * @param name the name of an existing network namespace
   */
  VirtualMachineNode(VirtualMachine guest, String name, IpAddress address) throws KernelException {
    this.guest = guest;
    this.name = name;
    advertised = address;
    local = address;
    prefix = new ArrayList<>(guest.prefix());
    prefix.addAll(List.of("nsenter", "--net=/run/netns/" + name, "--"));
    programs = new KernelPrograms(prefix, Thread::startVirtualThread);
    daemon = Daemon.start(programs);
    settings = daemon.kernel().settings();
  }

  NodeId id() {
    return new NodeId(name);
  }

  IpAddress advertised() {
    return advertised;
  }

  /** Changes the node's addresses, with effect from the next {@link #apply}. */
  void setAddresses(IpAddress newAdvertised, IpAddress newLocal) {
    advertised = newAdvertised;
    local = newLocal;
  }

  OverlayEncryption encryption() {
    return daemon.kernel().encryption();
  }

  /** Discards everything that the daemon holds in memory, including the keys. */
  void restartDaemon() {
    daemon = Daemon.start(programs);
  }

  /** Like {@link #restartDaemon}, but the daemon's test of the kernel's IPsec support fails. */
  void restartDaemonWithoutIpsec() {
    List<String> failing = new ArrayList<>(prefix);
    failing.addAll(
        List.of("bash", "-c", "[ \"$*\" != 'unshare --net ip -batch -' ] && exec \"$@\"", "-"));
    daemon = Daemon.start(new KernelPrograms(failing, Thread::startVirtualThread));
  }

  NodeFacts facts() {
    return new NodeFacts(
        id(),
        advertised,
        local,
        4789,
        1500,
        settings,
        new TreeMap<>(ports),
        Set.of(),
        Set.of(),
        true);
  }

  void apply(NetworkView view) {
    CompletableFuture<NetworkView> done = daemon.keeper().want(view, facts()).toCompletableFuture();
    daemon.time().passMillis(1);
    for (int attempt = 1; attempt < ATTEMPTS && !done.isDone(); attempt++) {
      audit();
    }
    assertTrue(done.isDone(), daemon.keeper()::problem);
  }

  void audit() {
    daemon.keeper().audit();
    daemon.time().passMillis(1);
  }

  /** Requests a veth pair for a container at the next {@link #apply}. */
  void expect(String container, String network, Ipv4 address) {
    ports.put(network, new TreeMap<>(Map.of(address, container)));
  }

  /** Creates the container, as a network namespace, like an engine. */
  void start(String container, Ipv4 address) {
    run("""
    ip netns add %1$s
    ip link set swc%1$s netns %1$s name eth0 address %2$s up
    ip -n %1$s address add %3$s/24 dev eth0
    """
            .formatted(container, MacAddress.of(address), address))
        .ok();
  }

  /** Runs a Bash script, without single quotes, in the node's host namespace. */
  CommandResult run(String script) {
    return guest.run("nsenter --net=/run/netns/" + name + " bash -ec '" + script + "'");
  }
}
