package dev.swarm.core.operation.deploy;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.auth.user.UserSpecs;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.volume.DataGate;
import dev.swarm.core.model.Service;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployResponse;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.GetDeployRequest;
import dev.swarm.v1.StackPlan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Handles the requests that start, preview and report the deploy of a stack. */
public final class DeployControl {
  /** The objects of a larger request are stored in Raft entries of their own. */
  private static final int UPLOAD_BYTES = 256 << 10;

  private DeployControl() {}

  /**
   * An accepted deploy.
   *
   * @param kept the services whose tasks the deploy does not replace
   */
  public record Started(DeployResponse response, List<Service> kept) {}

  /**
   * A dry run.
   *
   * @param changes what the deploy would write, apart from its own record
   */
  public record Preview(DryRun run, StackPlan plan, List<Change> changes) {}

  /** Runs the deploy on a private copy of the state. */
  public static Preview preview(
      Snapshot snapshot, DeployRequest request, Instant now, Permissions caller)
      throws RejectedException {
    StagedCluster trial = trial(snapshot, request.getStack(), now, caller);
    DryRun run = dryRun(trial, request, now);
    return new Preview(
        run, run.plan().toBuilder().addAllWarnings(trial.warnings()).build(), trial.changes());
  }

  private static StagedCluster trial(
      Snapshot snapshot, String stack, Instant now, Permissions caller) {
    return new StagedCluster(stack, snapshot, StoredDeploys.trial(snapshot, now), caller);
  }

  /**
   * Returns the state in which a deploy would end, without checking its effect on data. Returns
   * empty if a step is rejected, or if the request repeats a deploy that has started.
   */
  static Optional<Snapshot> outcome(
      Snapshot snapshot, DeployRequest request, Instant now, Permissions caller)
      throws RejectedException {
    StagedCluster trial = trial(snapshot, request.getStack(), now, caller);
    return !isRepeated(snapshot, request) && validate(trial, request).isValid()
        ? Optional.of(trial.snapshot())
        : Optional.empty();
  }

  private static DryRun validate(StagedCluster trial, DeployRequest request)
      throws RejectedException {
    DeployRequests.requirePlannable(request);
    DeployRequest admitted = trial.admit(request);
    trial.reserveAddresses(admitted);
    return DryRun.of(admitted, trial);
  }

  private static DryRun dryRun(StagedCluster trial, DeployRequest request, Instant now)
      throws RejectedException {
    Snapshot before = trial.snapshot();
    DryRun run = validate(trial, request);
    if (run.isValid()) {
      HostPathCheck.run(trial, request);
      Refuse.ifPresent(DataGate.refusal(request.getKeepData(), before, trial.snapshot(), now));
    }
    return run;
  }

  /** Whether a request needs {@link #uploads}. */
  public static boolean isLarge(DeployRequest request) {
    return request.getSerializedSize() > UPLOAD_BYTES;
  }

  /**
   * Returns the requests that store the objects of a large stack, to submit before {@link #start}.
   * The objects have no effect until then, and expire if the deploy does not start.
   *
   * @throws RejectedException if the deploy would be rejected
   */
  public static List<Decision<Boolean>> uploads(
      Snapshot snapshot, DeployRequest request, Instant now, Permissions caller)
      throws RejectedException {
    List<Decision<Boolean>> uploads = new ArrayList<>();
    if (!isRepeated(snapshot, request)) {
      DeployRequests.requireDeployable(request);
      DryRun run = dryRun(trial(snapshot, request.getStack(), now, caller), request, now);
      for (String key : StoredDeploys.neededKeys(run.start(now))) {
        Change put =
            StoredDeploys.putPart(
                request.getStack(), request.getId(), key, run.part(key).orElseThrow());
        uploads.add((_, context) -> Verdict.accept(List.of(put), _ -> true));
      }
    }
    return uploads;
  }

