package dev.swarm.core.control.service;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.UnchangedWrites;
import dev.swarm.core.control.service.SpecChange.Origin;
import dev.swarm.core.control.volume.DataGate;
import dev.swarm.core.data.volume.AnonymousVolumeRule;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.model.spec.RoutePorts;
import dev.swarm.core.network.route.RouteChanges;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.progress.Rollouts;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.log.v1.Resubmission;
import dev.swarm.v1.RollbackAccess;
import dev.swarm.v1.ServiceRollout;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The only way in which a service gets a spec: it checks the spec against the cluster, allocates
 * the endpoint, starts the rollout and collects warnings. {@link ServiceControl} checks the syntax
 * of a request beforehand, off the control loop.
 */
public final class ServiceAdmission {
  /**
   * An accepted spec.
   *
   * @param changes to commit together; empty if the service stays as it is
   */
  public record Admitted(Service service, List<Change> changes, List<String> warnings) {}

  private final SpecChange change;
  private final Snapshot state;
  private final Instant now;
  private final String rollbackReason;
  private final String canaryFailure;

  private ServiceAdmission(SpecChange change, String rollbackReason, String canaryFailure) {
    this.change = change;
    this.rollbackReason = rollbackReason;
    this.canaryFailure = canaryFailure;
    state = change.state();
    now = change.context().now();
  }

  public static Admitted admit(SpecChange change) throws RejectedException {
    return new ServiceAdmission(change, "manually requested rollback", "").run();
  }

  /**
   * Returns the changes that roll back a failed update. If the previous ports are no longer
   * available, the service keeps its current ones.
   *
   * @param reason the message of the update status
   * @param canaryFailure describes the failed canary; empty for another task
   */
  public static List<Change> rollBack(
      Snapshot state, Service service, String reason, String canaryFailure, Instant now)
      throws RejectedException {
    ServiceSpec previous = service.previous().orElseThrow();
    ServiceSpec available = PortHandover.withAvailablePorts(state, service, previous);
    SpecChange change = unrequested(state, service, Origin.AUTOMATIC_ROLLBACK, available, now);
    change.setRollbackAccess(RollbackAccess.ROLLBACK_ACCESS_KEEP);
    boolean taken = !available.equals(previous);
    return new ServiceAdmission(
            change,
            taken
                ? "another service has the previous ports, so the new ports stay; " + reason
                : reason,
            canaryFailure)
        .run()
        .changes();
  }

  /** Returns the service after the promotion of its canaries, without an update status. */
  public static Service promoted(Snapshot state, Service service, Instant now) {
    return service.withSpec(
        service.spec(),
        service.endpoint(),
        service.specVersion(),
        new Rollouts(state, service, now).fallback());
  }

  /**
   * Admits a service that was imported into {@code state}, and returns its warnings. The service
   * keeps Docker's version, ports and update status, because a new rollout would replace its tasks.
   */
  public static List<String> adopt(Snapshot state, Service service) throws RejectedException {
    Refuse.ifPresent(ServiceSpecValidator.check(true, service.spec(), Optional.of(service.spec())));
    SpecChange change = unrequested(state, service, Origin.ADOPTION, service.spec(), state.at());
    ServiceWarnings.of(state, service).forEach(change::warn);
    return admit(change).warnings();
  }

  private static SpecChange unrequested(
      Snapshot state, Service service, Origin origin, ServiceSpec spec, Instant now) {
    Decision.Context context =
        new Decision.Context(
            now,
            state.index() + 1,
            () -> {
              throw new IllegalStateException("only a request can create objects");
            });
    return new SpecChange(state, context, origin, Optional.of(service), spec);
  }

