package dev.swarm.worker.data.csi;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.data.csi.DriverCalls;
import dev.swarm.csi.NodeGetInfoResponse;
import dev.swarm.host.ManagedPlugin;
import dev.swarm.host.ManagedPlugins;
import dev.swarm.host.NodeThreads;
import dev.swarm.v1.DriverCall;
import dev.swarm.v1.DriverResult;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.support.CsiHost;
import docker.swarmkit.v1.NodeCSIInfo;
import docker.swarmkit.v1.VolumeAccessMode;
import docker.swarmkit.v1.VolumeAssignment;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the CSI drivers that are installed as Docker Engine's managed plugins. Thread-safe. */
public final class PluginCsiHost implements CsiHost, AutoCloseable {
  private static final Duration DESCRIBE_LIMIT = Duration.ofSeconds(15);

  /** The time limit of a mount. It is long, because the driver may first format a large disk. */
  private static final Duration MOUNT_LIMIT = Duration.ofMinutes(10);

  private static final List<Duration> MOUNT_PAUSES =
      Stream.of(1, 2, 4, 8, 15).map(Duration::ofSeconds).toList();

  /** The answers after which a mount is repeated before its task fails. */
  private static final Set<Status.Code> MAY_PASS =
      Set.of(
          Status.Code.INTERNAL,
          Status.Code.UNKNOWN,
          Status.Code.NOT_FOUND,
          Status.Code.FAILED_PRECONDITION);

  private static final Logger LOG = LoggerFactory.getLogger(PluginCsiHost.class);

  private final ManagedPlugins plugins;
  private final ExecutorService executor = NodeThreads.executor("swarm-csi");
  private final Map<String, Described> described = new ConcurrentHashMap<>();
  private @Nullable EventLoopGroup loops; // guarded by this

  /**
   * What a plugin has reported about this node, and when its socket was created. A plugin's
   * settings can change with a restart, which creates a new socket, so the plugin is then asked
   * again.
   */
  private record Described(FileTime socketCreated, NodeGetInfoResponse info) {}

  public PluginCsiHost(ManagedPlugins plugins) {
    this.plugins = plugins;
  }

  @Override
  public CompletionStage<List<NodeCSIInfo>> describe() {
    return async(() ->
        plugins.list().stream()
            .filter(ManagedPlugin::enabled)
            .filter(plugin -> isController(plugin) || isNode(plugin))
            .sorted(Comparator.comparing(ManagedPlugin::name))
            .map(this::describe)
            .toList());
  }

  private static boolean isController(ManagedPlugin plugin) {
    return plugin.types().contains(ManagedPlugin.CSI_CONTROLLER);
  }

  private static boolean isNode(ManagedPlugin plugin) {
    return plugin.types().contains(ManagedPlugin.CSI_NODE);
  }

  private NodeCSIInfo describe(ManagedPlugin plugin) {
    NodeGetInfoResponse info =
        isNode(plugin) ? nodeInfo(plugin) : NodeGetInfoResponse.getDefaultInstance();
    NodeCSIInfo.Builder result =
        NodeCSIInfo.newBuilder()
            .setPluginName(plugin.name())
            .setController(isController(plugin))
            .setNodeId(info.getNodeId())
            .setMaxVolumesPerNode(info.getMaxVolumesPerNode());
    if (info.hasAccessibleTopology()) {
      result.setAccessibleTopology(info.getAccessibleTopology());
    }
    return result.build();
  }

  /**
   * Returns what the plugin reports about this node. If it does not answer, as during its restart,
   * the last report stays.
   */
  private NodeGetInfoResponse nodeInfo(ManagedPlugin plugin) {
    Described last = described.get(plugin.name());
    try {
      FileTime created = Files.getLastModifiedTime(plugin.socket());
      if (last == null || !last.socketCreated().equals(created)) {
        try (CsiClient client = connect(plugin, DESCRIBE_LIMIT)) {
          last = new Described(created, client.nodeInfo());
        }
        described.put(plugin.name(), last);
      }
    } catch (IOException | StatusRuntimeException e) {
      if (last == null) {
        LOG.warn("plugin {} does not describe this node: {}", plugin.name(), explain(e, Map.of()));
        last = new Described(FileTime.fromMillis(0), NodeGetInfoResponse.getDefaultInstance());
        described.put(plugin.name(), last);
      }
    }
    return last.info();
  }

  @Override
  public CompletionStage<DriverResult> call(DriverCall call) {
    return async(() -> {
      try {
        return call.getKind() == DriverCall.Kind.RELEASE ? release(call) : control(call);
      } catch (IOException | EngineException | StatusRuntimeException e) {
        return DriverCalls.failure(classify(e), explain(e, call.getSecretsMap()));
      }
    });
  }

