package dev.swarm.node.adopt;

import dev.swarm.core.loop.adopt.AdoptionReport;
import java.util.List;
import java.util.Optional;

/** A Docker node whose directory has been read. Nothing changes until {@link #start}. */
interface PreparedAdoption {
  /** The host and port that this node will advertise. */
  String address();

  /** The IDs of the nodes to wait for before orchestration resumes. */
  List<String> awaited();

  /** What on this machine prevents {@link #start}, each with its remedy. */
  List<String> obstacles();

  /** The check of the cluster state; empty on a worker. */
  default Optional<AdoptionReport> report() {
    return Optional.empty();
  }

  /**
   * Makes this node a member of the swarm.
   *
   * @param committed must be run once this node's files are complete
   */
  void start(Runnable committed);
}
