package dev.swarm.cli.e2e.stories;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.worker.network.Cables;
import dev.swarm.worker.network.HostPorts;
import dev.swarm.worker.network.KernelException;
import dev.swarm.worker.network.Outlet;
import dev.swarm.worker.runtime.host.EnginePlugin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A standalone program that serves the Docker network plugin without a swarm, backing each network
 * with a bridge in a namespace. Arguments: the engine's plugin directory and a state directory.
 */
final class BridgePluginProgram implements Cables, HostPorts {
  private BridgePluginProgram() {}

  static void main(String[] arguments) throws Exception {
    Optional<EnginePlugin> handedIn = EnginePlugin.handedIn();
    EnginePlugin engine =
        handedIn.isPresent() ? handedIn.get() : EnginePlugin.in(Path.of(arguments[0]));
    engine.keepNetworksIn(Path.of(arguments[1]));
    engine.plugin().connect(new BridgePluginProgram(), new BridgePluginProgram());
    System.out.println("ready with " + engine.plugin().outlets().size() + " endpoints");
    Thread.currentThread().join();
  }

  @Override
  public synchronized int plug(Outlet outlet) throws KernelException {
    String network = outlet.network();
    String suffix = outlet.suffix();
    if (!runs("ip -n %s link show br0".formatted(network))) {
      run("ip netns add " + network);
      run("ip -n %s link add br0 type bridge".formatted(network));
      run("ip -n %s link set br0 up".formatted(network));
    }
    if (!runs("ip -n %s link show swp%s".formatted(network, suffix))) {
      run(
          "ip link add swc%s type veth peer name swp%s netns %s"
              .formatted(suffix, suffix, network));
      run("ip -n %s link set swp%s master br0 up".formatted(network, suffix));
    }
    return 1500;
  }

  @Override
  public synchronized void unplug(String network, Ipv4 address, String suffix) {
    runs("ip -n %s link delete swp%s".formatted(network, suffix));
  }

  @Override
  public List<Outlet> plugInto(Path container, List<Outlet> outlets) {
    throw new AssertionError("only a daemon attaches containers directly");
  }

  @Override
  public void unplugFrom(Optional<Path> container, List<Outlet> outlets) {
    throw new AssertionError("only a daemon attaches containers directly");
  }

  @Override
  public void publish(String network, Ipv4 address, List<PublishedPort> ports) {
    System.out.println("published " + address + " " + ports);
  }

  @Override
  public void revoke(String network, Ipv4 address) {
    System.out.println("revoked " + address);
  }

  private static void run(String command) throws KernelException {
    if (!runs(command)) {
      throw new KernelException("failed: " + command);
    }
  }

  private static boolean runs(String command) {
    try {
      return new ProcessBuilder(command.split(" ")).inheritIO().start().waitFor() == 0;
    } catch (IOException e) {
      throw new AssertionError(e);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
