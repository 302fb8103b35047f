package dev.swarm.manager.operation.exec;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.model.NodeId;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.audit.AuditLog;
import dev.swarm.manager.rpc.stream.DuplexCalls;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.manager.rpc.tls.CallerAddress;
import dev.swarm.v1.ExecGrpc;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.ExecOutput;
import dev.swarm.v1.StopTimeout;
import dev.swarm.v1.StopTimeoutResponse;
import io.grpc.stub.StreamObserver;

/** Implements the Exec gRPC service. */
public final class ExecService extends ExecGrpc.ExecImplBase {
  private final ExecBroker broker;
  private final StopTimeouts timeouts;

  public ExecService(ExecBroker broker, StopTimeouts timeouts) {
    this.broker = broker;
    this.timeouts = timeouts;
  }

  @Override
  public void setStopTimeout(StopTimeout request, StreamObserver<StopTimeoutResponse> out) {
    Replies.answer(timeouts.set(request), out);
  }

  @Override
  public StreamObserver<ExecInput> run(StreamObserver<ExecOutput> out) {
    NodeId manager = Caller.currentManager();
    Permissions caller = Replies.caller();
    AuditLog audit = AuditLog.SHARED.from(CallerAddress.current());
    return DuplexCalls.accept(
        broker.events(), out, peer -> broker.client(manager, caller, audit, peer));
  }

  @Override
  public StreamObserver<ExecOutput> attach(StreamObserver<ExecInput> out) {
    NodeId node = Caller.currentNode();
    return DuplexCalls.accept(broker.events(), out, peer -> broker.agent(node, peer));
  }
}
