package dev.swarm.worker.network;

import dev.swarm.core.network.Ipv4;

/**
 * Creates and deletes the veth pairs that attach containers to this node's overlay networks.
 * Thread-safe.
 */
public interface Cables {
  /**
   * Creates a veth pair from the network's bridge to the host's namespace, where the free end is
   * named {@link dev.swarm.core.kernel.KernelNames#PEER_PREFIX} plus the suffix. Blocks until it
   * exists, usually for a few seconds at most. Idempotent.
   *
   * @param outlet has a suffix of up to nine letters and digits, unique on this node
   * @return the underlay MTU from which the container's MTU was derived
   * @throws KernelException if this node is not attached to the network, or the kernel change fails
   */
  int plug(Outlet outlet) throws KernelException;

  /** Deletes the veth pair, if it exists. Does not block. */
  void unplug(String network, Ipv4 address, String suffix);
}
