package dev.swarm.core.report.preview;

import com.google.protobuf.Message;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.UnchangedWrites;
import dev.swarm.core.control.revision.StagedChanges;
import dev.swarm.core.operation.proxy.ProxyServiceGuard;
import dev.swarm.core.orchestration.rebalance.ServiceRestarter;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.RestartServiceRequest;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.util.List;

/**
 * Admits and stages a caller's operations. A preview and the {@link StackChange} that confirms it
 * both use this class, so that they treat an operation alike.
 */
record StagedOperations(StagedChanges staged, Permissions caller) {
  private static final int OPERATIONS_MAX = 1_000;

  /** Rejects too many operations; {@code what} names their number in the error. */
  static void requireCount(int count, String what) throws RejectedException {
    Refuse.ifPresent(Checks.range(count, 0, OPERATIONS_MAX, what));
  }

  /**
   * Checks an operation of a known kind, and returns the request to run for it. A deployer is
   * denied the requests that only administrators may send.
   */
  Message admit(PreviewedOperation operation) throws RejectedException {
    Message request = (Message) operation.getAllFields().values().iterator().next();
    return caller.admit(Role.DEPLOYER, request, staged.snapshot());
  }

  /** Returns the update's warnings. */
  List<String> update(UpdateServiceRequest request) throws RejectedException {
    var decision = UnchangedWrites.skip(caller.guard(ProxyServiceGuard.update(request)));
    return staged.submit(decision).getWarningsList();
  }

  MovePlan restart(RestartServiceRequest request) throws RejectedException {
    return submit(ServiceRestarter.restart(request));
  }

  <R> R submit(Decision<R> decision) throws RejectedException {
    return staged.submit(caller.guard(decision));
  }
}