  private DriverResult control(DriverCall call) throws IOException {
    ManagedPlugin plugin =
        plugins.require(ManagedPlugin.CSI_CONTROLLER, call.getSpec().getDriver().getName());
    DriverResult.Builder result = DriverResult.newBuilder();
    try (CsiClient client = connect(plugin, DriverCalls.TIME_LIMIT)) {
      switch (call.getKind()) {
        case CREATE -> result.mergeFrom(client.create(call));
        case DELETE -> client.delete(call);
        case ATTACH -> result.putAllPublishContext(client.attach(call));
        case DETACH -> client.detach(call);
        case RELEASE, UNRECOGNIZED -> throw new IOException("this node does not know the call");
      }
    }
    return result.build();
  }

  /** Unpublishes and unstages. A volume without a directory was never mounted here. */
  private DriverResult release(DriverCall call) throws IOException {
    String driver = call.getSpec().getDriver().getName();
    Optional<ManagedPlugin> installed = plugins.find(ManagedPlugin.CSI_NODE, driver);
    if (installed.flatMap(ManagedPlugin::propagatedMount).isEmpty()) {
      return DriverResult.getDefaultInstance();
    }
    VolumeDirectory directory = VolumeDirectory.of(installed.orElseThrow(), call.getId());
    List<String> entries = directory.entries();
    if (!entries.isEmpty()) {
      String volume = call.getInfo().getVolumeId();
      ManagedPlugin plugin = plugins.require(ManagedPlugin.CSI_NODE, driver);
      try (CsiClient client = connect(plugin, DriverCalls.TIME_LIMIT)) {
        for (String target : targetsToUnpublish(entries)) {
          unmount(directory, target, path -> client.unpublish(volume, path));
        }
        if (entries.contains(VolumeDirectory.STAGING)) {
          unmount(directory, VolumeDirectory.STAGING, path -> client.unstage(volume, path));
        }
      }
    }
    directory.delete();
    return DriverResult.getDefaultInstance();
  }

  /**
   * Returns the targets that exist, or all targets if none is left. In that case an earlier attempt
   * has unpublished the volume, but failed to unstage it. Some drivers count the publications of a
   * path, and refuse to unstage until it has been unpublished as often.
   */
  private static List<String> targetsToUnpublish(List<String> entries) {
    List<String> present = VolumeDirectory.TARGETS.stream().filter(entries::contains).toList();
    return present.isEmpty() ? VolumeDirectory.TARGETS : present;
  }

  private static void unmount(VolumeDirectory directory, String entry, Consumer<String> call)
      throws IOException {
    try {
      call.accept(directory.inPlugin(entry));
    } catch (StatusRuntimeException e) {
      // The volume may have been detached or deleted while this node was lost.
      if (e.getStatus().getCode() != Status.Code.NOT_FOUND) {
        throw e;
      }
    }
    if (VolumeDirectory.isMounted(directory.onHost(entry))) {
      throw new IOException("the driver left a mount at " + directory.onHost(entry));
    }
  }

  @Override
  public CompletionStage<String> reserve(VolumeAssignment volume, boolean readOnly) {
    return forTask(
        Map.of(),
        () ->
            VolumeDirectory.of(nodePlugin(volume), volume.getId())
                .create(VolumeDirectory.target(readOnly))
                .toString());
  }

  @Override
  public CompletionStage<Void> mount(
      VolumeAssignment volume, boolean readOnly, Map<String, String> secrets) {
    return forTask(secrets, () -> mountPatiently(volume, readOnly, secrets)).thenAccept(_ -> {});
  }

  /**
   * Mounts a volume, and retries with backoff. A device can appear on the node some time after the
   * driver has confirmed its attachment.
   */
  private VolumeDirectory mountPatiently(
      VolumeAssignment volume, boolean readOnly, Map<String, String> secrets)
      throws IOException, InterruptedException {
    for (Duration pause : MOUNT_PAUSES) {
      try {
        return mountNow(volume, readOnly, secrets);
      } catch (StatusRuntimeException e) {
        if (!MAY_PASS.contains(e.getStatus().getCode())) {
          throw e;
        }
        LOG.info(
            "cannot mount cluster volume {} yet, retrying: {}",
            volume.getName(),
            explain(e, secrets));
        Thread.sleep(pause);
      }
    }
    return mountNow(volume, readOnly, secrets);
  }

