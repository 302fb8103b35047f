package dev.swarm.core.install.doctor;

import dev.swarm.core.net.Subnet;
import java.util.ArrayList;
import java.util.List;

/** Checks that the swarm's overlay subnets do not overlap the host's own networks. */
public final class SubnetChecks {
  private static final String CHECK = "subnets";

  private SubnetChecks() {}

  /**
   * Reports each overlay subnet that overlaps a host network: as a failure if the host is already a
   * swarm {@code member}, otherwise as a warning.
   */
  public static List<Finding> of(List<Subnet> hostNetworks, List<Subnet> overlays, boolean member) {
    if (overlays.isEmpty()) {
      return List.of(
          Finding.skipped(
              CHECK,
              "no overlay subnets to check for overlap with this host's networks; specify the"
                  + " swarm's subnets with --subnet"));
    }
    List<Finding> problems = new ArrayList<>();
    for (Subnet overlay : overlays) {
      hostNetworks.stream()
          .filter(overlay::overlaps)
          .findFirst()
          .ifPresent(own ->
              problems.add(
                  new Finding(
                      CHECK,
                      member ? Finding.Status.FAILED : Finding.Status.WARNING,
                      "overlay subnet %s overlaps this host's network %s"
                          .formatted(overlay.prefix(), own.prefix()),
                      "recreate that overlay network with an unused --subnet; "
                          + (member ? "" : "after this host has joined, ")
                          + "'swarm health' on a manager lists the steps")));
    }
    return problems.isEmpty()
        ? List.of(Finding.ok(CHECK, "no overlay subnet overlaps this host's networks"))
        : problems.stream().distinct().toList();
  }
}
