package dev.swarm.worker.network;

import dev.swarm.core.network.view.Ipv4;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Creates and deletes the veth pairs that attach containers to this node's overlay networks.
 * Thread-safe.
 */
public interface Cables {
  /**
   * Creates a veth pair from the network's bridge to the host's namespace, where the free end is
   * named {@link dev.swarm.core.network.kernel.KernelNames#PEER_PREFIX} plus the suffix. Blocks
   * until it exists, usually for a few seconds at most. Idempotent.
   *
   * @param outlet has a suffix of up to nine letters and digits, unique on this node
   * @return the underlay MTU from which the container's MTU was derived
   * @throws KernelException if this node is not attached to the network, or the kernel change fails
   */
  int plug(Outlet outlet) throws KernelException;

  /** Deletes the veth pair, if it exists. Does not block. */
  void unplug(String network, Ipv4 address, String suffix);

  /**
   * Creates veth pairs that end in a running container, and gives those ends their addresses.
   * Blocks until all work, or leaves none. Idempotent.
   *
   * @param container the file of the container's network namespace, which must stay until then
   * @return the outlets with their underlay MTUs
   */
  List<Outlet> plugInto(Path container, List<Outlet> outlets) throws KernelException;

  /**
   * Deletes the veth pairs of {@link #plugInto}.
   *
   * @param container the container's network namespace, if it still exists
   */
  void unplugFrom(Optional<Path> container, List<Outlet> outlets);
}
