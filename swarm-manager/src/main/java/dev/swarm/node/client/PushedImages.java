package dev.swarm.node.client;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.compose.build.ProjectPlatforms;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.api.PushProgress;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.host.SystemClock;
import dev.swarm.host.image.ImagePush;
import dev.swarm.host.image.ImageSource;
import dev.swarm.manager.operation.image.LayerUpload;
import dev.swarm.v1.BeginPushRequest;
import dev.swarm.v1.BeginPushResponse;
import dev.swarm.v1.FinishPushRequest;
import dev.swarm.v1.FinishPushResponse;
import dev.swarm.v1.ListPushedImagesRequest;
import dev.swarm.v1.PushedImageInfo;
import dev.swarm.v1.PushedImagesGrpc;
import dev.swarm.v1.RemovePushedImageRequest;
import dev.swarm.v1.WriteLayerRequest;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.ListNodesRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends images to the managers, which serve them to the nodes in place of a registry.
 *
 * {@snippet :
 * PushedImageInfo image = swarm.images().pushed().inStack("shop").push("web:1.2");
 * System.out.println(image.getReference()); // for a service's spec
 * }
 */
@PublicApi
public final class PushedImages {
  private final RetryingManagerConnection connection;
  private final String stack;

  /** An empty {@code stack} selects the images that all services may use. */
  PushedImages(RetryingManagerConnection connection, String stack) {
    this.connection = connection;
    this.stack = stack;
  }

  /** Returns the operations on the images that only this stack's services may use. */
  public PushedImages inStack(String name) {
    Arguments.notNull("name", name);
    return new PushedImages(connection, StackNamespace.named(name).name());
  }

  /** Pushes an image of the local engine, which the program {@code docker} exports. */
  public PushedImageInfo push(String name) {
    Arguments.notNull("name", name);
    return push(name, ImageSource.docker(name));
  }

  /** Pushes an image under {@code name}, without progress reports. */
  public PushedImageInfo push(String name, ImageSource source) {
    return push(name, source, progress -> {});
  }

  /**
   * Sends the layers that the swarm lacks, and returns when a majority of the managers has the
   * image on disk. The client's timeout applies to each part of the upload.
   *
   * @param progress called on the caller's thread
   * @throws UncheckedIOException if the source cannot be read
   */
  public PushedImageInfo push(String name, ImageSource source, Consumer<PushProgress> progress) {
    Arguments.notNull("name", name);
    Arguments.notNull("source", source);
    Arguments.notNull("progress", progress);
    try {
      return new ImagePush(
              new Calls(), text -> new ObjectMapper().readValue(text, Map.class), progress)
          .run(
              stack, name, ProjectPlatforms.ofMost(nodes()).map(source::preferring).orElse(source));
    } catch (IOException e) {
      throw new UncheckedIOException(Reason.of(e), e);
    }
  }

  private List<dev.swarm.core.model.Node> nodes() {
    return connection
        .callService(
            ControlGrpc::newBlockingStub,
            stub -> stub.listNodes(ListNodesRequest.getDefaultInstance()))
        .getNodesList()
        .stream()
        .map(node -> FromWire.node(node, Instant.EPOCH))
        .toList();
  }

  /** Returns all versions of the stack's images, or of all images if no stack is selected. */
  public List<PushedImageInfo> list() {
    return call(stub ->
            stub.listPushedImages(ListPushedImagesRequest.newBuilder().setStack(stack).build()))
        .getImagesList();
  }

  /**
   * Removes and returns the versions of an image that no service, rollback or task needs.
   *
   * @param name with a digest, selects only that version
   * @throws dev.swarm.worker.api.InvalidRequestException if all versions are needed
   */
  public List<PushedImageInfo> remove(String name) {
    Arguments.notNull("name", name);
    return call(stub ->
            stub.removePushedImage(
                RemovePushedImageRequest.newBuilder().setStack(stack).setName(name).build()))
        .getImagesList();
  }

  private <R> R call(Function<PushedImagesGrpc.PushedImagesBlockingStub, R> request) {
    return connection.callService(PushedImagesGrpc::newBlockingStub, request);
  }

  private final class Calls implements ImagePush.Connection {
    @Override
    public BeginPushResponse begin(BeginPushRequest request) {
      return call(stub -> stub.beginPush(request));
    }

    @Override
    public void upload(WriteLayerRequest layer, InputStream content, boolean gzipped)
        throws IOException {
      new LayerUpload(
              chunk -> call(stub -> stub.writeLayer(chunk)), this::isPushLost, new SystemClock())
          .send(layer, content);
    }

    @Override
    public FinishPushResponse finish(FinishPushRequest request) {
      return call(stub -> stub.finishPush(request));
    }

    @Override
    public boolean isPushLost(Exception failure) {
      return failure instanceof NotFoundException;
    }
  }
}
