package dev.swarm.manager.dispatcher;

import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.v1.AgentAnswer;
import dev.swarm.v1.AgentAnswerResponse;
import dev.swarm.v1.AgentRequestsGrpc;
import io.grpc.stub.StreamObserver;

/** Implements the gRPC service through which agents answer the leader's requests. */
public final class AgentRequestsService extends AgentRequestsGrpc.AgentRequestsImplBase {
  private final AgentRequests requests;

  public AgentRequestsService(AgentRequests requests) {
    this.requests = requests;
  }

  @Override
  public void answer(AgentAnswer answer, StreamObserver<AgentAnswerResponse> out) {
    Replies.answer(requests.answer(Caller.currentNode(), answer), out);
  }
}
