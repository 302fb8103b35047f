package dev.swarm.cli.sim;

import dev.swarm.cli.sim.SimCsiHost.Bind;
import dev.swarm.cli.sim.SimDiskService.Disk;
import dev.swarm.cli.sim.outcome.Consents;
import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.core.model.Node;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.VolumeSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Reports what a real disk service or file system would punish. */
final class ClusterVolumeInvariant implements InvariantChecker.Invariant {
  static final String TWICE = "is attached to a second machine";
  static final String NO_NODE = "is detached from all machines";
  static final String STILL_STAGED = "is detached from a connected node that has it mounted";
  static final String NOT_FENCED = "is taken from a task that must stop first";
  static final String EMPTY = "starts on an empty directory";
  static final String STALE = "starts on a stale mount";
  static final String SHARED = "breaks the sharing mode";

  /** A call can take this long from the leader's decision to its effect. */
  private static final Duration IN_FLIGHT = Duration.ofSeconds(30);

  private final Simulation simulation;

  /** When each host's node was last Down or removed. */
  private final Map<SimWorkerHost, Duration> lastLost = new HashMap<>();

  /** The tasks that a lost node may run until it returns, although their volume has left. */
  private final Set<Abandoned> abandoned = new HashSet<>();

  private record Abandoned(String task, String diskId, String boot) {}

  ClusterVolumeInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    simulation.hosts().stream()
        .filter(host -> isLost(before, host))
        .forEach(host -> lastLost.put(host, simulation.elapsed()));
  }

  private static boolean isLost(Snapshot state, SimWorkerHost host) {
    return state.cluster().isPresent()
        && state.nodes().find(host.nodeId()).map(Node::isDown).orElse(true);
  }

  private boolean wasJustLost(SimWorkerHost host) {
    return isLost(simulation.invariants().newest(), host)
        || (lastLost.containsKey(host)
            && lastLost.get(host).plus(IN_FLIGHT).compareTo(simulation.elapsed()) > 0);
  }

  void called(VolumeSpec spec, Map<String, String> secrets) {
    if (!spec.getSecretsList().stream().allMatch(one -> secrets.containsKey(one.getKey()))) {
      simulation.reportViolation("a call lacks a secret of " + spec.getAnnotations().getName());
    }
  }

  /** The service refuses, which is how the managers learn of an attachment that they forgot. */
  void attachedTwice(Disk disk, SimWorkerHost host) {
    if (!mayHaveForgotten()) {
      simulation.reportViolation(
          "%s %s, %s, beside %s".formatted(disk, TWICE, host, disk.attachedTo));
    }
  }

  /** Whether the managers' records may lack an attachment. */
  boolean mayHaveForgotten() {
    return simulation
        .commandsSince(Duration.ZERO)
        .anyMatch(one ->
            one.is("swarm restore", "swarm init")
                || (one.is("swarm volume rm") && one.line().has("force")));
  }

  void detaching(Disk disk, SimWorkerHost host) {
    List<Bind> users = host.engine().binds().filter(bind -> bind.reaches(disk)).toList();
    if (!wasJustLost(host)) {
      if (!users.isEmpty() || (disk.attaches() && host.engine().plugins().hasStaged(disk))) {
        simulation.reportViolation("%s %s: %s".formatted(disk, STILL_STAGED, host));
      }
      return;
    }
    users.stream()
        .filter(user -> !mayBeAbandoned(disk, user))
        .forEach(user -> simulation.reportViolation("%s %s: %s".formatted(disk, NOT_FENCED, user)));
    if (host.isUp() || !users.isEmpty()) {
      Stream.concat(
              host.engine().tasks().stream(),
              simulation
                  .invariants()
                  .newest()
                  .tasksOnInOrder(host.nodeId())
                  .map(task -> task.id().value()))
          .forEach(task -> abandoned.add(new Abandoned(task, disk.id, host.bootId())));
    }
  }

  private boolean mayBeAbandoned(Disk disk, Bind user) {
    if (wasDeclaredOff(user.host())) {
      return true;
    }
    return user.task().getServiceAnnotations().containsLabels("dev.swarm.on-disconnect")
        ? !new AtMostOneTaskInvariant(simulation).covers(user.task())
        : !user.writes() || acceptsTheRisk(disk, user);
  }

  /** Below feature level 12, any driver that can detach may cut a writer off. */
  private boolean acceptsTheRisk(Disk disk, Bind user) {
    Duration from = simulation.elapsed().minus(IN_FLIGHT);
    return (disk.attaches() && simulation.history().mayBeUnsafe(from, simulation.elapsed()))
        || new Consents(simulation.history())
            .hasOwnDelay(user.task().getServiceAnnotations().getName(), from, simulation.elapsed());
  }

  /** Whether the operator has removed the node, or has drained it while it was Down. */
  private boolean wasDeclaredOff(SimWorkerHost host) {
    return simulation
        .invariants()
        .newest()
        .nodes()
        .find(host.nodeId())
        .map(_ ->
            simulation
                .commandsSince(Duration.ZERO)
                .anyMatch(command -> drainsDuringOutage(command, host)))
        .orElse(true);
  }

  private boolean drainsDuringOutage(Operation command, SimWorkerHost host) {
    return command.mentions(host.toString())
        && (command.is("swarm node drain", "swarm node maintain")
            || command.line().values("availability").contains("drain"))
        && simulation
            .history()
            .events(command.began().minus(IN_FLIGHT), command.ended())
            .anyMatch(fault -> fault.line().isFault());
  }

  private boolean isAbandoned(Bind bind) {
    return abandoned.contains(
        new Abandoned(bind.task().getId(), bind.diskId(), bind.host().bootId()));
  }

  void started(Bind bind) {
    if (bind.staged().isEmpty()) {
      simulation.reportViolation("%s %s instead of %s".formatted(bind, EMPTY, bind.diskId()));
      return;
    }
    Disk disk = bind.staged().get().disk;
    if (isAbandoned(bind)) {
      return;
    }
    if (!bind.reaches(disk)) {
      simulation.reportViolation("%s %s of %s".formatted(bind, STALE, disk));
    }
    simulation.hosts().stream()
        .flatMap(host -> host.engine().binds())
        .filter(other -> other.reaches(disk) && !isAbandoned(other))
        .filter(other -> !other.task().getId().equals(bind.task().getId()))
        .filter(other -> disk.forbids(bind.writes(), other.writes(), bind.host() == other.host()))
        .forEach(other ->
            simulation.reportViolation(
                "%s %s of %s, beside %s".formatted(bind, SHARED, disk, other)));
  }
}
