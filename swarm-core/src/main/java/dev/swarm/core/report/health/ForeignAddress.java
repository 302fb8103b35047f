package dev.swarm.core.report.health;

import dev.swarm.core.model.WireMarker;

/**
 * The texts about an address that a node advertises, but that its machine has never had. That is
 * right behind NAT, so it is no error.
 */
public final class ForeignAddress {
  private static final String REMEDY =
      "unless NAT forwards it there, run 'swarm update --advertise-addr ADDRESS' on the node";

  private ForeignAddress() {}

  /** Returns the warning that the node itself shows. */
  public static String warning(String address) {
    return summary("this node", address) + ": " + REMEDY;
  }

  static String summary(String node, String address) {
    return "%s %s %s, which its machine does not have, so other nodes may not reach it"
        .formatted(node, WireMarker.FOREIGN_ADDRESS.text(), address);
  }

  static String remedy() {
    return REMEDY;
  }
}
