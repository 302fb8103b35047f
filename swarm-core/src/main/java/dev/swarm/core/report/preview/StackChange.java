package dev.swarm.core.report.preview;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.revision.StagedChanges;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.ChangeStackRequest;
import dev.swarm.v1.ChangeStackResponse;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.RestartServiceRequest;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.util.List;

/** Applies the previewed operations of a stack's stop, start or restart in one Raft entry. */
public record StackChange(ChangeStackRequest request, Permissions caller)
    implements Decision<ChangeStackResponse> {
  @Override
  public Verdict<ChangeStackResponse> decide(Snapshot draft, Context context) {
    StagedChanges staged = new StagedChanges(draft, context);
    ChangeStackResponse.Builder response = ChangeStackResponse.newBuilder();
    try {
      StagedOperations.requireCount(request.getOperationsCount(), "the number of operations");
      for (PreviewedOperation operation : request.getOperationsList()) {
        response.addAllWarnings(apply(operation, staged));
      }
    } catch (RejectedException e) {
      return Verdict.reject(e.rejection());
    }
    return Verdict.accept(staged.changes(), _ -> response.build());
  }

  /** Returns the operation's warnings. */
  private List<String> apply(PreviewedOperation operation, StagedChanges staged)
      throws RejectedException {
    StagedOperations operations = new StagedOperations(staged, caller);
    if (operation.hasUpdateService()) {
      var update = (UpdateServiceRequest) operations.admit(operation);
      requireInStack(update.getServiceId(), staged.snapshot());
      return operations.update(update);
    }
    if (operation.hasRestartService()) {
      var restart = (RestartServiceRequest) operations.admit(operation);
      requireInStack(restart.getServiceId(), staged.snapshot());
      var _ = operations.restart(restart);
      return List.of();
    }
    throw new RejectedException(
        Refuse.invalid("the change of a stack can only update and restart services"));
  }

  private void requireInStack(String id, Snapshot state) throws RejectedException {
    var service = state.services().get(new ServiceId(id));
    String stack = request.getStack();
    if (service == null
        || !stack.equals(service.spec().getAnnotations().getLabelsMap().get(StackLabel.KEY))) {
      throw new RejectedException(
          Refuse.missing("stack %s has no service %s".formatted(stack, id)));
    }
  }
}
