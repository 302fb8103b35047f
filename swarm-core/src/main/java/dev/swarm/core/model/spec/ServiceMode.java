package dev.swarm.core.model.spec;

import docker.swarmkit.v1.ServiceSpec;

/** The parsed mode of a service: replicated or global, and long-running or a job. */
public sealed interface ServiceMode {
  /** A fixed number of long-running tasks, on any suitable nodes. */
  record Replicated(int replicas) implements ServiceMode {}

  /** One long-running task on every eligible node. */
  record Global() implements ServiceMode {}

  /**
   * A fixed number of tasks that run to completion.
   *
   * @param concurrent how many may run concurrently
   */
  record ReplicatedJob(int completions, int concurrent) implements ServiceMode {}

  /** One task that runs to completion on every eligible node. */
  record GlobalJob() implements ServiceMode {}

  static ServiceMode parse(ServiceSpec spec) {
    return switch (spec.getModeCase()) {
      case REPLICATED -> new Replicated(Counts.of(spec.getReplicated().getReplicas()));
      case MODE_NOT_SET -> new Replicated(Defaults.REPLICAS);
      case GLOBAL -> new Global();
      case REPLICATED_JOB ->
          new ReplicatedJob(
              Counts.of(spec.getReplicatedJob().getTotalCompletions()),
              Counts.of(spec.getReplicatedJob().getMaxConcurrent()));
      case GLOBAL_JOB -> new GlobalJob();
    };
  }

  /** Returns the number of replica slots: a job's completions, or 0 for a global mode. */
  default int slots() {
    return switch (this) {
      case Replicated replicated -> replicated.replicas();
      case ReplicatedJob job -> job.completions();
      case Global _, GlobalJob _ -> 0;
    };
  }

  /** Whether tasks run to completion, and a new spec starts another run. */
  default boolean isJob() {
    return switch (this) {
      case ReplicatedJob job -> true;
      case GlobalJob job -> true;
      case Replicated replicated -> false;
      case Global global -> false;
    };
  }

  /** Whether the service runs one task on each eligible node, as a global service or global job. */
  default boolean isGlobal() {
    return switch (this) {
      case Global global -> true;
      case GlobalJob job -> true;
      case Replicated replicated -> false;
      case ReplicatedJob job -> false;
    };
  }

  /**
   * Whether both modes are of the same kind, such as both replicated. An update may change counts
   * such as the replicas, but not the kind.
   */
  default boolean isLike(ServiceMode other) {
    return getClass() == other.getClass();
  }
}
