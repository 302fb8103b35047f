package dev.swarm.worker.data.csi;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.CsiHost;
import dev.swarm.worker.engine.support.ForwardingEngine;
import dev.swarm.worker.engine.support.MountWaits;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.VolumeAccessMode;
import docker.swarmkit.v1.VolumeAssignment;
import docker.swarmkit.v1.VolumeSecret;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * An engine decorator that gives a container its cluster volumes as bind mounts. A restart of the
 * engine or the plugin leaves an empty directory in the volume's place, so every start mounts the
 * volume again and checks the result. Thread-safe.
 */
final class ClusterVolumeEngine extends ForwardingEngine {
  private final NodeClusterVolumes volumes;
  private final CsiHost host;
  private final EventLoop loop;
  private final Supplier<Dependencies> dependencies;
  private final MountWaits waits;

  /**
   * The driver calls that each task waits for. A stop removes the task's entry, so that the task
   * does not start when those calls end.
   */
  private final Map<String, CompletionStage<?>> pending = new ConcurrentHashMap<>();

  /**
   * One mount of type cluster, with its volume and the volume's directory on this node.
   *
   * @param readOnly whether the driver publishes that directory read-only
   */
  private record Bound(int position, VolumeAssignment volume, boolean readOnly, String directory) {}

  ClusterVolumeEngine(
      Engine engine,
      NodeClusterVolumes volumes,
      CsiHost host,
      EventLoop loop,
      Supplier<Dependencies> dependencies,
      MountWaits waits) {
    super(engine);
    this.volumes = volumes;
    this.host = host;
    this.loop = loop;
    this.dependencies = dependencies;
    this.waits = waits;
  }

