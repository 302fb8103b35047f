package dev.swarm.node.client;

import dev.swarm.core.model.FeatureLevel;
import dev.swarm.v1.ApplicationsGrpc;
import dev.swarm.v1.DeclareServiceRequest;
import dev.swarm.v1.DeclareServiceResponse;
import dev.swarm.v1.VersionDeclaration;
import docker.swarmkit.v1.Service;
import java.util.Optional;

/** Sends the declarations that the leader stores for each version of an application. */
final class ServiceDeclarer {
  private final RetryingManagerConnection connection;

  ServiceDeclarer(RetryingManagerConnection connection) {
    this.connection = connection;
  }

  Rollout declare(String name, VersionDeclaration.Builder declaration) {
    declaration.setVersion(connection.applicationVersion()).setKeepData(connection.keepData());
    var request =
        DeclareServiceRequest.newBuilder().setName(name).setDeclaration(declaration).build();
    Optional<ApplicationCopy> copy = connection.copy();
    if (copy.isEmpty()) {
      connection.requireFeatureLevel(FeatureLevel.PROJECT_STATE, "store a service's declaration");
      return send(connection, request);
    }
    if (connection.featureLevel() >= FeatureLevel.PROJECT_STATE) {
      copy.get().cancel(name);
      return send(connection, request);
    }
    copy.get().sendLater(request);
    var response =
        DeclareServiceResponse.newBuilder()
            .setDeferred(true)
            .addWarnings(
                "this declaration of service %s takes effect at feature level %d, once all managers are upgraded"
                    .formatted(name, FeatureLevel.PROJECT_STATE));
    new Services(connection).find(name).ifPresent(response::setService);
    return rollout(connection, request, response.build());
  }

  static Rollout send(RetryingManagerConnection connection, DeclareServiceRequest request) {
    return rollout(
        connection,
        request,
        connection.callService(
            ApplicationsGrpc::newBlockingStub, stub -> stub.declareService(request)));
  }

  private static Rollout rollout(
      RetryingManagerConnection connection,
      DeclareServiceRequest request,
      DeclareServiceResponse response) {
    connection.warn(response.getWarningsList());
    Service service =
        response.hasService()
            ? response.getService()
            : Service.newBuilder().setSpec(request.getDeclaration().getSpec()).build();
    return new Rollout(connection, service, response.getWarningsList(), response.getDeferred());
  }
}
