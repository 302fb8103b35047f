package dev.swarm.node;

import dev.swarm.host.wording.JavaWording;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.engine.Engine;
import java.util.List;
import java.util.Optional;

/** Lets the test kit, but not the public API, run {@link Workload}s. */
public final class Workloads {
  private final List<Workload> workloads;

  /** Rejects the workloads with which a node would not start. */
  public Workloads(Workload... workloads) {
    this.workloads = List.of(workloads);
    Optional<String> problem = WorkloadDeclarer.problem(this.workloads);
    if (problem.isPresent()) {
      throw new IllegalArgumentException(JavaWording.of(problem.get()));
    }
  }

  /** Returns the engines for one node. */
  public List<Engine> newEngines() {
    return workloads.stream().map(Workload::newEngine).toList();
  }

  public void declare(SwarmClient swarm) {
    workloads.forEach(workload -> workload.declare(swarm));
  }
}