  private Admitted run() throws RejectedException {
    if (change.origin().isRequested()) {
      change.amend(RoutePorts.resolve(change.spec(), change.storedSpec(), change::warn));
    }
    Optional<Service> unchanged = change.old().filter(this::staysUnchanged);
    if (unchanged.isPresent()) {
      return change.sender() == Resubmissions.Sender.OTHER
          ? new Admitted(unchanged.get(), List.of(), warnings(unchanged.get()))
          : resubmit(unchanged.get());
    }
    Refuse.ifPresent(AdmissionRules.check(change));
    Endpoint endpoint = EndpointAllocator.allocate(change);
    Service made =
        change.old().isPresent()
            ? AnonymousVolumeRule.withKeptVolumes(state, update(change.old().get(), endpoint))
            : create(endpoint);
    change.old().flatMap(old -> RouteChanges.record(state, old, made)).ifPresent(change::add);
    List<Change> changes =
        Stream.concat(Stream.of(new Change.PutService(made)), change.changes().stream()).toList();
    if (change.origin() != Origin.ADOPTION) {
      DataGate.warnings(state, changes, made, now).forEach(change::warn);

      change.old().ifPresent(old -> StopWarnings.of(change, old).forEach(change::warn));
    }
    warnings(made).forEach(change::warn);
    return new Admitted(made, changes, change.warnings());
  }

  /** An operation on many services does not repeat what the user was told about each spec. */
  private List<String> warnings(Service service) {
    return change.origin().isRequested() || change.origin() == Origin.ROLLBACK
        ? ServiceWarnings.of(state, service)
        : List.of();
  }

  /** Resubmitting the same spec resumes a paused update, and runs a job again. */
  private boolean staysUnchanged(Service old) {
    return !change.origin().isRollback()
        && change.origin() != Origin.ADOPTION
        && !change.movesVolumes()
        && !change.leavesVolumes()
        && change.spec().equals(old.spec())
        && UnchangedWrites.keepsUpdateStatus(old)
        && !runsOnUpdate(old);
  }

  /** Stores an unchanged service again, because Docker's clients expect a higher version. */
  private Admitted resubmit(Service old) {
    Optional<Resubmission> resubmission = Resubmissions.after(change, old, old);
    Service made =
        resubmission.isPresent() && !Resubmissions.isUnfinished(change, old)
            ? old.withSpec(old.spec(), old.endpoint(), old.specVersion(), old.previous())
            : old;
    Rollouts rollouts = new Rollouts(state, old, now);
    Optional<Change> history =
        rollouts.store(outcomeOfOld(rollouts, made), rollouts.behindCanaries(), resubmission);
    return new Admitted(
        made,
        Stream.concat(Stream.of(new Change.PutService(made)), history.stream()).toList(),
        warnings(made));
  }

  private Service create(Endpoint endpoint) {
    Decision.Context context = change.context();
    Service made =
        Service.create(
            new ServiceId(context.ids().next()), change.spec(), endpoint, context.index());
    return made.mode().isJob() ? JobControl.changed(Optional.empty(), made, state, now) : made;
  }

  private Service update(Service old, Endpoint endpoint) throws RejectedException {
    boolean sameTasks = keepsTasks(old, endpoint);
    // The spec version identifies the rollout, so two changes in one Raft entry must not share it.
    long version =
        sameTasks ? old.specVersion() : Math.max(change.context().index(), old.specVersion() + 1);
    Rollouts rollouts = new Rollouts(state, old, now);
    Optional<ServiceSpec> fallback = rollouts.fallback();
    Service made = old.withSpec(change.spec(), endpoint, version, previous(rollouts, fallback));
    if (old.job().isPresent()) {
      made = JobControl.changed(Optional.of(old), made, state, now);
    }
    if (JobRuns.of(made).isEmpty()) {
      made = status(old, sameTasks).map(made::withUpdateStatus).orElse(made);
    }
    var split = new CanarySplit(state, old, made, now);
    boolean onTrial = split.applies(change.origin().restores());
    if (onTrial) {
      Refuse.ifPresent(split.refusal());
    }
    CanarySplit.Outcome outcome = onTrial ? split.start() : split.end();
    outcome.removals().forEach(change::add);
    Optional<ServiceSpec> behindCanaries =
        old.stable().isPresent() ? rollouts.behindCanaries() : fallback;
    rollouts
        .store(
            outcomeOfOld(rollouts, made),
            behindCanaries.filter(spec -> onTrial),
            Resubmissions.after(change, old, outcome.service()))
        .ifPresent(change::add);
    StoredDeclarations.afterUpdate(
            rollouts, change, () -> !sameTasks && returns(old, outcome.service()))
        .ifPresent(change::add);
    return outcome.service();
  }

