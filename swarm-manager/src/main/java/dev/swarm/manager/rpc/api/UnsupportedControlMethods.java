package dev.swarm.manager.rpc.api;

import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateExtensionRequest;
import docker.swarmkit.v1.CreateExtensionResponse;
import docker.swarmkit.v1.CreateResourceRequest;
import docker.swarmkit.v1.CreateResourceResponse;
import docker.swarmkit.v1.GetExtensionRequest;
import docker.swarmkit.v1.GetExtensionResponse;
import docker.swarmkit.v1.GetResourceRequest;
import docker.swarmkit.v1.GetResourceResponse;
import docker.swarmkit.v1.ListResourcesRequest;
import docker.swarmkit.v1.ListResourcesResponse;
import docker.swarmkit.v1.RemoveExtensionRequest;
import docker.swarmkit.v1.RemoveExtensionResponse;
import docker.swarmkit.v1.RemoveResourceRequest;
import docker.swarmkit.v1.RemoveResourceResponse;
import docker.swarmkit.v1.UpdateResourceRequest;
import docker.swarmkit.v1.UpdateResourceResponse;
import io.grpc.stub.StreamObserver;

/**
 * Rejects the Control methods for unsupported features (extensions and resources) with
 * UNIMPLEMENTED.
 */
abstract sealed class UnsupportedControlMethods extends ControlGrpc.ControlImplBase
    permits ControlService {
  private static final String EXTENSIONS = "extensions";
  private static final String RESOURCES = "resources";

  @Override
  public void getExtension(
      GetExtensionRequest request, StreamObserver<GetExtensionResponse> observer) {
    Replies.unimplemented(EXTENSIONS, observer);
  }

  @Override
  public void createExtension(
      CreateExtensionRequest request, StreamObserver<CreateExtensionResponse> observer) {
    Replies.unimplemented(EXTENSIONS, observer);
  }

  @Override
  public void removeExtension(
      RemoveExtensionRequest request, StreamObserver<RemoveExtensionResponse> observer) {
    Replies.unimplemented(EXTENSIONS, observer);
  }

  @Override
  public void getResource(
      GetResourceRequest request, StreamObserver<GetResourceResponse> observer) {
    Replies.unimplemented(RESOURCES, observer);
  }

  @Override
  public void createResource(
      CreateResourceRequest request, StreamObserver<CreateResourceResponse> observer) {
    Replies.unimplemented(RESOURCES, observer);
  }

  @Override
  public void removeResource(
      RemoveResourceRequest request, StreamObserver<RemoveResourceResponse> observer) {
    Replies.unimplemented(RESOURCES, observer);
  }

  @Override
  public void updateResource(
      UpdateResourceRequest request, StreamObserver<UpdateResourceResponse> observer) {
    Replies.unimplemented(RESOURCES, observer);
  }

  @Override
  public void listResources(
      ListResourcesRequest request, StreamObserver<ListResourcesResponse> observer) {
    Replies.unimplemented(RESOURCES, observer);
  }
}
