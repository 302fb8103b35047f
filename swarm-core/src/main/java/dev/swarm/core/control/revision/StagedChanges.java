package dev.swarm.core.control.revision;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.control.service.SpecChange.Origin;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.ServiceOutcome;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Collects the changes of a request that has several steps. Each step sees the earlier steps'
 * changes, and the request commits all of them or none.
 */
public final class StagedChanges {
  private final Decision.Context context;
  private final List<Change> changes = new ArrayList<>();
  private Snapshot snapshot;

  public StagedChanges(Snapshot draft, Decision.Context context) {
    this.snapshot = draft;
    this.context = context;
  }

  public Snapshot snapshot() {
    return snapshot;
  }

  public Instant now() {
    return context.now();
  }

  public void add(Change change) {
    snapshot = snapshot.apply(context.index(), context.now(), List.of(change)).snapshot();
    changes.add(change);
  }

  /** Adds the changes of another request, or returns its rejection. */
  Optional<Rejection> run(Decision<?> decision) {
    try {
      var _ = submit(decision);
      return Checks.OK;
    } catch (Rejection.RejectedException e) {
      return Optional.of(e.rejection());
    }
  }

  /** Adds the changes of another request, and returns its reply. */
  public <R> R submit(Decision<R> decision) throws Rejection.RejectedException {
    return switch (decision.decide(snapshot, context)) {
      case Verdict.Rejected<R> rejected ->
          throw new Rejection.RejectedException(rejected.rejection());
      case Verdict.Accepted<R> accepted -> {
        accepted.changes().forEach(this::add);
        yield accepted.reply().apply(snapshot);
      }
    };
  }

  /** Updates a service, or returns the rejection. */
  Optional<Rejection> update(
      UpdateServiceRequest.Builder request, Origin origin, Consumer<String> warnings) {
    try {
      submit(ServiceControl.update(request.build(), origin)).getWarningsList().forEach(warnings);
      return Checks.OK;
    } catch (Rejection.RejectedException e) {
      return Optional.of(e.rejection());
    }
  }

  static UpdateServiceRequest.Builder request(Service service, ServiceSpec spec) {
    return UpdateServiceRequest.newBuilder()
        .setServiceId(service.id().value())
        .setServiceVersion(Version.newBuilder().setIndex(service.meta().version()))
        .setSpec(spec);
  }

  /** Describes the result of {@link #update}, which always reruns a job without a schedule. */
  ServiceOutcome outcomeOfUpdate(Service before) {
    Service after = snapshot.services().getOrDefault(before.id(), before);
    boolean same = after.spec().equals(before.spec()) && !Schedule.runsOnChange(after.spec());
    return ServiceOutcome.newBuilder()
        .setAction(same ? ServiceOutcome.Action.UNCHANGED : ServiceOutcome.Action.UPDATED)
        .setService(ToWire.service(after))
        .setBefore(ToWire.service(before))
        .build();
  }

  public List<Change> changes() {
    return changes;
  }

  <R> Verdict<R> accept(R reply) {
    return Verdict.accept(changes, snapshot -> reply);
  }
}
