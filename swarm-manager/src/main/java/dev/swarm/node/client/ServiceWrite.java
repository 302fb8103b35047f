package dev.swarm.node.client;

import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.v1.KeepData;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.util.List;

/** Sends the attempts of one write of a service through the data gate, and keeps its warnings. */
final class ServiceWrite {
  private final RetryingManagerConnection connection;
  private final KeepData keepData;
  private List<String> warnings = List.of();

  ServiceWrite(RetryingManagerConnection connection) {
    this(connection, connection.keepData());
  }

  ServiceWrite(RetryingManagerConnection connection, KeepData keepData) {
    this.connection = connection;
    this.keepData = keepData;
  }

  Service create(ControlBlockingStub control, CreateServiceRequest request) {
    var response = control.createService(request.toBuilder().setKeepData(keepData).build());
    warnings = response.getWarningsList();
    return response.getService();
  }

  Service update(ControlBlockingStub control, UpdateServiceRequest.Builder request) {
    boolean consents =
        !connection.hasKeepData() && LeaveVolumes.isRequested(request.getSpec().getAnnotations());
    var response =
        control.updateService(
            request.setKeepData(consents ? KeepData.KEEP_DATA_NONE : keepData).build());
    warnings = response.getWarningsList();
    return response.getService();
  }

  /** Reports the warnings, and returns the rollout of the committed service. */
  Rollout finish(Service committed) {
    connection.warn(warnings);
    return new Rollout(connection, committed, warnings);
  }

  /** Like {@link #finish}, for a declaration. The service has no ID if a newer build retired it. */
  Rollout finishDeclaration(Service committed) {
    connection.warn(warnings);
    return new Rollout(
        connection,
        committed,
        warnings,
        committed.getId().isEmpty() ? Rollout.Kind.AWAITS_COPIES : Rollout.Kind.DECLARATION);
  }
}
