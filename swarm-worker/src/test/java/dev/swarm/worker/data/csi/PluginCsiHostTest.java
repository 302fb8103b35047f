package dev.swarm.worker.data.csi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.csi.Capabilities;
import dev.swarm.csi.ControllerGrpc;
import dev.swarm.csi.ControllerPublishVolumeRequest;
import dev.swarm.csi.ControllerPublishVolumeResponse;
import dev.swarm.csi.ControllerUnpublishVolumeRequest;
import dev.swarm.csi.CreateVolumeRequest;
import dev.swarm.csi.CreateVolumeResponse;
import dev.swarm.csi.DeleteVolumeRequest;
import dev.swarm.csi.Empty;
import dev.swarm.csi.NodeGetInfoResponse;
import dev.swarm.csi.NodeGrpc;
import dev.swarm.csi.NodePathRequest;
import dev.swarm.csi.NodePublishVolumeRequest;
import dev.swarm.csi.NodeStageVolumeRequest;
import dev.swarm.host.ManagedPlugin;
import dev.swarm.v1.DriverCall;
import dev.swarm.v1.DriverResult;
import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.VolumeAssignment;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls a plugin over its socket. The plugin answers, but mounts nothing. */
class PluginCsiHostTest {
  private static final VolumeAssignment VOLUME =
      VolumeAssignment.newBuilder()
          .setId("v1")
          .setVolumeId("disk-1")
          .setDriver(Driver.newBuilder().setName("disks"))
          .build();

  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private volatile boolean enabled = true;
  private volatile Status staging = Status.OK;
  private volatile Status attaching = Status.OK;
  private Path published;
  private Server server;
  private PluginCsiHost host;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    Path socket = directory.resolve("p.sock");
    published = Files.createDirectory(directory.resolve("published"));
    server =
        NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
            .channelType(NioServerDomainSocketChannel.class)
            .bossEventLoopGroup(loops)
            .workerEventLoopGroup(loops)
            .addService(new NodeService())
            .addService(new ControllerService())
            .build()
            .start();
    var mount = new ManagedPlugin.PropagatedMount(Path.of("/data"), published);
    List<String> types = List.of(ManagedPlugin.CSI_NODE, ManagedPlugin.CSI_CONTROLLER);
    host =
        new PluginCsiHost(() ->
            List.of(new ManagedPlugin("disks:latest", enabled, types, socket, Optional.of(mount))));
  }

  @AfterEach
  void stop() {
    host.close();
    server.shutdownNow();
    var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  @Test
  void enabledPluginIsDescribedOnce() {
    assertEquals("i-1", await(host.describe()).getFirst().getNodeId());
    assertTrue(await(host.describe()).getFirst().getController());
    assertEquals(List.of("info"), calls);
    enabled = false;
    assertEquals(List.of(), await(host.describe()));
  }

  @Test
  void releaseUndoesTheMountInReverseOrder() {
    String directory = await(host.reserve(VOLUME, true));
    await(host.mount(VOLUME, true, Map.of()));
    assertFalse(await(host.isMounted(directory)), "the driver's success is not a mount");

    assertEquals(DriverResult.getDefaultInstance(), call(DriverCall.Kind.RELEASE, ""));
    assertEquals(
        List.of(
            "stage /data/v1/staging",
            "publish /data/v1/ro true",
            "unpublish /data/v1/ro",
            "unstage /data/v1/staging"),
        calls);
    assertFalse(Files.exists(published.resolve("v1")));
  }

  @Test
  void releaseUnpublishesAgainIfOnlyTheStagingDirectoryIsLeft() throws IOException {
    Files.createDirectories(published.resolve("v1/staging"));
    assertEquals(DriverResult.getDefaultInstance(), call(DriverCall.Kind.RELEASE, ""));
    assertEquals(
        List.of("unpublish /data/v1/rw", "unpublish /data/v1/ro", "unstage /data/v1/staging"),
        calls);
  }

  @Test
  void releaseNeedsThePluginOnlyIfTheVolumeWasHere() {
    enabled = false;
    assertEquals("", call(DriverCall.Kind.RELEASE, "").getError());
    enabled = true;
    await(host.mount(VOLUME, false, Map.of()));
    enabled = false;
    assertEquals("plugin \"disks\" is disabled", call(DriverCall.Kind.RELEASE, "").getError());
  }

  @Test
  void detachWithoutANodeNeverReachesTheDriver() {
    assertEquals(DriverResult.Failure.REFUSED, call(DriverCall.Kind.DETACH, "").getFailure());
    assertEquals(DriverResult.Failure.NO_FAILURE, call(DriverCall.Kind.DETACH, "i-2").getFailure());
    assertEquals(List.of("detach i-2"), calls);
  }

  @Test
  void creationNamesTheDiskAndTakesAnInternalErrorAsARefusal() throws InterruptedException {
    DriverCall.Builder create = DriverCall.newBuilder().setKind(DriverCall.Kind.CREATE);
    create.getSpecBuilder().setDriver(VOLUME.getDriver()).setDiskName("data-1");
    assertEquals(DriverResult.Failure.REFUSED, await(host.call(create.build())).getFailure());
    assertEquals(List.of("create data-1"), calls);

    server.shutdownNow().awaitTermination();
    assertEquals(
        DriverResult.Failure.UNKNOWN_OUTCOME, await(host.call(create.build())).getFailure());
  }

  @ParameterizedTest
  @CsvSource({
    "OK, NO_FAILURE, attach i-2;detach i-2;delete",
    "NOT_FOUND, NO_FAILURE, attach i-2;delete",
    "FAILED_PRECONDITION, CONFLICT, attach i-2",
    "INTERNAL, REFUSED, attach i-2"
  })
  void deletionFollowsATrialAttach(Status.Code answer, DriverResult.Failure result, String made) {
    attaching = answer.toStatus();
    assertEquals(result, call(DriverCall.Kind.DELETE, "i-2").getFailure());
    assertEquals(made, String.join(";", calls));
  }

  @Test
  void readOnlyPublicationOfAnEarlierReleaseIsUndoneFirst() throws IOException {
    Files.createDirectories(published.resolve("v1/ro"));
    await(host.mount(VOLUME, false, Map.of()));
    assertEquals(
        List.of("stage /data/v1/staging", "unpublish /data/v1/ro", "publish /data/v1/rw false"),
        calls);
  }

  @Test
  void refusalFailsTheTaskWithoutItsSecret() {
    staging = Status.PERMISSION_DENIED.withDescription("bad token hunter2");
    EngineException failure = mountFailure();
    assertEquals("bad token (secret)", failure.getMessage());
    assertFalse(failure.isAway());
  }

  @Test
  void mountIsRepeatedIfTheDeviceIsNotVisibleYet() {
    staging = Status.NOT_FOUND.withDescription("no such device");
    await(host.mount(VOLUME, false, Map.of()));
    assertEquals(List.of("stage /data/v1/staging", "publish /data/v1/rw false"), calls);
  }

  @Test
  void taskWaitsForAPluginThatIsDisabledOrUnreachable() throws InterruptedException {
    enabled = false;
    assertTrue(mountFailure().isAway());
    enabled = true;
    server.shutdownNow().awaitTermination();
    assertTrue(mountFailure().isAway());
  }

  private EngineException mountFailure() {
    CompletionException failure =
        assertThrows(
            CompletionException.class,
            () -> await(host.mount(VOLUME, false, Map.of("token", "hunter2\n"))));
    return assertInstanceOf(EngineException.class, failure.getCause());
  }

  private DriverResult call(DriverCall.Kind kind, String node) {
    DriverCall.Builder call =
        DriverCall.newBuilder().setKind(kind).setId("v1").setDriverNodeId(node).setAttaches(true);
    call.getSpecBuilder().setDriver(VOLUME.getDriver());
    return await(host.call(call.build()));
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private void done(String call, StreamObserver<Empty> answer) {
    calls.add(call);
    reply(Empty.getDefaultInstance(), answer);
  }

  private static <T> void reply(T message, StreamObserver<T> answer) {
    answer.onNext(message);
    answer.onCompleted();
  }

  private final class ControllerService extends ControllerGrpc.ControllerImplBase {
    @Override
    public void controllerGetCapabilities(Empty request, StreamObserver<Capabilities> answer) {
      Capabilities.Builder creates = Capabilities.newBuilder();
      creates.addCapabilitiesBuilder().getRpcBuilder().setType(1);
      reply(creates.build(), answer);
    }

    @Override
    public void createVolume(
        CreateVolumeRequest request, StreamObserver<CreateVolumeResponse> answer) {
      calls.add("create " + request.getName());
      answer.onError(Status.INTERNAL.withDescription("volume limit exceeded").asRuntimeException());
    }

    @Override
    public void deleteVolume(DeleteVolumeRequest request, StreamObserver<Empty> answer) {
      done("delete", answer);
    }

    @Override
    public void controllerPublishVolume(
        ControllerPublishVolumeRequest request,
        StreamObserver<ControllerPublishVolumeResponse> answer) {
      calls.add("attach " + request.getNodeId());
      if (attaching.isOk()) {
        reply(ControllerPublishVolumeResponse.getDefaultInstance(), answer);
      } else {
        answer.onError(attaching.asRuntimeException());
      }
    }

    @Override
    public void controllerUnpublishVolume(
        ControllerUnpublishVolumeRequest request, StreamObserver<Empty> answer) {
      done("detach " + request.getNodeId(), answer);
    }
  }

  private final class NodeService extends NodeGrpc.NodeImplBase {
    @Override
    public void nodeGetInfo(Empty request, StreamObserver<NodeGetInfoResponse> answer) {
      calls.add("info");
      reply(NodeGetInfoResponse.newBuilder().setNodeId("i-1").build(), answer);
    }

    @Override
    public void nodeGetCapabilities(Empty request, StreamObserver<Capabilities> answer) {
      Capabilities.Builder stages = Capabilities.newBuilder();
      stages.addCapabilitiesBuilder().getRpcBuilder().setType(1);
      reply(stages.build(), answer);
    }

    @Override
    public void nodeStageVolume(NodeStageVolumeRequest request, StreamObserver<Empty> answer) {
      if (staging.isOk()) {
        done("stage " + request.getStagingTargetPath(), answer);
      } else {
        Status refusal = staging;
        staging = Status.OK;
        answer.onError(refusal.asRuntimeException());
      }
    }

    @Override
    public void nodePublishVolume(NodePublishVolumeRequest request, StreamObserver<Empty> answer) {
      done("publish " + request.getTargetPath() + " " + request.getReadonly(), answer);
    }

    @Override
    public void nodeUnpublishVolume(NodePathRequest request, StreamObserver<Empty> answer) {
      done("unpublish " + request.getPath(), answer);
    }

    @Override
    public void nodeUnstageVolume(NodePathRequest request, StreamObserver<Empty> answer) {
      done("unstage " + request.getPath(), answer);
    }
  }
}
