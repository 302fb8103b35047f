package dev.swarm.node.client;

import dev.swarm.v1.ApplicationsGrpc;
import dev.swarm.v1.DeclareServiceRequest;
import dev.swarm.v1.DeclareServiceResponse;
import dev.swarm.v1.VersionDeclaration;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;

/** Sends the declarations that the leader stores for each version of an application. */
final class ServiceDeclarer {
  private final RetryingManagerConnection connection;

  ServiceDeclarer(RetryingManagerConnection connection) {
    this.connection = connection;
  }

  Rollout declare(String name, VersionDeclaration.Builder declaration) {
    declaration.setVersion(connection.applicationVersion()).setKeepData(connection.keepData());
    return send(
        DeclareServiceRequest.newBuilder().setName(name).setDeclaration(declaration).build());
  }

  /** Sends the changed fields of a service that belongs to no version. */
  Rollout ensureChanges(ServiceSpec spec) {
    String name = spec.getAnnotations().getName();
    var request = DeclareServiceRequest.newBuilder().setName(name).setStandalone(true);
    request
        .getDeclarationBuilder()
        .setSpec(spec)
        .setChangedFieldsOnly(true)
        .setKeepData(connection.keepData());
    return send(request.build());
  }

  private Rollout send(DeclareServiceRequest request) {
    DeclareServiceResponse response =
        connection.callService(
            ApplicationsGrpc::newBlockingStub, stub -> stub.declareService(request));
    connection.warn(response.getWarningsList());
    return new Rollout(
        connection,
        response.hasService() ? response.getService() : absent(request.getDeclaration().getSpec()),
        response.getWarningsList(),
        response.getDeferred() ? Rollout.Kind.AWAITS_COPIES : Rollout.Kind.DECLARATION);
  }

  private static Service absent(ServiceSpec declared) {
    return Service.newBuilder().setSpec(declared).build();
  }
}
