package dev.swarm.node.adopt;

import dev.swarm.core.PublicApi;
import dev.swarm.core.loop.adopt.AdoptionReport;
import docker.swarmkit.v1.NodeRole;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The result of {@link Adoption#check}.
 *
 * @param from Docker's {@code swarm} directory
 * @param setAside the path to which that directory is renamed
 * @param address the host and port that this node will advertise
 * @param dockerRunning whether Docker Engine still runs on the directory
 * @param obstacles what on this machine prevents the adoption now, each with its remedy
 * @param report the check of the cluster state; empty on a worker, which has no such state
 */
@PublicApi
public record AdoptionPreview(
    Path from,
    Path setAside,
    NodeRole role,
    String clusterId,
    String nodeId,
    String address,
    boolean dockerRunning,
    List<String> obstacles,
    Optional<AdoptionReport> report) {
  public AdoptionPreview {
    obstacles = List.copyOf(obstacles);
  }

  /** Whether {@link Adoption#adopt} would go ahead now. */
  public boolean isReady() {
    return obstacles.isEmpty() && report.map(AdoptionReport::isReady).orElse(true);
  }
}
