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
      case KernelCommand.PutNeighbour _,
          KernelCommand.DeleteNeighbour _,
          KernelCommand.PutBridgeRow _,
          KernelCommand.DeleteBridgeRow _,
          KernelCommand.PutTunnelRow _,
          KernelCommand.DeleteTunnelRow _,
          KernelCommand.ForgetFlows _,
          KernelCommand.DeleteFlows _ ->
          true;
      case KernelCommand.AddNamespace _,
          KernelCommand.DeleteNamespace _,
          KernelCommand.PutSetting _,
          KernelCommand.AddLink _,
          KernelCommand.SetLink _,
          KernelCommand.SetPort _,
          KernelCommand.DeleteLink _,
          KernelCommand.AddAddress _,
          KernelCommand.DeleteAddress _,
          KernelCommand.PutRoute _,
          KernelCommand.DeleteRoute _,
          KernelCommand.AddRule _,
          KernelCommand.DeleteRule _,
          KernelCommand.Nft _ ->
          false;
    };
  }

  /**
   * Returns the tool, such as {@code ip} or {@code nft}, that runs a command, and the network
   * namespace to run it in. Devices are created from the host's namespace.
   */
  private static BatchTarget place(KernelCommand command) {
    return switch (command) {
      case KernelCommand.AddNamespace _, KernelCommand.DeleteNamespace _, KernelCommand.AddLink _ ->
          new BatchTarget(Tool.IP, KernelState.HOST);
      case KernelCommand.PutSetting put -> new BatchTarget(Tool.SYSCTL, put.namespace());
      case KernelCommand.SetPort _,
          KernelCommand.PutBridgeRow _,
          KernelCommand.DeleteBridgeRow _,
          KernelCommand.PutTunnelRow _,
          KernelCommand.DeleteTunnelRow _ ->
          new BatchTarget(Tool.BRIDGE, command.namespace());
      case KernelCommand.SetLink _,
          KernelCommand.DeleteLink _,
          KernelCommand.AddAddress _,
          KernelCommand.DeleteAddress _,
          KernelCommand.PutNeighbour _,
          KernelCommand.DeleteNeighbour _,
          KernelCommand.PutRoute _,
          KernelCommand.DeleteRoute _,
          KernelCommand.AddRule _,
          KernelCommand.DeleteRule _ ->
          new BatchTarget(Tool.IP, command.namespace());
      case KernelCommand.ForgetFlows forget -> new BatchTarget(Tool.CONNTRACK, forget.namespace());
      case KernelCommand.DeleteFlows delete -> new BatchTarget(Tool.CONNTRACK, delete.namespace());
      case KernelCommand.Nft nft -> new BatchTarget(Tool.NFT, nft.namespace());
    };
  }
}
