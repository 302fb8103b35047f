package dev.swarm.core.report.preview;

import com.google.protobuf.Message;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.auth.permission.ResponseFilter;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.control.revision.StagedChanges;
import dev.swarm.core.control.service.JobControl;
import dev.swarm.core.control.volume.DataGate;
import dev.swarm.core.loop.Backlog;
import dev.swarm.core.loop.whatif.WhatIf;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupDates;
import dev.swarm.core.operation.deploy.DeployCancellation;
import dev.swarm.core.operation.deploy.StackTakeovers;
import dev.swarm.core.operation.proxy.ProxyControl;
import dev.swarm.core.operation.proxy.ProxyServiceGuard;
import dev.swarm.core.orchestration.canary.UpdateControl;
import dev.swarm.core.orchestration.drain.DrainControl;
import dev.swarm.core.orchestration.drain.DrainRisks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.CancelDeployRequest;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.Effect;
import dev.swarm.v1.MaintenancePageRequest;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.Preview;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.PreviewedOperation.RequestCase;
import dev.swarm.v1.PromoteStackRequest;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.RestartServiceRequest;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.v1.RunJobRequest;
import dev.swarm.v1.ServiceOutcome;
import dev.swarm.v1.UpdateActionRequest;
import dev.swarm.v1.UpdateDomainRequest;
import dev.swarm.v1.VolumeReference;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.UpdateNodeRequest;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Runs the handlers of real requests with the caller's permissions, and then the controllers, on a
 * copy of the state. That can take seconds, so a preview must not run on the control loop.
 */
public final class RequestPreview {
  private final Backlog backlog;
  private final Snapshot before;
  private final StagedChanges staged;
  private final StagedOperations operations;
  private final Permissions caller;
  private final Voters voters;
  private final Map<NodeId, Boolean> managers;
  private final Instant clock;
  private final BooleanSupplier timedOut;
  private final Preview.Builder preview = Preview.newBuilder();
  private long ids;

  /**
   * Prepares one preview.
   *
   * @param managers the Raft voters, and whether each is reachable
   * @param timedOut polled during a simulation, which ends once it is true
   */
  public RequestPreview(
      Backlog backlog,
      Permissions caller,
      Voters voters,
      Map<NodeId, Boolean> managers,
      Instant clock,
      BooleanSupplier timedOut) {
    Snapshot state = backlog.snapshot();
    this.backlog = backlog;
    this.managers = managers;
    this.caller = caller;
    this.voters = voters;
    this.clock = clock;
    this.timedOut = timedOut;
    before = state;
    Instant now = clock.isBefore(state.at()) ? state.at() : clock;
    staged =
        new StagedChanges(
            state,
            new Decision.Context(now, state.index() + 1, () -> "planned%018d".formatted(++ids)));
    operations = new StagedOperations(staged, caller);
  }

  /** Throws the rejection of the first operation that the leader would reject. */
  public Preview of(PreviewRequest request) throws RejectedException {
    StagedOperations.requireCount(
        request.getOperationsCount(), "the number of operations in a preview");
    for (PreviewedOperation operation : request.getOperationsList()) {
      if (operation.getRequestCase() == RequestCase.REQUEST_NOT_SET) {
        throw new RejectedException(
            Refuse.invalid("cannot preview an unknown operation: upgrade all managers"));
      }
      run(operation.getRequestCase(), operations.admit(operation));
    }
    if (NoChange.isOutcomeOf(request, before, staged.changes())) {
      return preview
          .setNothingToDo(true)
          .clearNotes()
          .addNotes("Nothing to do: this would change nothing.")
          .build();
    }
    Prediction prediction = WhatIf.requests(backlog, staged, managers, timedOut);
    return preview
        .addAllServices(changedServices())
        .addAllEffects(prediction.getEffectsList().stream().map(this::visible).toList())
        .setUnlistedEffects(prediction.getUnlistedEffects())
        .setIncompleteReason(prediction.getIncompleteReason())
        .build();
  }

  /** A refused confirmation quotes the effects, and no response filter sees that text. */
  private Effect visible(Effect effect) {
    return caller.isRestricted()
        ? effect.toBuilder().setText(ResponseFilter.text(effect.getText())).build()
        : effect;
  }