  /** Validates a deploy, supersedes the stack's running deploy, and takes the first steps. */
  public static Decision<Started> start(DeployRequest request, Permissions caller) {
    return (draft, context) -> {
      if (isRepeated(draft, request)) {
        return Verdict.accept(List.of(), after -> started(after, request, List.of(), List.of()));
      }
      try {
        return start(request, draft, context, caller);
      } catch (RejectedException e) {
        return Verdict.reject(e.rejection());
      }
    };
  }

  private static boolean isRepeated(Snapshot snapshot, DeployRequest request) {
    return !request.getId().isEmpty()
        && DeployHistory.find(snapshot, request.getStack(), request.getId()).isPresent();
  }

  private static Verdict<Started> start(
      DeployRequest request, Snapshot draft, Decision.Context context, Permissions caller)
      throws RejectedException {
    DeployRequests.requireDeployable(request);
    String stack = request.getStack();
    StagedCluster trial = trial(draft, stack, context.now(), caller);
    DryRun run = dryRun(trial, request, context.now());
    Deployment.Builder first =
        run.start(context.now()).toBuilder()
            .setStartVersion(context.index())
            .addAllEarlier(DeployHistory.inherited(draft, stack));
    caller.user().map(UserSpecs::of).ifPresent(first::setUser);
    Deployment deploy = first.build();
    StagedCluster cluster = new StagedCluster(stack, draft, context, caller);
    cluster.reserveAddresses(request);
    for (Change detach : ExternalData.detach(request, draft, caller)) {
      // Each change contains the whole secret or config, so they may not all fit in this Raft
      // entry. The next deploy detaches the rest.
      if (!cluster.isFull()) {
        var _ = cluster.submit((snapshot, _) -> Verdict.accept(List.of(detach), next -> true));
      }
    }
    // If the request is small and all its changes fit in this Raft entry, the first steps run now.
    // Otherwise DeployController runs them, over several entries.
    if (!isLarge(request) && !trial.isFull()) {
      deploy =
          DeployRun.advance(deploy, cluster, run::part, context.now()).status().getDeployment();
    }
    List<Change> changes = new ArrayList<>(cluster.changes());
    for (String key : StoredDeploys.neededKeys(deploy)) {
      if (!StoredDeploys.part(draft, deploy, key).equals(run.part(key))) {
        changes.add(StoredDeploys.putPart(stack, deploy.getId(), key, run.part(key).orElseThrow()));
      }
    }
    changes.addAll(StoredDeploys.replace(draft, stack, Optional.of(deploy)));
    List<Service> kept = run.keptServices();
    return Verdict.accept(changes, after -> started(after, request, trial.warnings(), kept));
  }

  private static Started started(
      Snapshot after, DeployRequest request, List<String> warnings, List<Service> kept) {
    // A later request in the same Raft entry may have removed the stack.
    Deployment deploy =
        DeployHistory.find(after, request.getStack(), request.getId())
            .orElseGet(() ->
                Deployment.newBuilder()
                    .setStack(request.getStack())
                    .setId(request.getId())
                    .setState(Deployment.State.SUPERSEDED)
                    .build());
    DeployStatus status = DeployReport.of(deploy, List.of());
    return new Started(
        DeployResponse.newBuilder().setStatus(status).addAllWarnings(warnings).build(), kept);
  }

  public static DeployStatus status(Snapshot snapshot, GetDeployRequest request, Instant now)
      throws RejectedException {
    String stack = request.getStack();
    return DeployReport.of(
        find(snapshot, stack, request.getId()), trial(snapshot, stack, now, Permissions.ALL));
  }

  static Deployment find(Snapshot snapshot, String stack, String id) throws RejectedException {
    Optional<Deployment> deploy = DeployHistory.find(snapshot, stack, id);
    if (deploy.isEmpty()) {
      throw new RejectedException(
          Refuse.missing(
              StoredDeploys.find(snapshot, stack).isEmpty()
                  ? "stack %s has no deploy: the stack was removed, or was not deployed with 'swarm stack deploy'"
                      .formatted(stack)
                  : "the outcome of this deploy is no longer stored: run 'swarm stack status %s' for the newest deploy"
                      .formatted(stack)));
    }
    return deploy.get();
  }
}
