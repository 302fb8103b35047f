package dev.swarm.cli.sim;

import dev.swarm.cli.sim.SimDiskService.Disk;
import dev.swarm.cli.sim.outcome.Container;
import dev.swarm.cli.sim.outcome.WrittenData;
import dev.swarm.core.data.csi.DriverCalls;
import dev.swarm.v1.DriverCall;
import dev.swarm.v1.DriverResult;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.support.CsiHost;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeCSIInfo;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.VolumeAssignment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The CSI plugins of one simulated machine, and their mounts. */
final class SimCsiHost implements CsiHost {
  private static final String ROOT = WrittenData.PLUGIN_MOUNTS;

  /** A staged file system. It is stale once its disk has been detached, even if that returns. */
  static final class Staged {
    final Disk disk;
    boolean stale;

    private Staged(Disk disk) {
      this.disk = disk;
    }
  }

  /**
   * A container's bind mount of a volume's directory. It outlives the plugin's own mount.
   *
   * @param staged empty if the directory was empty
   */
  record Bind(
      Task task, SimWorkerHost host, String diskId, boolean writes, Optional<Staged> staged) {
    boolean reaches(Disk disk) {
      return staged.filter(one -> one.disk == disk && !one.stale).isPresent();
    }

    Set<Container.Write> contents() {
      return staged.map(one -> one.disk.writes).orElse(Set.of());
    }

    @Override
    public String toString() {
      return "task %s on %s".formatted(task.getId(), host);
    }
  }

  private final Simulation simulation;
  private final SimWorkerHost host;

  /** By the name of the volume's directory. */
  private final Map<String, Staged> staged = new TreeMap<>();

  private final Set<String> published = new HashSet<>();
  private final Set<String> everPublished = new HashSet<>();
  private int disabled;
  private int starts;

  SimCsiHost(Simulation simulation, SimWorkerHost host) {
    this.simulation = simulation;
    this.host = host;
  }

  /** Leaves empty directories, and ends the calls in progress. */
  void restart() {
    starts++;
    staged.clear();
    published.clear();
  }

  void disable() {
    disabled++;
    restart();
  }

  void enable() {
    disabled--;
  }

  boolean hasStaged(Disk disk) {
    return staged.values().stream().anyMatch(one -> one.disk == disk);
  }

  void lose(Disk disk) {
    Stream.concat(
            staged.values().stream(), host.engine().binds().flatMap(one -> one.staged().stream()))
        .filter(one -> one.disk == disk)
        .forEach(one -> one.stale = true);
  }

  /** Returns what a container gets if it starts now. */
  List<Bind> bind(Task task) {
    List<Bind> binds = new ArrayList<>();
    for (Mount mount : task.getSpec().getContainer().getMountsList()) {
      if (mount.getSource().startsWith(ROOT)) {
        VolumeAssignment volume = task.getClusterVolumes(binds.size());
        binds.add(
            new Bind(
                task,
                host,
                volume.getVolumeId(),
                !mount.getReadonly(),
                Optional.ofNullable(staged.get(volume.getId()))
                    .filter(_ -> published.contains(mount.getSource()))));
      }
    }
    return binds;
  }

  @Override
  public CompletionStage<List<NodeCSIInfo>> describe() {
    return CompletableFuture.completedStage(
        disabled > 0
            ? List.of()
            : List.of(
                describe(SimDiskService.DISKS, SimDiskService.PER_NODE),
                describe(SimDiskService.SHARES, 0)));
  }

  private NodeCSIInfo describe(String driver, int limit) {
    return NodeCSIInfo.newBuilder()
        .setPluginName(driver + ":latest")
        .setController(true)
        .setNodeId(host.toString())
        .setMaxVolumesPerNode(limit)
        .setAccessibleTopology(SimDiskService.zone(host))
        .build();
  }

  @Override
  public CompletionStage<DriverResult> call(DriverCall call) {
    if (disabled > 0) {
      return CompletableFuture.completedStage(unknown("the plugin is disabled"));
    }
    SimDiskService service = simulation.disks();
    service.onCall.accept(call);
    if (call.getKind() != DriverCall.Kind.RELEASE) {
      return service.call(ClusterVolumeBugInjector.changing(simulation, call));
    }
    int began = starts;
    return service.later(
        call.getSpec().getAnnotations().getName(),
        () -> {
          if (began != starts || service.isFlaky(8)) {
            return unknown("cannot unmount");
          }
          if (!simulation.hasBug(InjectedBug.UNSTAGE_SKIPPED)) {
            simulation.note(host + " releases " + call.getInfo().getVolumeId());
            staged.remove(call.getId());
            published.removeIf(directory -> directory.startsWith(ROOT + call.getId() + "/"));
          }
          return DriverResult.getDefaultInstance();
        });
  }

  private static DriverResult unknown(String error) {
    return DriverCalls.failure(DriverResult.Failure.UNKNOWN_OUTCOME, error);
  }

  private static EngineException away(String error) {
    return EngineException.away(error, new IOException(error));
  }

  private static String directory(VolumeAssignment volume, boolean readOnly) {
    return ROOT + volume.getId() + (readOnly ? "/ro" : "/rw");
  }

  @Override
  public CompletionStage<String> reserve(VolumeAssignment volume, boolean readOnly) {
    return disabled > 0
        ? CompletableFuture.failedStage(away("the plugin is disabled"))
        : CompletableFuture.completedStage(directory(volume, readOnly));
  }

  @Override
  public CompletionStage<Void> mount(
      VolumeAssignment volume, boolean readOnly, Map<String, String> secrets) {
    SimDiskService service = simulation.disks();
    int began = starts;
    return service
        .later(volume.getName(), () -> service.withId(volume.getVolumeId()))
        .thenAccept(found -> {
          if (began != starts || disabled > 0 || service.isFlaky(10)) {
            throw away("the plugin does not answer");
          }
          Disk disk = found.orElseThrow(() -> new EngineException("no such disk"));
          service.invariant().called(disk.spec, secrets);
          if (disk.isSingleNode() && published.contains(directory(volume, !readOnly))) {
            simulation.reportViolation("%s is published twice on %s".formatted(disk, host));
          }
          mount(disk, volume.getId(), directory(volume, readOnly));
        });
  }

  /** Like a real driver, does not notice that a file system which it has staged is stale. */
  private void mount(Disk disk, String name, String directory) {
    if (!everPublished.add(directory) && simulation.hasBug(InjectedBug.MOUNT_REMEMBERED)) {
      return;
    }
    if (!staged.containsKey(name)) {
      if (disk.attaches() && !disk.attachedTo.contains(host.toString())) {
        simulation.note(host + " has no device for " + disk);
        throw new EngineException("no such device");
      }
      staged.put(name, new Staged(disk));
    }
    published.add(directory);
  }

  @Override
  public CompletionStage<Boolean> isMounted(String directory) {
    return CompletableFuture.completedStage(
        (simulation.hasBug(InjectedBug.MOUNT_REMEMBERED) ? everPublished : published)
            .contains(directory));
  }
}