  private VolumeDirectory mountNow(
      VolumeAssignment volume, boolean readOnly, Map<String, String> secrets) throws IOException {
    ManagedPlugin plugin = nodePlugin(volume);
    VolumeDirectory directory = VolumeDirectory.of(plugin, volume.getId());
    try (CsiClient client = connect(plugin, MOUNT_LIMIT)) {
      String staging = "";
      if (client.stages()) {
        var _ = directory.create(VolumeDirectory.STAGING);
        staging = directory.inPlugin(VolumeDirectory.STAGING);
        client.stage(volume, staging, secrets);
      }
      if (!readOnly && volume.getAccessMode().getScope() == VolumeAccessMode.Scope.SINGLE_NODE) {
        unpublishReadOnly(client, volume, directory);
      }
      String target = directory.inPlugin(VolumeDirectory.target(readOnly));
      client.publish(volume, staging, target, readOnly, secrets);
    }
    return directory;
  }

  /**
   * Removes a read-only publication, because a single-node volume can have only one. A daemon of
   * release 0.4.0 may have left it for the volume's readers.
   */
  private static void unpublishReadOnly(
      CsiClient client, VolumeAssignment volume, VolumeDirectory directory) throws IOException {
    String target = VolumeDirectory.target(true);
    if (directory.entries().contains(target)) {
      unmount(directory, target, path -> client.unpublish(volume.getVolumeId(), path));
    }
  }

  /**
   * Returns the volume's plugin. If it is unavailable, the task waits instead of failing, because
   * the engine enables its plugins only after it has started.
   */
  private ManagedPlugin nodePlugin(VolumeAssignment volume) {
    try {
      return plugins.require(ManagedPlugin.CSI_NODE, volume.getDriver().getName());
    } catch (IOException e) {
      throw EngineException.away(Reason.of(e), e);
    }
  }

  @Override
  public CompletionStage<Boolean> isMounted(String directory) {
    return forTask(Map.of(), () -> VolumeDirectory.isMounted(Path.of(directory)));
  }

  private <T> CompletionStage<T> forTask(Map<String, String> secrets, Callable<T> work) {
    return async(() -> {
      try {
        return work.call();
      } catch (StatusRuntimeException e) {
        // The cause is left out, because its message may contain a secret.
        IOException redacted = new IOException(explain(e, secrets));
        throw switch (e.getStatus().getCode()) {
          case UNAVAILABLE, ABORTED, DEADLINE_EXCEEDED ->
              EngineException.away(Reason.of(redacted), redacted);
          default -> new EngineException(Reason.of(redacted));
        };
      } catch (IOException e) {
        throw new EngineException(Reason.of(e), e);
      }
    });
  }

  private static DriverResult.Failure classify(Exception failure) {
    Status status = Status.fromThrowable(failure);
    return switch (status.getCode()) {
      case FAILED_PRECONDITION -> DriverResult.Failure.CONFLICT;
      // Drivers use these codes for most refusals, even for an exceeded quota. A status with a
      // cause arose in this process instead, so the driver may have carried out the call.
      case INTERNAL, UNKNOWN ->
          status.getCause() == null
              ? DriverResult.Failure.REFUSED
              : DriverResult.Failure.UNKNOWN_OUTCOME;
      case INVALID_ARGUMENT,
          NOT_FOUND,
          ALREADY_EXISTS,
          PERMISSION_DENIED,
          UNAUTHENTICATED,
          RESOURCE_EXHAUSTED,
          OUT_OF_RANGE,
          UNIMPLEMENTED ->
          DriverResult.Failure.REFUSED;
      default -> DriverResult.Failure.UNKNOWN_OUTCOME;
    };
  }

  private static String explain(Exception failure, Map<String, String> secrets) {
    String text = Reason.of(failure);
    if (failure instanceof StatusRuntimeException call) {
      Status status = call.getStatus();
      if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
        return "the plugin did not answer in time";
      }
      // A status from the driver has no cause. One with a cause is a failure of the connection.
      text =
          status.getCause() == null
              ? Objects.requireNonNullElse(status.getDescription(), text)
              : "cannot reach the plugin: " + Reason.of(status.getCause());
    }
    for (String secret : secrets.values()) {
      text = secret.isBlank() ? text : text.replace(secret.strip(), "(secret)");
    }
    return text;
  }

  private synchronized CsiClient connect(ManagedPlugin plugin, Duration limit) {
    if (executor.isShutdown()) {
      throw new EngineException("the node's daemon is stopping");
    }
    if (loops == null) {
      loops =
          new MultiThreadIoEventLoopGroup(
              1, new DefaultThreadFactory("swarm-csi-net", true), NioIoHandler.newFactory());
    }
    return new CsiClient(plugin.socket(), limit, loops, executor);
  }

  private <T> CompletionStage<T> async(Callable<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      executor.execute(() -> {
        try {
          result.complete(work.call());
        } catch (Exception e) {
          result.completeExceptionally(e);
        }
      });
    } catch (RejectedExecutionException closed) {
      result.completeExceptionally(EngineException.away("the node's daemon is stopping", closed));
    }
    return result;
  }

  @Override
  public synchronized void close() {
    executor.shutdownNow();
    if (loops != null) {
      var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }
}
