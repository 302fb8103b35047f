package dev.swarm.worker.data.csi;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.data.csi.DriverCalls;
import dev.swarm.v1.DriverCall;
import dev.swarm.v1.DriverResult;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.support.CsiHost;
import dev.swarm.worker.engine.support.MountWaits;
import docker.swarmkit.v1.NodeCSIInfo;
import docker.swarmkit.v1.VolumeAssignment;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's side of cluster volumes. It orders the calls for each volume, so that a slow volume
 * delays no other. Confined to the event loop, unless a method says otherwise.
 */
public final class NodeClusterVolumes {
  /**
   * How long {@link #describe} waits, so that a plugin that hangs cannot keep the node from
   * registering.
   */
  private static final Duration DESCRIBE_WITHIN = Duration.ofSeconds(2);

  private static final Duration LEAVE_WITHIN = Duration.ofSeconds(20);
  private static final Logger LOG = LoggerFactory.getLogger(NodeClusterVolumes.class);

  private final CsiHost host;
  private final EventLoop loop;
  private final Predicate<String> isInUse;

  /** The last call of each volume that has calls in progress. */
  private final Map<String, CompletableFuture<?>> lastCalls = new HashMap<>();

  /** The volumes that may be mounted, by ID. */
  private final Map<String, VolumeAssignment> mounted = new HashMap<>();

  private volatile List<NodeCSIInfo> plugins = List.of();

  /**
   * Creates the agent's side of cluster volumes.
   *
   * @param isInUse tells, for a volume's ID, whether a container may be running with that volume
   */
  public NodeClusterVolumes(CsiHost host, EventLoop loop, Predicate<String> isInUse) {
    this.host = host;
    this.loop = loop;
    this.isInUse = isInUse;
  }

  /** Returns an engine that starts a task only on its mounted volumes. */
  public Engine guard(Engine engine, Supplier<Dependencies> dependencies, MountWaits waits) {
    return new ClusterVolumeEngine(engine, this, host, loop, dependencies, waits);
  }

  /**
   * Returns the plugins' reports, or the last ones if the new ones are late. Thread-safe.
   *
   * @param changedLate runs on the event loop if the late reports differ
   */
  public CompletionStage<List<NodeCSIInfo>> describe(Runnable changedLate) {
    CompletableFuture<List<NodeCSIInfo>> result = new CompletableFuture<>();
    Cancellable timer = loop.schedule(DESCRIBE_WITHIN, () -> result.complete(plugins));
    var _ =
        host.describe()
            .whenCompleteAsync(
                (found, failure) -> {
                  timer.cancel();
                  List<NodeCSIInfo> before = plugins;
                  plugins = failure == null ? found : before;
                  if (!result.complete(plugins) && !plugins.equals(before)) {
                    changedLate.run();
                  }
                },
                loop::execute);
    return result;
  }

  /** Handles the leader's request. */
  public CompletionStage<DriverResult> call(DriverCall call) {
    if (call.getKind() != DriverCall.Kind.RELEASE) {
      // Controller calls have their own key, so that a slow one does not delay this node's mounts
      // of the same volume.
      String key = "controller " + call.getId();
      // A second controller call fails instead of waiting. By the time it ran, another manager's
      // calls could have made it obsolete.
      return lastCalls.containsKey(key)
          ? CompletableFuture.completedStage(
              DriverCalls.failure(
                  DriverResult.Failure.UNKNOWN_OUTCOME, "an earlier call is still in progress"))
          : inTurn(key, () -> host.call(call));
    }
    return inTurn(
        call.getId(),
        () -> {
          if (isInUse.test(call.getId())) {
            return CompletableFuture.completedStage(
                DriverCalls.failure(
                    DriverResult.Failure.REFUSED, "a container may still run with the volume"));
          }
          return host.call(call)
              .whenCompleteAsync(
                  (result, failure) -> {
                    if (failure == null && result.getFailure() == DriverResult.Failure.NO_FAILURE) {
                      mounted.remove(call.getId());
                    }
                  },
                  loop::execute);
        });
  }

  /** Notes that a volume may be mounted, also by an earlier run of the daemon. */
  public void remember(VolumeAssignment volume) {
    mounted.put(volume.getId(), volume);
  }

  /** Unmounts all volumes of a node that leaves its swarm, after its tasks are gone. */
  public CompletionStage<Void> leave() {
    CompletableFuture<Void> all =
        CompletableFuture.allOf(
            List.copyOf(mounted.values()).stream()
                .map(volume -> release(volume).toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    if (!all.isDone()) {
      var _ = loop.schedule(LEAVE_WITHIN, () -> all.complete(null));
    }
    return all;
  }

  private CompletionStage<Void> release(VolumeAssignment volume) {
    DriverCall.Builder call =
        DriverCall.newBuilder().setKind(DriverCall.Kind.RELEASE).setId(volume.getId());
    call.getSpecBuilder().setDriver(volume.getDriver());
    call.getInfoBuilder().setVolumeId(volume.getVolumeId());
    return call(call.build())
        .thenAccept(result -> {
          if (result.getFailure() != DriverResult.Failure.NO_FAILURE) {
            LOG.warn("cannot unmount cluster volume {}: {}", volume.getName(), result.getError());
          }
        });
  }

  boolean isBusy(String key) {
    return lastCalls.containsKey(key);
  }

  /** Makes a call on the event loop, after the earlier calls with the same key have ended. */
  <T> CompletionStage<T> inTurn(String key, Supplier<CompletionStage<T>> call) {
    CompletableFuture<T> turn =
        lastCalls
            .getOrDefault(key, CompletableFuture.completedFuture(null))
            .handle((result, failure) -> key)
            .thenComposeAsync(_ -> call.get(), loop::execute);
    lastCalls.put(key, turn);
    var _ = turn.whenCompleteAsync((result, failure) -> lastCalls.remove(key, turn), loop::execute);
    return turn.minimalCompletionStage();
  }
}
