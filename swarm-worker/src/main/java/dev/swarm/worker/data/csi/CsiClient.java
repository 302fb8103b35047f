package dev.swarm.worker.data.csi;

import dev.swarm.core.data.csi.Disks;
import dev.swarm.csi.Capabilities;
import dev.swarm.csi.ControllerGrpc;
import dev.swarm.csi.ControllerPublishVolumeRequest;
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
import dev.swarm.host.grpc.GrpcProviders;
import dev.swarm.v1.DriverCall;
import dev.swarm.v1.DriverResult;
import docker.swarmkit.v1.VolumeAccessMode;
import docker.swarmkit.v1.VolumeAssignment;
import docker.swarmkit.v1.VolumeCapability;
import docker.swarmkit.v1.VolumeCapability.AccessMode.Mode;
import docker.swarmkit.v1.VolumeInfo;
import docker.swarmkit.v1.VolumeSpec;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * A connection to one CSI plugin. Its calls block, and throw a {@link StatusRuntimeException}.
 * Paths are as the plugin sees them.
 */
final class CsiClient implements AutoCloseable {
  // The numbers of capabilities in the CSI specification.
  private static final int CREATE_DELETE_VOLUME = 1;
  private static final int PUBLISH_UNPUBLISH_VOLUME = 2;
  private static final int STAGE_UNSTAGE_VOLUME = 1;

  /**
   * The errors of an attach that do not mean that another server uses the disk. For example, the
   * disk no longer exists.
   */
  private static final Set<Status.Code> UNATTACHABLE =
      Set.of(Status.Code.NOT_FOUND, Status.Code.INVALID_ARGUMENT, Status.Code.RESOURCE_EXHAUSTED);

  private final ManagedChannel channel;
  private final ControllerGrpc.ControllerBlockingStub controller;
  private final NodeGrpc.NodeBlockingStub node;

