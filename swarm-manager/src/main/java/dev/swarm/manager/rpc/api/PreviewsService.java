package dev.swarm.manager.rpc.api;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.auth.permission.ResponseFilter;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.loop.Backlog;
import dev.swarm.core.report.preview.Confirmation;
import dev.swarm.core.report.preview.RequestPreview;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.Preview;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewsGrpc;
import io.grpc.stub.StreamObserver;
import java.util.function.BooleanSupplier;

/** Implements the Previews gRPC service. Previews share the queue of the what-if simulations. */
public final class PreviewsService extends PreviewsGrpc.PreviewsImplBase {
  private final WhatIfService whatIf;
  private final Voters voters;
  private final Clock clock;
  private final IdSource ids;

  public PreviewsService(WhatIfService whatIf, Voters voters, Clock clock, IdSource ids) {
    this.whatIf = whatIf;
    this.voters = voters;
    this.clock = clock;
    this.ids = ids;
  }

  @Override
  public void getPreview(PreviewRequest request, StreamObserver<Preview> observer) {
    Permissions caller = Replies.caller();
    Replies.answer(
        whatIf.simulate(
            (backlog, timedOut) -> withConfirmation(preview(request, caller, backlog, timedOut))),
        observer);
  }

  /**
   * Returns only what the caller may see, because a confirmation and its refusal derive from it.
   */
  Preview preview(
      PreviewRequest request, Permissions caller, Backlog backlog, BooleanSupplier timedOut)
      throws RejectedException {
    var managers = whatIf.voters(backlog.snapshot());
    Preview whole =
        new RequestPreview(backlog, caller, voters, managers, clock.now(), timedOut).of(request);
    if (!caller.isRestricted()) {
      return whole;
    }
    ResponseFilter filter = new ResponseFilter(caller.user().orElseThrow(), backlog.snapshot());
    return (Preview) filter.apply(Role.DEPLOYER, whole);
  }

  private Preview withConfirmation(Preview preview) {
    Confirmation confirmation = Confirmation.of(ids.next(), preview);
    return preview.toBuilder().setConfirmation(confirmation.text()).build();
  }
}