  private void run(RequestCase kind, Message request) throws RejectedException {
    BackupControl backups = new BackupControl("");
    VolumePreview volumes = new VolumePreview(staged, preview);
    switch (request) {
      case UpdateServiceRequest it -> preview.addAllWarnings(operations.update(it));
      case RemoveServiceRequest it ->
          preview.addAllWarnings(submit(ProxyServiceGuard.remove(it)).getWarningsList());
      case RestartServiceRequest it ->
          operations
              .restart(it)
              .getMovesList()
              .forEach(move -> preview.addRestarts(move.getName()));
      case RollBackStackRequest it -> {
        var done = submit(DataGate.guard(it.getKeepData(), StackTakeovers.rollBack(it)));
        preview
            .addAllWarnings(done.getWarningsList())
            .addNotes("Restores revision %d.".formatted(done.getRestored()));
        noteStartedServices();
      }
      case UpdateNodeRequest it ->
          preview.addAllWarnings(submit(NodeControl.update(it, voters)).getWarningsList());
      case DrainNodeRequest it -> drain(DrainControl.completed(staged.snapshot(), it));
      case RunBackupRequest it -> preview.addAllNotes(submit(backups.run(it)).getNotesList());
      case RestoreVolumeRequest it ->
          preview.addAllNotes(
              submit(BackupDates.byClock(clock, backups.restoreVolume(it))).getNotesList());
      case UpdateDomainRequest it -> {
        var _ = submit(ProxyControl.update(it));
      }
      case MaintenancePageRequest it -> {
        var _ = submit(ProxyControl.updateMaintenancePage(it));
      }
      case UpdateActionRequest it -> {
        var _ = submit(updateAction(kind, it));
      }
      case PromoteStackRequest it ->
          preview.addNotes(
              "Promotes %s."
                  .formatted(
                      String.join(", ", submit(UpdateControl.promote(it)).getServicesList())));
      case CancelDeployRequest it ->
          preview.addAllWarnings(
              submit(DeployCancellation.cancel(it)).getDeployment().getWarningsList());
      case RunJobRequest it ->
          preview.addNotes("Starts run %d.".formatted(submit(JobControl.run(it)).getNumber()));
      case ResolveVolumeRequest it -> volumes.resolve(it);
      case MoveVolumeRequest it -> volumes.move(it);
      case VolumeReference it -> volumes.cancelMove(it);
      case RemoveVolumeRequest it -> volumes.remove(it);
      default -> throw new IllegalStateException("no preview for " + request.getClass());
    }
  }

  /** A revision does not record a stop, so a rollback starts the services of a stopped project. */
  private void noteStartedServices() {
    List<String> started =
        staged.snapshot().services().stream()
            .filter(service -> !StoppedServices.isStopped(service.spec()) && wasStopped(service))
            .map(Service::name)
            .sorted()
            .toList();
    if (!started.isEmpty()) {
      preview.addNotes("Starts the stopped services: %s.".formatted(String.join(", ", started)));
    }
  }

  private boolean wasStopped(Service service) {
    Service old = before.services().get(service.id());
    return old != null && StoppedServices.isStopped(old.spec());
  }

  private static Decision<?> updateAction(RequestCase kind, UpdateActionRequest request) {
    if (kind == RequestCase.PROMOTE_SERVICE) {
      return UpdateControl.promote(request);
    }
    return kind == RequestCase.PAUSE_UPDATE
        ? UpdateControl.pause(request)
        : UpdateControl.resume(request);
  }

  private void drain(DrainNodeRequest request) throws RejectedException {
    Snapshot state = staged.snapshot();
    Refuse.ifPresent(DrainControl.check(state, request));
    if (!DrainRisks.areAccepted(request)) {
      Prediction outcome = WhatIf.drain(backlog.after(staged.changes()), request, clock, timedOut);
      Refuse.ifPresent(DrainRisks.refusal(state, request, outcome));
    }
    preview.addAllWarnings(submit(DrainControl.start(request)).warnings());
  }

  private <R> R submit(Decision<R> decision) throws RejectedException {
    return operations.submit(decision);
  }

  private List<ServiceOutcome> changedServices() {
    Snapshot after = staged.snapshot();
    Stream<ServiceOutcome> removed =
        before.services().stream()
            .filter(old -> !after.services().contains(old.id()))
            .map(old -> outcome(ServiceOutcome.Action.REMOVED, old).build());
    return Stream.concat(removed, after.services().stream().flatMap(this::createdOrUpdated))
        .sorted(Comparator.comparing(one -> one.getService().getSpec().getAnnotations().getName()))
        .toList();
  }

  private Stream<ServiceOutcome> createdOrUpdated(Service service) {
    Service old = before.services().get(service.id());
    if (old == null) {
      return Stream.of(outcome(ServiceOutcome.Action.CREATED, service).build());
    }
    return old.spec().equals(service.spec())
        ? Stream.empty()
        : Stream.of(
            outcome(ServiceOutcome.Action.UPDATED, service).setBefore(ToWire.service(old)).build());
  }

  private static ServiceOutcome.Builder outcome(ServiceOutcome.Action action, Service service) {
    return ServiceOutcome.newBuilder().setAction(action).setService(ToWire.service(service));
  }
}
