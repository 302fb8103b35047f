package dev.swarm.node.client;

import com.google.protobuf.ByteString;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.RevisionsGrpc;
import dev.swarm.v1.RevisionsGrpc.RevisionsBlockingStub;
import dev.swarm.v1.RotateDataRequest;
import dev.swarm.v1.RotateDataResponse;
import dev.swarm.v1.ServiceOutcome;
import java.util.List;
import java.util.function.Function;

/** Sends requests to the Revisions gRPC service, with the connection's retries and deadlines. */
record RevisionCalls(RetryingManagerConnection connection) {
  <R> R call(Function<RevisionsBlockingStub, R> request) {
    return connection.callService(RevisionsGrpc::newBlockingStub, request);
  }

  ApplyDataResponse apply(ApplyDataRequest.Builder request) {
    request.setApplicationVersion(connection.applicationVersion());
    return call(stub -> stub.applyData(request.build()));
  }

  Rotation rotate(DataKind kind, String name, byte[] data, boolean rerunJobs) {
    var request =
        RotateDataRequest.newBuilder()
            .setKind(kind)
            .setName(name)
            .setData(ByteString.copyFrom(data))
            .setRerunJobs(rerunJobs)
            .build();
    RotateDataResponse response = call(stub -> stub.rotateData(request));
    return new Rotation(
        response.getId(),
        response.getVersion(),
        rollouts(response.getServicesList()),
        response.getWarningsList());
  }

  List<Rollout> rollouts(List<ServiceOutcome> outcomes) {
    return outcomes.stream()
        .filter(outcome -> outcome.getAction() != ServiceOutcome.Action.REMOVED)
        .map(outcome -> new Rollout(connection, outcome.getService()))
        .toList();
  }
}
