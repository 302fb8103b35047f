package dev.swarm.node.client;

import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.core.operation.deploy.StackParts;
import dev.swarm.v1.CancelDeployRequest;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployResponse;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.DeploysGrpc;
import dev.swarm.v1.GetDeployRequest;
import dev.swarm.v1.KeepData;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.StackPlan;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** Sends requests to the Deploys gRPC service, with the connection's retries and deadlines. */
record DeployCalls(RetryingManagerConnection connection) {
  /** A larger request is sent as one message for each object. */
  private static final int PART_BYTES = 512 << 10;

  DeployResponse deploy(DeployRequest request) {
    return keepingData(request, guarded -> stream(DeploysGrpc.getDeployMethod(), guarded));
  }

  private <R> R keepingData(DeployRequest request, Function<DeployRequest, R> send) {
    Function<KeepData, R> stricter =
        keep ->
            send.apply(
                request.toBuilder()
                    .setKeepDataValue(Math.max(request.getKeepDataValue(), keep.getNumber()))
                    .build());
    return request.getLeaveVolumes() || request.getKeepData() != KeepData.KEEP_DATA_NONE
        ? stricter.apply(connection.keepData())
        : connection.keepingMounts(stricter);
  }

  /** Rejects a loss of data before any of the project's images and files are sent. */
  void requireKeepsData(ProjectDeploy project) {
    // A plan warns of every loss.
    if (connection.keepData() != KeepData.KEEP_DATA_NONE || project.plan().getWarningsCount() > 0) {
      var _ = keepingData(project.request().toBuilder().clearInspect().build(), this::plan);
    }
  }

  StackPlan plan(DeployRequest request) {
    return stream(DeploysGrpc.getPlanDeployMethod(), request);
  }

  DeployStatus status(String stack, String id) {
    GetDeployRequest request = GetDeployRequest.newBuilder().setStack(stack).setId(id).build();
    return connection.callService(DeploysGrpc::newBlockingStub, stub -> stub.getDeploy(request));
  }

  DeployStatus cancel(Deployment deploy, boolean rollback) {
    var request =
        CancelDeployRequest.newBuilder()
            .setStack(deploy.getStack())
            .setId(deploy.getId())
            .setRollback(rollback)
            .build();
    return connection.callService(DeploysGrpc::newBlockingStub, stub -> stub.cancelDeploy(request));
  }

  ServiceProgress progress(ServiceProgressRequest request) {
    return connection.callService(
        DeploysGrpc::newBlockingStub, stub -> stub.getServiceProgress(request));
  }

  private <R> R stream(MethodDescriptor<DeployRequest, R> method, DeployRequest request) {
    request.getSpec().getVolumesList().forEach(new ClusterVolumes(connection)::requireDiskNames);
    List<DeployRequest> parts = split(request);
    RetryingManagerConnection upload = connection.forUpload(request.getSerializedSize());
    return upload.callService(
        DeploysGrpc::newBlockingV2Stub,
        stub -> {
          BlockingClientCall<DeployRequest, R> call =
              ClientCalls.blockingClientStreamingCall(
                  stub.getChannel(), method, stub.getCallOptions());
          try {
            for (DeployRequest part : parts) {
              var _ = call.write(part); // if the call has ended, the read reports why
            }
            call.halfClose();
            R response = call.read();
            var _ = call.hasNext(); // receives the call's status
            return Objects.requireNonNull(response);
          } catch (StatusException e) {
            throw e.getStatus().asRuntimeException();
          } catch (InterruptedException e) {
            call.cancel("interrupted", e);
            throw RetryingManagerConnection.interrupted(e);
          }
        });
  }

  private static List<DeployRequest> split(DeployRequest request) {
    if (request.getSerializedSize() <= PART_BYTES) {
      return List.of(request);
    }
    List<DeployRequest> parts = new ArrayList<>(List.of(request.toBuilder().clearSpec().build()));
    StackParts.of(request.getSpec())
        .values()
        .forEach(object -> parts.add(DeployRequest.newBuilder().setSpec(object).build()));
    return parts;
  }
}
