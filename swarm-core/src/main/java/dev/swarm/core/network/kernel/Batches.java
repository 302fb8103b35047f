package dev.swarm.core.network.kernel;

import dev.swarm.core.network.kernel.Batch.Tool;
import java.util.ArrayList;
import java.util.List;

/**
 * Groups network configuration commands into as few runs of {@code ip}, {@code nft} and other tools
 * as their order allows.
 */
public final class Batches {
  /** The line limit that keeps each invocation short. Atomic nftables batches are exempt. */
  private static final int LINES_MAX = 20_000;

  private record BatchTarget(Tool tool, String namespace) {}

  private Batches() {}

  public static List<Batch> of(List<KernelCommand> commands) {
    List<Batch> batches = new ArrayList<>();
    List<KernelCommand> group = new ArrayList<>();
    BatchTarget open = new BatchTarget(Tool.IP, KernelState.HOST);
    boolean rowsOnly = true;
    for (KernelCommand command : commands) {
      BatchTarget batchTarget = targetOf(command);
      if (!batchTarget.equals(open) || (group.size() >= LINES_MAX && open.tool != Tool.NFT)) {
        close(open, group, rowsOnly, batches);
        open = batchTarget;
        rowsOnly = true;
      }
      rowsOnly &= isRow(command);
      group.add(command);
    }
    close(open, group, rowsOnly, batches);
    return batches;
  }

  private static void close(
      BatchTarget batchTarget, List<KernelCommand> group, boolean rowsOnly, List<Batch> into) {
    if (!group.isEmpty()) {
      List<String> lines = new ArrayList<>();
      group.forEach(command -> KernelCommandFormatter.write(command, lines));
      into.add(new Batch(batchTarget.tool, batchTarget.namespace, lines, rowsOnly, group));
      group.clear();
    }
  }

  private static boolean isRow(KernelCommand command) {
    return switch (command) {
      case KernelCommand.PutNeighbour neighbour -> true;
      case KernelCommand.DeleteNeighbour neighbour -> true;
      case KernelCommand.PutBridgeRow row -> true;
      case KernelCommand.DeleteBridgeRow row -> true;
      case KernelCommand.PutTunnelRow row -> true;
      case KernelCommand.DeleteTunnelRow row -> true;
      case KernelCommand.Conntrack flows -> true;
      case KernelCommand.AddNamespace namespace -> false;
      case KernelCommand.DeleteNamespace namespace -> false;
      case KernelCommand.PutSetting setting -> false;
      case KernelCommand.AddLink link -> false;
      case KernelCommand.SetLink link -> false;
      case KernelCommand.SetPort port -> false;
      case KernelCommand.DeleteLink link -> false;
      case KernelCommand.AddAddress address -> false;
      case KernelCommand.DeleteAddress address -> false;
      case KernelCommand.PutRoute route -> false;
      case KernelCommand.DeleteRoute route -> false;
      case KernelCommand.AddRule rule -> false;
      case KernelCommand.DeleteRule rule -> false;
      case KernelCommand.Nft nft -> false;
    };
  }

  /**
   * Returns the tool, such as {@code ip} or {@code nft}, that runs a command, and the network
   * namespace to run it in. Devices are created from the host's namespace.
   */
  private static BatchTarget targetOf(KernelCommand command) {
    String namespace = command.namespace();
    return switch (command) {
      case KernelCommand.AddNamespace addNamespace -> new BatchTarget(Tool.IP, KernelState.HOST);
      case KernelCommand.DeleteNamespace deleteNamespace ->
          new BatchTarget(Tool.IP, KernelState.HOST);
      case KernelCommand.AddLink link -> new BatchTarget(Tool.IP, KernelState.HOST);
      case KernelCommand.PutSetting put -> new BatchTarget(Tool.SYSCTL, put.namespace());
      case KernelCommand.SetPort port -> new BatchTarget(Tool.BRIDGE, namespace);
      case KernelCommand.PutBridgeRow row -> new BatchTarget(Tool.BRIDGE, namespace);
      case KernelCommand.DeleteBridgeRow row -> new BatchTarget(Tool.BRIDGE, namespace);
      case KernelCommand.PutTunnelRow row -> new BatchTarget(Tool.BRIDGE, namespace);
      case KernelCommand.DeleteTunnelRow row -> new BatchTarget(Tool.BRIDGE, namespace);
      case KernelCommand.SetLink link -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.DeleteLink link -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.AddAddress address -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.DeleteAddress address -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.PutNeighbour neighbour -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.DeleteNeighbour neighbour -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.PutRoute route -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.DeleteRoute route -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.AddRule rule -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.DeleteRule rule -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.Conntrack flows -> new BatchTarget(Tool.CONNTRACK, namespace);
      case KernelCommand.Nft nft -> new BatchTarget(Tool.NFT, nft.namespace());
    };
  }
}
