package dev.swarm.core.kernel;

import dev.swarm.core.kernel.Batch.Tool;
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
      BatchTarget batchTarget = place(command);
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
      case KernelCommand.PutNeighbour _ -> true;
      case KernelCommand.DeleteNeighbour _ -> true;
      case KernelCommand.PutBridgeRow _ -> true;
      case KernelCommand.DeleteBridgeRow _ -> true;
      case KernelCommand.PutTunnelRow _ -> true;
      case KernelCommand.DeleteTunnelRow _ -> true;
      case KernelCommand.ForgetFlows _ -> true;
      case KernelCommand.DeleteFlows _ -> true;
      case KernelCommand.AddNamespace _ -> false;
      case KernelCommand.DeleteNamespace _ -> false;
      case KernelCommand.PutSetting _ -> false;
      case KernelCommand.AddLink _ -> false;
      case KernelCommand.SetLink _ -> false;
      case KernelCommand.SetPort _ -> false;
      case KernelCommand.DeleteLink _ -> false;
      case KernelCommand.AddAddress _ -> false;
      case KernelCommand.DeleteAddress _ -> false;
      case KernelCommand.PutRoute _ -> false;
      case KernelCommand.DeleteRoute _ -> false;
      case KernelCommand.AddRule _ -> false;
      case KernelCommand.DeleteRule _ -> false;
      case KernelCommand.Nft _ -> false;
    };
  }

  /**
   * Returns the tool, such as {@code ip} or {@code nft}, that runs a command, and the network
   * namespace to run it in. Devices are created from the host's namespace.
   */
  private static BatchTarget place(KernelCommand command) {
    String namespace = command.namespace();
    return switch (command) {
      case KernelCommand.AddNamespace _ -> new BatchTarget(Tool.IP, KernelState.HOST);
      case KernelCommand.DeleteNamespace _ -> new BatchTarget(Tool.IP, KernelState.HOST);
      case KernelCommand.AddLink _ -> new BatchTarget(Tool.IP, KernelState.HOST);
      case KernelCommand.PutSetting put -> new BatchTarget(Tool.SYSCTL, put.namespace());
      case KernelCommand.SetPort _ -> new BatchTarget(Tool.BRIDGE, namespace);
      case KernelCommand.PutBridgeRow _ -> new BatchTarget(Tool.BRIDGE, namespace);
      case KernelCommand.DeleteBridgeRow _ -> new BatchTarget(Tool.BRIDGE, namespace);
      case KernelCommand.PutTunnelRow _ -> new BatchTarget(Tool.BRIDGE, namespace);
      case KernelCommand.DeleteTunnelRow _ -> new BatchTarget(Tool.BRIDGE, namespace);
      case KernelCommand.SetLink _ -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.DeleteLink _ -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.AddAddress _ -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.DeleteAddress _ -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.PutNeighbour _ -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.DeleteNeighbour _ -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.PutRoute _ -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.DeleteRoute _ -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.AddRule _ -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.DeleteRule _ -> new BatchTarget(Tool.IP, namespace);
      case KernelCommand.ForgetFlows forget -> new BatchTarget(Tool.CONNTRACK, forget.namespace());
      case KernelCommand.DeleteFlows delete -> new BatchTarget(Tool.CONNTRACK, delete.namespace());
      case KernelCommand.Nft nft -> new BatchTarget(Tool.NFT, nft.namespace());
    };
  }
}
