package dev.swarm.manager.rpc.api;

import dev.swarm.core.api.Clock;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.report.preview.RequestPreview;
import dev.swarm.v1.Preview;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewsGrpc;
import io.grpc.stub.StreamObserver;

/** Implements the Previews gRPC service. Previews share the queue of the what-if simulations. */
public final class PreviewsService extends PreviewsGrpc.PreviewsImplBase {
  private final WhatIfService whatIf;
  private final Voters voters;
  private final Clock clock;

  public PreviewsService(WhatIfService whatIf, Voters voters, Clock clock) {
    this.whatIf = whatIf;
    this.voters = voters;
    this.clock = clock;
  }

  @Override
  public void getPreview(PreviewRequest request, StreamObserver<Preview> observer) {
    Permissions caller = Replies.caller();
    Replies.answer(
        whatIf.simulate((backlog, timedOut) ->
            new RequestPreview(backlog.snapshot(), caller, voters, clock.now(), timedOut)
                .of(request)),
        observer);
  }
}