  /** Connects. All calls together must end within {@code limit}. */
  CsiClient(Path socket, Duration limit, EventLoopGroup loops, Executor executor) {
    GrpcProviders.registerMissing();
    channel =
        NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(socket))
            .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
            .eventLoopGroup(loops)
            .withOption(ChannelOption.ALLOCATOR, UnpooledByteBufAllocator.DEFAULT)
            // Netty would warn that a domain socket lacks gRPC's default option.
            .withOption(ChannelOption.SO_KEEPALIVE, null)
            .overrideAuthority("localhost")
            .usePlaintext()
            .executor(executor)
            .offloadExecutor(executor)
            .disableRetry()
            .build();
    long millis = limit.toMillis();
    controller =
        ControllerGrpc.newBlockingStub(channel).withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
    node = NodeGrpc.newBlockingStub(channel).withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
  }

  NodeGetInfoResponse nodeInfo() {
    return node.nodeGetInfo(Empty.getDefaultInstance());
  }

  DriverResult create(DriverCall call) {
    Capabilities offered = controller.controllerGetCapabilities(Empty.getDefaultInstance());
    if (!has(offered, CREATE_DELETE_VOLUME)) {
      throw Status.UNIMPLEMENTED
          .withDescription("the driver cannot create volumes")
          .asRuntimeException();
    }
    VolumeSpec spec = call.getSpec();
    CreateVolumeRequest.Builder request =
        CreateVolumeRequest.newBuilder()
            .setName(Disks.name(spec))
            .addVolumeCapabilities(capability(spec.getAccessMode()))
            .putAllParameters(spec.getDriver().getOptionsMap())
            .putAllSecrets(call.getSecretsMap());
    // CSI forbids these two messages to be present but empty.
    if (spec.getCapacityRange().getSerializedSize() > 0) {
      request.setCapacityRange(spec.getCapacityRange());
    }
    if (spec.getAccessibilityRequirements().getSerializedSize() > 0) {
      request.setAccessibilityRequirements(spec.getAccessibilityRequirements());
    }
    CreateVolumeResponse.Volume made = controller.createVolume(request.build()).getVolume();
    return DriverResult.newBuilder()
        .setAttaches(has(offered, PUBLISH_UNPUBLISH_VOLUME))
        .setInfo(
            VolumeInfo.newBuilder()
                .setVolumeId(made.getVolumeId())
                .setCapacityBytes(made.getCapacityBytes())
                .putAllVolumeContext(made.getVolumeContextMap())
                .addAllAccessibleTopology(made.getAccessibleTopologyList()))
        .build();
  }

  void delete(DriverCall call) {
    if (!call.getDriverNodeId().isEmpty()) {
      requireUnattached(call);
    }
    var _ =
        controller.deleteVolume(
            DeleteVolumeRequest.newBuilder()
                .setVolumeId(call.getInfo().getVolumeId())
                .putAllSecrets(call.getSecretsMap())
                .build());
  }

  /**
   * Throws if the disk is in use elsewhere, which a trial attach reveals. A delete alone is not
   * safe: Hetzner's driver would detach the disk from any server, and then delete it.
   */
  private void requireUnattached(DriverCall call) {
    try {
      var _ = attach(call);
    } catch (StatusRuntimeException e) {
      if (UNATTACHABLE.contains(e.getStatus().getCode())) {
        return;
      }
      throw e;
    }
    detach(call);
  }

  /**
   * Attaches the disk to a node, and returns the publish context that the node's calls must pass.
   */
  Map<String, String> attach(DriverCall call) {
    if (!call.getAttaches()) {
      return Map.of();
    }
    return controller
        .controllerPublishVolume(
            ControllerPublishVolumeRequest.newBuilder()
                .setVolumeId(call.getInfo().getVolumeId())
                .setNodeId(driverNode(call))
                .setVolumeCapability(capability(call.getSpec().getAccessMode()))
                .putAllSecrets(call.getSecretsMap())
                .putAllVolumeContext(call.getInfo().getVolumeContextMap())
                .build())
        .getPublishContextMap();
  }

  void detach(DriverCall call) {
    if (call.getAttaches()) {
      var _ =
          controller.controllerUnpublishVolume(
              ControllerUnpublishVolumeRequest.newBuilder()
                  .setVolumeId(call.getInfo().getVolumeId())
                  .setNodeId(driverNode(call))
                  .putAllSecrets(call.getSecretsMap())
                  .build());
    }
  }

  /**
   * Returns the driver's ID of the call's node, which must not be empty: in CSI, a detach without a
   * node detaches the volume from all nodes.
   */
  private static String driverNode(DriverCall call) {
    if (call.getDriverNodeId().isEmpty()) {
      throw Status.INVALID_ARGUMENT.withDescription("the call names no node").asRuntimeException();
    }
    return call.getDriverNodeId();
  }

  boolean stages() {
    return has(node.nodeGetCapabilities(Empty.getDefaultInstance()), STAGE_UNSTAGE_VOLUME);
  }

  void stage(VolumeAssignment volume, String staging, Map<String, String> secrets) {
    var _ =
        node.nodeStageVolume(
            NodeStageVolumeRequest.newBuilder()
                .setVolumeId(volume.getVolumeId())
                .putAllPublishContext(volume.getPublishContextMap())
                .setStagingTargetPath(staging)
                .setVolumeCapability(capability(volume.getAccessMode()))
                .putAllSecrets(secrets)
                .putAllVolumeContext(volume.getVolumeContextMap())
                .build());
  }

  /** {@code staging} is empty for a driver that does not stage. */
  void publish(
      VolumeAssignment volume,
      String staging,
      String target,
      boolean readOnly,
      Map<String, String> secrets) {
    var _ =
        node.nodePublishVolume(
            NodePublishVolumeRequest.newBuilder()
                .setVolumeId(volume.getVolumeId())
                .putAllPublishContext(volume.getPublishContextMap())
                .setStagingTargetPath(staging)
                .setTargetPath(target)
                .setVolumeCapability(capability(volume.getAccessMode()))
                .setReadonly(readOnly)
                .putAllSecrets(secrets)
                .putAllVolumeContext(volume.getVolumeContextMap())
                .build());
  }

  void unpublish(String volumeId, String target) {
    var _ = node.nodeUnpublishVolume(path(volumeId, target));
  }

  void unstage(String volumeId, String staging) {
    var _ = node.nodeUnstageVolume(path(volumeId, staging));
  }

  private static NodePathRequest path(String volumeId, String path) {
    return NodePathRequest.newBuilder().setVolumeId(volumeId).setPath(path).build();
  }

  private static boolean has(Capabilities offered, int type) {
    return offered.getCapabilitiesList().stream().anyMatch(one -> one.getRpc().getType() == type);
  }

  private static VolumeCapability capability(VolumeAccessMode access) {
    boolean single = access.getScope() == VolumeAccessMode.Scope.SINGLE_NODE;
    Mode mode =
        switch (access.getSharing()) {
          case READ_ONLY -> single ? Mode.SINGLE_NODE_READER_ONLY : Mode.MULTI_NODE_READER_ONLY;
          case ALL -> single ? Mode.SINGLE_NODE_WRITER : Mode.MULTI_NODE_MULTI_WRITER;
          case NONE, ONE_WRITER, UNRECOGNIZED ->
              single ? Mode.SINGLE_NODE_WRITER : Mode.MULTI_NODE_SINGLE_WRITER;
        };
    VolumeCapability.Builder capability = VolumeCapability.newBuilder();
    capability.getAccessModeBuilder().setMode(mode);
    capability
        .getMountBuilder()
        .setFsType(access.getMount().getFsType())
        .addAllMountFlags(access.getMount().getMountFlagsList());
    return capability.build();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