  /** Chooses the target of the next rollback, which is never a version that did not complete. */
  private Optional<ServiceSpec> previous(Rollouts rollouts, Optional<ServiceSpec> fallback) {
    Service old = rollouts.service();
    if (change.origin().isRollback()) {
      return change.origin() == Origin.ROLLBACK && fallback.isEmpty()
          ? Optional.of(old.spec())
          : rollouts.behindCanaries();
    }
    if (change.origin() == Origin.ADOPTION) {
      return change.adoptedPrevious();
    }
    if (change.spec().equals(old.spec())) {
      return old.previous();
    }
    return Optional.of(fallback.orElse(old.spec())).filter(spec -> !spec.equals(change.spec()));
  }

  /** Decides how the stored service's rollout ends; OPEN if it continues. */
  private ServiceRollout.Outcome outcomeOfOld(Rollouts rollouts, Service made) {
    if (change.origin() == Origin.AUTOMATIC_ROLLBACK) {
      return ServiceRollout.Outcome.FAILED;
    }
    Service old = rollouts.service();
    ServiceRollout.Outcome reached = rollouts.find(Rollouts.idOf(old)).getOutcome();
    if (reached != ServiceRollout.Outcome.OPEN || made.specVersion() == old.specVersion()) {
      return reached;
    }
    if (rollouts.hasFailures()) {
      return ServiceRollout.Outcome.FAILED;
    }
    return returns(old, made) ? ServiceRollout.Outcome.ABORTED : ServiceRollout.Outcome.SUPERSEDED;
  }

  private boolean returns(Service old, Service made) {
    return change.origin().restores()
        || old.previous()
            .map(spec -> Service.create(old.id(), spec, made.endpoint(), 0).template())
            .filter(made.template()::runsLike)
            .isPresent();
  }

  private boolean keepsTasks(Service old, Endpoint endpoint) {
    ServiceSpec spec = change.spec();
    return change.origin() != Origin.AUTOMATIC_ROLLBACK
        && !runsOnUpdate(old)
        && spec.getTask().equals(old.spec().getTask())
        && ContainerOption.replacingTasks(spec.getAnnotations().getLabelsMap())
            .equals(ContainerOption.replacingTasks(old.spec().getAnnotations().getLabelsMap()))
        && endpoint.equals(old.endpoint());
  }

  private Optional<UpdateStatus> status(Service old, boolean sameTasks) {
    if (change.origin().isRollback()) {
      String kept = change.keptAccess() ? "the current access rules stay; " : "";
      UpdateStatus.Builder started =
          UpdateRules.startingRollback(state, old, kept + rollbackReason, now);
      return Optional.of(
          started
              .setCanaryFailure(canaryFailure)
              .setPausedOnRequest(
                  change.origin() == Origin.ROLLBACK
                      && started.getState() == UpdateStatus.UpdateState.ROLLBACK_PAUSED)
              .build());
    }
    // Scaling, or a change of labels, does not undo a user's pause. After a failure it resumes the
    // update, as in Docker, but not for an embedded service, which programs scale unattended.
    return old.updateStatus()
        .filter(status ->
            status.getPausedOnRequest()
                || (status.getState() == UpdateStatus.UpdateState.PAUSED
                    && onlyScalesEmbedded(old)))
        .filter(status -> sameTasks && !change.spec().equals(old.spec()) && old.stable().isEmpty());
  }

  private boolean onlyScalesEmbedded(Service old) {
    return EmbeddedService.isReplicated(old.spec())
        && change
            .spec()
            .equals(old.spec().toBuilder().setReplicated(change.spec().getReplicated()).build());
  }

  private static boolean runsOnUpdate(Service service) {
    return service.mode().isJob() && !JobRuns.isScheduled(service);
  }
}
