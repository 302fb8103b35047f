package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Container;
import dev.swarm.core.data.csi.Disks;
import dev.swarm.core.data.csi.DriverCalls;
import dev.swarm.v1.DriverCall;
import dev.swarm.v1.DriverResult;
import dev.swarm.v1.DriverResult.Failure;
import docker.swarmkit.v1.Topology;
import docker.swarmkit.v1.VolumeAccessMode;
import docker.swarmkit.v1.VolumeSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The storage system behind two CSI drivers. The driver {@code disks} attaches its volumes, at most
 * {@link #PER_NODE} to a machine, and {@code shares} has no attach step. Like a real service, it
 * finishes a call whose caller has died, and aborts a second call for the same volume meanwhile.
 */
final class SimDiskService {
  static final String DISKS = "disks";
  static final String SHARES = "shares";
  static final int PER_NODE = 3;

  /** A machine of another swarm that has the same storage account. */
  static final String OTHER_SWARM = "other-swarm";

  /** One volume. The service knows a machine by its host name. */
  static final class Disk {
    final String id;
    final VolumeSpec spec;
    final Set<String> attachedTo = new TreeSet<>();
    final Set<Container.Write> writes = new HashSet<>();

    private Disk(String id, VolumeSpec spec) {
      this.id = id;
      this.spec = spec;
    }

    boolean attaches() {
      return spec.getDriver().getName().equals(DISKS);
    }

    boolean isSingleNode() {
      return spec.getAccessMode().getScope() == VolumeAccessMode.Scope.SINGLE_NODE;
    }

    List<Topology> zones() {
      return spec.getAccessibilityRequirements().getRequisiteList();
    }

    boolean isInZoneOf(SimWorkerHost host) {
      return zones().isEmpty() || zones().contains(zone(host));
    }

    /** Whether the access mode forbids two tasks together. */
    boolean forbids(boolean firstWrites, boolean secondWrites, boolean sameHost) {
      VolumeAccessMode.Sharing sharing = spec.getAccessMode().getSharing();
      return (isSingleNode() && !sameHost)
          || sharing == VolumeAccessMode.Sharing.NONE
          || (sharing == VolumeAccessMode.Sharing.ONE_WRITER && firstWrites && secondWrites);
    }

    @Override
    public String toString() {
      return id;
    }
  }

  private final Simulation simulation;
  private final SimRandom random;
  private final ClusterVolumeInvariant invariant;
  private final Map<String, Disk> byName = new TreeMap<>();
  private final Set<String> busy = new HashSet<>();
  private final List<String> failing = new ArrayList<>();
  private final Map<String, Duration> hangsUntil = new TreeMap<>();
  private int created;

  /** Receives each of the leader's calls when a plugin begins it. */
  Consumer<DriverCall> onCall = _ -> {};

  SimDiskService(Simulation simulation, SimRandom random) {
    this.simulation = simulation;
    this.random = random;
    invariant = new ClusterVolumeInvariant(simulation);
  }

  static Topology zone(SimWorkerHost host) {
    return Topology.newBuilder().putSegments("zone", host.index() % 3 == 2 ? "b" : "a").build();
  }

  ClusterVolumeInvariant invariant() {
    return invariant;
  }

  Optional<Disk> named(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  Optional<Disk> withId(String id) {
    return byName.values().stream().filter(disk -> disk.id.equals(id)).findFirst();
  }

  Stream<Disk> attachedTo(SimWorkerHost host) {
    return byName.values().stream().filter(disk -> disk.attachedTo.contains(host.toString()));
  }

  /** Makes the service refuse all calls for a volume. */
  void fail(String volume, Duration length) {
    failing.add(volume);
    simulation.time().after(length, () -> failing.remove(volume));
  }

  /** Delays the calls for a volume until the time is over. */
  void hang(String volume, Duration length) {
    hangsUntil.put(volume, simulation.elapsed().plus(length));
  }

  boolean isFlaky(int oneIn) {
    return simulation.has(Feature.FLAKY_DRIVERS) && simulation.faultsAreOn() && random.oneIn(oneIn);
  }

  /** Completes with the step's result after the time that a call for the volume takes. */
  <T> CompletionStage<T> later(String volume, Supplier<T> step) {
    Duration hang = hangsUntil.getOrDefault(volume, Duration.ZERO).minus(simulation.elapsed());
    Duration delay = isFlaky(8) ? random.millis(1000, 20_000) : random.millis(5, 400);
    CompletableFuture<Boolean> due = new CompletableFuture<>();
    simulation.time().after(hang.isPositive() ? hang.plus(delay) : delay, () -> due.complete(true));
    return due.thenApply(_ -> step.get());
  }

  CompletionStage<DriverResult> call(DriverCall call) {
    String name = call.getSpec().getAnnotations().getName();
    invariant.called(call.getSpec(), call.getSecretsMap());
    if (!busy.add(name)) {
      return CompletableFuture.completedStage(
          DriverCalls.failure(Failure.UNKNOWN_OUTCOME, "an operation is pending"));
    }
    return later(
        name,
        () -> {
          busy.remove(name);
          DriverResult result =
              failing.contains(name) || isFlaky(8)
                  ? DriverCalls.failure(Failure.REFUSED, "the quota is exceeded")
                  : carryOut(call);
          simulation.note(
              "%s %s %s %s"
                  .formatted(call.getKind(), name, call.getDriverNodeId(), result.getError()));
          return isFlaky(8)
              ? DriverCalls.failure(Failure.UNKNOWN_OUTCOME, "the answer was lost")
              : result;
        });
  }

  private DriverResult carryOut(DriverCall call) {
    Optional<Disk> disk = withId(call.getInfo().getVolumeId());
    return switch (call.getKind()) {
      case CREATE -> create(Disks.name(call.getSpec()), call.getSpec());
      case DELETE -> disk.map(found -> delete(found, call.getDriverNodeId())).orElse(success());
      case ATTACH ->
          call.getAttaches()
              ? disk.map(found -> attach(found, call.getDriverNodeId()))
                  .orElse(DriverCalls.failure(Failure.REFUSED, "no such disk"))
              : success();
      case DETACH -> {
        disk.ifPresent(found -> detach(found, call.getDriverNodeId()));
        yield success();
      }
      case RELEASE, UNRECOGNIZED -> throw new AssertionError("not a controller call: " + call);
    };
  }

  private static DriverResult success() {
    return DriverResult.getDefaultInstance();
  }

  private DriverResult create(String name, VolumeSpec spec) {
    Disk disk = byName.computeIfAbsent(name, _ -> new Disk(name + "#" + ++created, spec));
    if (!disk.spec.getDriver().equals(spec.getDriver())
        || !disk.spec.getAccessMode().equals(spec.getAccessMode())) {
      return DriverCalls.failure(Failure.REFUSED, "a different volume has this name");
    }
    DriverResult.Builder result = DriverResult.newBuilder().setAttaches(disk.attaches());
    result.getInfoBuilder().setVolumeId(disk.id).addAllAccessibleTopology(disk.zones());
    return result.build();
  }

  /** Like Hetzner's driver, deletes an attached single-node disk, unless a trial attach fails. */
  private DriverResult delete(Disk disk, String trialMachine) {
    boolean checks = !trialMachine.isEmpty() || !disk.isSingleNode();
    if (checks && !Set.of(trialMachine).containsAll(disk.attachedTo)) {
      return DriverCalls.failure(Failure.CONFLICT, "the disk is attached");
    }
    byName.remove(Disks.name(disk.spec));
    return success();
  }

  private DriverResult attach(Disk disk, String machine) {
    SimWorkerHost host = simulation.host(machine).orElseThrow();
    if (!disk.isInZoneOf(host)) {
      simulation.reportViolation("%s is attached outside its zone, to %s".formatted(disk, host));
    }
    if (disk.attachedTo.contains(machine)) {
      return success();
    }
    if (disk.isSingleNode() && !disk.attachedTo.isEmpty()) {
      if (!disk.attachedTo.contains(OTHER_SWARM)) {
        invariant.attachedTwice(disk, host);
      }
      return DriverCalls.failure(Failure.CONFLICT, "the disk is attached to another machine");
    }
    if (attachedTo(host).count() >= PER_NODE) {
      return DriverCalls.failure(Failure.REFUSED, "the machine has no free device");
    }
    disk.attachedTo.add(machine);
    return success();
  }

  private void detach(Disk disk, String machine) {
    if (machine.isEmpty()) {
      simulation.reportViolation(disk + " " + ClusterVolumeInvariant.NO_NODE);
      return;
    }
    SimWorkerHost host = simulation.host(machine).orElseThrow();
    invariant.detaching(disk, host);
    if (disk.attachedTo.remove(machine)) {
      host.engine().plugins().lose(disk);
    }
  }
}
