package dev.swarm.core.network.kernel;

import java.util.List;

/**
 * The commands for one invocation of a networking tool, such as {@code ip} or {@code nft}.
 *
 * @param namespace the network namespace; {@link KernelState#HOST} for the host's
 * @param lines one command each
 * @param rowsOnly whether it changes only neighbour, FDB or conntrack entries; adjacent batches of
 *     that kind may run concurrently
 * @param commands the commands from which the lines were made, if known
 */
public record Batch(
    Tool tool,
    String namespace,
    List<String> lines,
    boolean rowsOnly,
    List<KernelCommand> commands) {
  /** The external commands that change the kernel. */
  public enum Tool {
    /** {@code ip -batch}: reports a failed line and continues. */
    IP,
    /** {@code bridge -batch}: continues after a failed line. */
    BRIDGE,
    /** {@code sysctl -p}: continues after a failed line. */
    SYSCTL,
    /** {@code nft -f}: applies all lines atomically. */
    NFT,
    /** {@code conntrack -R}. */
    CONNTRACK
  }

  public Batch {
    lines = List.copyOf(lines);
    commands = List.copyOf(commands);
  }

  public Batch(Tool tool, String namespace, List<String> lines, boolean rowsOnly) {
    this(tool, namespace, lines, rowsOnly, List.of());
  }

  public String text() {
    return String.join("\n", lines) + "\n";
  }
}