  /**
   * Only reserves the volumes' directories. {@link #start} mounts them, because the task that this
   * one replaces may still be using the volumes.
   */
  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies secrets) {
    if (!ClusterVolume.isMountedBy(task.getSpec())) {
      return super.prepare(task, secrets);
    }
    return unlessStopped(
        task, reserve(task), mounts -> super.prepare(withBinds(task, mounts), secrets));
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    if (!ClusterVolume.isMountedBy(task.getSpec())) {
      return super.start(task);
    }
    return unlessStopped(
        task,
        reserve(task).thenComposeAsync(mounts -> mountAll(task, mounts), loop::execute),
        mounts -> startChecked(withBinds(task, mounts), mounts));
  }

  /**
   * Starts the task, and checks its mounts again once the container exists. The start may have
   * waited for a client to attach, and a mount may have been lost meanwhile.
   */
  private CompletionStage<Unit> startChecked(Task task, List<Bound> mounts) {
    CompletableFuture<Unit> started = super.start(task).toCompletableFuture();
    return CompletableFuture.anyOf(started, logAvailable(task).toCompletableFuture())
        .thenCompose(_ -> each(mounts, this::check))
        .thenCompose(_ -> started);
  }

  private CompletionStage<List<Bound>> reserve(Task task) {
    List<Mount> all = task.getSpec().getContainer().getMountsList();
    List<Integer> positions =
        IntStream.range(0, all.size())
            .filter(position -> all.get(position).getType() == Mount.Type.CLUSTER)
            .boxed()
            .toList();
    if (positions.size() != task.getClusterVolumesCount()) {
      return CompletableFuture.failedStage(
          new EngineException("the managers have not assigned the task's cluster volumes"));
    }
    return each(
        positions,
        position -> {
          VolumeAssignment volume = task.getClusterVolumes(positions.indexOf(position));
          boolean readOnly = publishesReadOnly(volume.getAccessMode(), all.get(position));
          return inTurn(volume, () -> host.reserve(volume, readOnly))
              .thenApply(directory -> new Bound(position, volume, readOnly, directory));
        });
  }

  /**
   * Whether the driver must publish the volume read-only for this mount. CSI forbids a second
   * publication of a single-node volume, so its readers share the writable publication, and only
   * their bind mounts are read-only. The readers of a multi-node volume with one writer need a
   * read-only publication, because only one node may mount it for writing.
   */
  private static boolean publishesReadOnly(VolumeAccessMode access, Mount mount) {
    return switch (access.getSharing()) {
      case READ_ONLY -> true;
      case ONE_WRITER ->
          mount.getReadonly() && access.getScope() == VolumeAccessMode.Scope.MULTI_NODE;
      case NONE, ALL, UNRECOGNIZED -> false;
    };
  }

  private CompletionStage<List<Bound>> mountAll(Task task, List<Bound> mounts) {
    return each(
        mounts,
        mount ->
            inTurn(
                    mount.volume(),
                    () -> {
                      volumes.remember(mount.volume());
                      return host.mount(
                          mount.volume(), mount.readOnly(), secrets(task, mount.volume()));
                    })
                .thenCompose(_ -> check(mount)));
  }

  private CompletionStage<Bound> check(Bound mount) {
    return host.isMounted(mount.directory())
        .thenApply(mounted -> {
          if (!mounted) {
            throw new EngineException(
                TaskPhrase.MOUNT_FAILED.text(
                    mount.volume().getName(), "the daemon sees no mount at " + mount.directory()));
          }
          return mount;
        });
  }

  private Map<String, String> secrets(Task task, VolumeAssignment volume) {
    Map<String, String> values = new HashMap<>();
    for (VolumeSecret reference : volume.getSecretsList()) {
      Secret secret =
          dependencies
              .get()
              .secret(reference.getSecret(), task.getId())
              .orElseThrow(
                  () -> new EngineException("the node lacks its secret " + reference.getKey()));
      values.put(reference.getKey(), secret.getSpec().getData().toStringUtf8());
    }
    return values;
  }

  /**
   * Makes a call after the volume's earlier calls have ended, and names the volume in its error.
   */
  private <T> CompletionStage<T> inTurn(
      VolumeAssignment volume, Supplier<CompletionStage<T>> call) {
    return CompletableFuture.completedStage(volume.getId())
        .thenComposeAsync(id -> volumes.inTurn(id, call), loop::execute)
        .exceptionally(failure -> {
          String error = TaskPhrase.MOUNT_FAILED.text(volume.getName(), Reason.of(failure));
          throw failure.getCause() instanceof EngineException known && known.isAway()
              ? EngineException.away(error, failure)
              : new EngineException(error, failure);
        });
  }

  private static <A, B> CompletionStage<List<B>> each(
      List<A> inputs, Function<A, CompletionStage<B>> call) {
    List<CompletableFuture<B>> calls =
        inputs.stream().map(call).map(CompletionStage::toCompletableFuture).toList();
    return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
        .thenApply(_ -> calls.stream().map(CompletableFuture::join).toList());
  }

  private static Task withBinds(Task task, List<Bound> mounts) {
    Task.Builder bound = task.toBuilder();
    for (Bound mount : mounts) {
      bound
          .getSpecBuilder()
          .getContainerBuilder()
          .getMountsBuilder(mount.position())
          .setType(Mount.Type.BIND)
          .setSource(mount.directory());
    }
    return bound.build();
  }

  private CompletionStage<Unit> unlessStopped(
      Task task,
      CompletionStage<List<Bound>> calls,
      Function<List<Bound>, CompletionStage<Unit>> next) {
    pending.put(task.getId(), calls);
    MountWaits.Call call = waits.begin(task.getId(), Duration.ZERO, () -> unanswered(task));
    var _ = calls.whenComplete((mounts, failure) -> call.end(failure == null));
    return calls.thenComposeAsync(
        mounts ->
            pending.remove(task.getId(), calls)
                ? next.apply(mounts)
                : CompletableFuture.failedStage(new EngineException("the task was stopped")),
        loop::execute);
  }

  /**
   * Names the first of the task's volumes that has a call in progress, which may be another task's.
   */
  private Optional<String> unanswered(Task task) {
    return task.getClusterVolumesList().stream()
        .filter(volume -> volumes.isBusy(volume.getId()))
        .map(volume -> "cluster volume " + volume.getName())
        .findFirst();
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    pending.remove(task.getId());
    return super.stop(task);
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    pending.remove(taskId);
    return super.remove(taskId);
  }
}
