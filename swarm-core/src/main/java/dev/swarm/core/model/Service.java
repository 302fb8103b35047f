package dev.swarm.core.model;

import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.SystemService;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.JobStatus;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateStatus;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A service: the spec that the user submitted, and the state that the cluster derived from it.
 *
 * @param spec as submitted, except that ports with no host IP keep the one stored earlier
 * @param mode parsed from the spec
 * @param specVersion the log sequence of the last change to the task spec or endpoint, automatic
 *     rollback or new job run
 * @param previous the spec before the last update, for a rollback
 * @param endpoint published ports as allocated
 * @param updateStatus of the last rolling update; absent if none has started since the spec was
 *     last submitted
 * @param template the template for new tasks
 * @param job the job's iteration and start time; present only in job modes
 * @param stable during a canary update, the service as its other replicas run it; derived from the
 *     previous spec and the update status
 */
public record Service(
    ServiceId id,
    Meta meta,
    ServiceSpec spec,
    ServiceMode mode,
    long specVersion,
    Optional<ServiceSpec> previous,
    Endpoint endpoint,
    Optional<UpdateStatus> updateStatus,
    TaskTemplate template,
    Optional<JobStatus> job,
    Optional<Service> stable) {

  /** Creates a service, deriving {@code stable}. */
  public Service(
      ServiceId id,
      Meta meta,
      ServiceSpec spec,
      ServiceMode mode,
      long specVersion,
      Optional<ServiceSpec> previous,
      Endpoint endpoint,
      Optional<UpdateStatus> updateStatus,
      TaskTemplate template,
      Optional<JobStatus> job) {
    this(
        id,
        meta,
        spec,
        mode,
        specVersion,
        previous,
        endpoint,
        updateStatus,
        template,
        job,
        updateStatus
            .filter(UpdateStatus::hasCanary)
            .map(status -> status.getCanary().getStableSpecVersion())
            .flatMap(version -> previous.map(old -> create(id, old, endpoint, version))));
  }

  /** Creates a new service; the store sets its version and timestamps. */
  public static Service create(
      ServiceId id, ServiceSpec spec, Endpoint endpoint, long specVersion) {
    return new Service(
        id,
        Meta.NONE,
        spec,
        ServiceMode.parse(spec),
        specVersion,
        Optional.empty(),
        endpoint,
        Optional.empty(),
        TaskTemplate.of(id, specVersion, spec.getAnnotations(), spec.getTask(), endpoint),
        Optional.empty());
  }

  /**
   * Returns a copy whose job status is {@code status} and whose new tasks belong to that run of the
   * job.
   */
  public Service withJob(JobStatus status) {
    return new Service(
        id,
        meta,
        spec,
        mode,
        specVersion,
        previous,
        endpoint,
        updateStatus,
        template.withJobIteration(OptionalLong.of(status.getJobIteration().getIndex())),
        Optional.of(status));
  }

  /** Returns the replica numbers of the canaries that await promotion, in ascending order. */
  public List<Integer> canaries() {
    return stable.isEmpty() ? List.of() : updateStatus.orElseThrow().getCanary().getSlotsList();
  }

  /** Whether the slot holds a canary that awaits promotion. */
  public boolean isCanary(Slot slot) {
    return stable.isPresent()
        && slot instanceof Slot.Replica(int number)
        && Collections.binarySearch(canaries(), number) >= 0;
  }

  /**
   * Returns the version of the service that a slot must run. Every decision about one slot starts
   * here, which keeps the split between versions during a canary update. Never store the result.
   */
  public Service at(Slot slot) {
    return isCanary(slot) ? this : stable.orElse(this);
  }

  /** Whether an update or a rollback is replacing tasks. Canaries replace none until promoted. */
  public boolean isUpdating() {
    if (updateStatus.isEmpty() || stable.isPresent()) {
      return false;
    }
    UpdateState state = updateStatus.get().getState();
    return state == UpdateState.UPDATING || state == UpdateState.ROLLBACK_STARTED;
  }

  /** Whether this is a system service, which also runs on paused and drained nodes. */
  public boolean isSystem() {
    return SystemService.isSet(spec);
  }

  public String name() {
    return spec.getAnnotations().getName();
  }

  /** Returns a copy with a new spec and without the previous update status. */
  public Service withSpec(
      ServiceSpec newSpec,
      Endpoint newEndpoint,
      long newSpecVersion,
      Optional<ServiceSpec> newPrevious) {
    TaskTemplate made =
        TaskTemplate.of(
            id, newSpecVersion, newSpec.getAnnotations(), newSpec.getTask(), newEndpoint);
    Service under =
        new Service(
            id,
            meta,
            newSpec,
            ServiceMode.parse(newSpec),
            newSpecVersion,
            newPrevious,
            newEndpoint,
            Optional.empty(),
            made,
            Optional.empty());
    return job.map(under::withJob).orElse(under);
  }

  /** Returns a copy with the same spec, whose tasks count their restarts from zero. */
  public Service withSpecVersion(long version) {
    return withSpec(spec, endpoint, version, previous);
  }

  public Service withUpdateStatus(UpdateStatus status) {
    return new Service(
        id, meta, spec, mode, specVersion, previous, endpoint, Optional.of(status), template, job);
  }

  /**
   * Returns a copy that uses the task template {@code old} if it equals the current one, so that
   * old and new tasks share one object.
   */
  public Service keepingTemplate(TaskTemplate old) {
    boolean same =
        old.spec().equals(template.spec())
            && old.service().equals(template.service())
            && old.endpoint().equals(template.endpoint())
            && old.jobIteration().equals(template.jobIteration());
    return same ? withTemplate(old) : this;
  }

  public Service withTemplate(TaskTemplate shared) {
    return new Service(
        id, meta, spec, mode, specVersion, previous, endpoint, updateStatus, shared, job);
  }

  public Service withMeta(Meta newMeta) {
    return new Service(
        id, newMeta, spec, mode, specVersion, previous, endpoint, updateStatus, template, job);
  }
}
