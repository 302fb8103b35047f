package dev.swarm.core.control.service;

import dev.swarm.core.data.volume.AnonymousVolumeRule;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.MoveVolumes;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.RollbackAccess;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.JobStatus;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A proposed spec on its way through {@link ServiceAdmission}. The rules read and amend it. */
public final class SpecChange {
  /** The operation that proposes the spec. */
  public enum Origin {
    /** A user creates or updates the service. */
    REQUEST,
    /** The managers update the service in a user's deploy. */
    DEPLOY,
    /** A user returns the service to its previous spec. */
    ROLLBACK,
    /** A failed update returns the service to its previous spec. A rejection pauses the update. */
    AUTOMATIC_ROLLBACK,
    /** A stack returns to a revision. */
    REVISION,
    /** A secret or config has a new version. */
    ROTATION,
    /**
     * The spec comes from Docker's managers. Its tasks already run, so the import only warns of a
     * rejection.
     */
    ADOPTION;

    boolean isRequested() {
      return this == REQUEST || this == DEPLOY;
    }

    /** Whether the spec was stored earlier, as opposed to chosen now. */
    public boolean restores() {
      return isRollback() || this == REVISION;
    }

    boolean isRollback() {
      return this == ROLLBACK || this == AUTOMATIC_ROLLBACK;
    }
  }

  private final Snapshot state;
  private final Decision.Context context;
  private final Origin origin;
  private final Optional<Service> old;
  private final List<Change> changes = new ArrayList<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final boolean movesVolumes;
  private final boolean leavesVolumes;
  private ServiceSpec spec;
  private boolean isDeclared;
  private RollbackAccess rollbackAccess = RollbackAccess.ROLLBACK_ACCESS_REFUSE;
  private boolean keptAccess;
  private Resubmissions.Sender sender = Resubmissions.Sender.OTHER;
  private Optional<ServiceSpec> adoptedPrevious = Optional.empty();

  public SpecChange(
      Snapshot state,
      Decision.Context context,
      Origin origin,
      Optional<Service> old,
      ServiceSpec spec) {
    this.state = state;
    this.context = context;
    this.origin = origin;
    this.old = old;
    this.spec = LeaveVolumes.without(MoveVolumes.without(spec));
    leavesVolumes =
        !origin.restores()
            && LeaveVolumes.isAdded(
                old.map(Service::spec).orElse(ServiceSpec.getDefaultInstance()).getAnnotations(),
                spec.getAnnotations());
    movesVolumes = MoveVolumes.isRequested(spec);
  }

  /** Returns a change by which a program's declaration, and not an operator, sets the spec. */
  public static SpecChange ofDeclaration(
      Snapshot state, Decision.Context context, Optional<Service> old, ServiceSpec spec) {
    SpecChange change = new SpecChange(state, context, Origin.REQUEST, old, spec);
    change.isDeclared = true;
    return change;
  }

  boolean isDeclared() {
    return isDeclared;
  }

  /** Returns the cluster state before the change. */
  Snapshot state() {
    return state;
  }

  Decision.Context context() {
    return context;
  }

  Origin origin() {
    return origin;
  }

  Resubmissions.Sender sender() {
    return sender;
  }

  void setSender(Resubmissions.Sender sender) {
    this.sender = sender;
  }

  /** Returns the stored service; empty if the change creates one. */
  Optional<Service> old() {
    return old;
  }

  /** Returns the stored service's spec; the default instance if the change creates one. */
  ServiceSpec storedSpec() {
    return old.map(Service::spec).orElse(ServiceSpec.getDefaultInstance());
  }

  RollbackAccess rollbackAccess() {
    return rollbackAccess;
  }

  void setRollbackAccess(RollbackAccess access) {
    rollbackAccess = access;
  }

  /** Whether the restored spec has been given the stored service's access rules. */
  boolean keptAccess() {
    return keptAccess;
  }

  void setKeptAccess() {
    keptAccess = true;
  }

  boolean movesVolumes() {
    return movesVolumes;
  }

  boolean leavesVolumes() {
    return leavesVolumes;
  }

  /** Whether the service may start without its data on a node that its new constraints exclude. */
  boolean mayLeaveData(Node node, RescheduleDelay delay) {
    Instant now = context.now();
    return leavesVolumes
        || node.isDrainedWithoutData()
        || (node.isDown() && !delay.endsAt(node.status().since()).isAfter(now))
        || RescheduleDelay.configured(spec.getAnnotations())
            .filter(own -> own.endsAt(now).equals(now))
            .isPresent();
  }

  ServiceId oldId() {
    return old.map(Service::id).orElse(ServiceId.NONE);
  }

  public ServiceSpec spec() {
    return spec;
  }

  /** Replaces the spec that later rules see, and that is stored. */
  void amend(ServiceSpec amended) {
    spec = amended;
  }

  /** Keeps the stored service's constraints, because the restored ones would leave this data. */
  void keepConstraints(String data) {
    Service stored = old.orElseThrow();
    ServiceSpec.Builder kept = spec.toBuilder();
    kept.getTaskBuilder()
        .getPlacementBuilder()
        .clearConstraints()
        .addAllConstraints(stored.spec().getTask().getPlacement().getConstraintsList());
    amend(kept.build());
    warn(
        "service %s keeps its current constraints, because the earlier ones exclude the node that now has %s"
            .formatted(stored.name(), data));
  }

  /** Returns a service with the proposed spec, for a rule to try. */
  Service trialService() {
    Endpoint ports = Endpoint.newBuilder().addAllPorts(spec.getEndpoint().getPortsList()).build();
    Service made =
        Service.create(
            old.map(Service::id).orElse(new ServiceId("new")), spec, ports, state.index() + 1);
    return made.mode().isJob()
        ? made.withJob(JobStatus.getDefaultInstance())
        : AnonymousVolumeRule.withKeptVolumes(state, made);
  }

  Snapshot stateWith(Service service) {
    return state
        .apply(state.index() + 1, state.at(), List.of(new Change.PutService(service)))
        .snapshot();
  }

  /** Returns the rollback target that an {@link Origin#ADOPTION} brings from Docker's managers. */
  Optional<ServiceSpec> adoptedPrevious() {
    return adoptedPrevious;
  }

  void adoptPrevious(ServiceSpec previous) {
    adoptedPrevious = Optional.of(previous);
  }

  void warn(String warning) {
    warnings.add(warning);
  }

  /** Adds a change to the Raft entry that stores the service. */
  void add(Change change) {
    changes.add(change);
  }

  List<Change> changes() {
    return changes;
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }
}
