package dev.swarm.cli.sim;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.move.VolumeControl;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Verdict;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.volume.Volumes;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/** Simulates operators who move, export, import, remove and resolve volumes. */
final class VolumeWorkload {
  private final Simulation simulation;
  private final SimRandom simRandom;

  VolumeWorkload(Simulation simulation, SimRandom simRandom) {
    this.simulation = simulation;
    this.simRandom = simRandom;
  }

  /** Sends requests until the fault phase ends. */
  void begin() {
    simulation
        .time()
        .after(
            simRandom.millis(300, 4000),
            () -> {
              if (simulation.faultsAreOn()) {
                List<NodeVolume> copies = Volumes.all(simulation.invariants().newest());
                if (!copies.isEmpty()) {
                  request(simRandom.of(copies));
                }
                begin();
              }
            });
  }

  private void request(NodeVolume chosen) {
    String name = chosen.name();
    VolumeControl copy = new VolumeControl(name, chosen.node());
    NodeId other = simRandom.of(simulation.hosts()).nodeId();
    switch (simRandom.below(12)) {
      case 0 -> send("cancels the move of", copy, VolumeControl.cancel(name, chosen.node()));
      case 1 -> send("exports", copy, copy.freezeForExport(simulation.ids().next()));
      case 2 -> resolve(copy, NodeId.NONE);
      case 3 -> resolve(copy, chosen.node());
      case 4, 5 -> remove(copy, simRandom.oneIn(3));
      case 6 -> importTo(new VolumeControl(name, other));
      case 7 -> send("moves to " + other, copy, copy.move(other));
      default ->
          send(
              "moves to any node that takes it",
              copy,
              (draft, context) -> moveAnywhere(copy, draft, context));
    }
  }

  /** Most moves to a random node are refused. */
  private Verdict<VolumeOperation> moveAnywhere(
      VolumeControl copy, Snapshot draft, Decision.Context context) {
    return simulation.hosts().stream()
        .map(host -> copy.move(host.nodeId()).decide(draft, context))
        .filter(verdict -> verdict instanceof Verdict.Accepted)
        .findFirst()
        .orElseGet(() -> Verdict.reject(Refuse.precondition("no node takes it")));
  }

  private <R> void send(String what, VolumeControl copy, Decision<R> decision) {
    simulation.note(what + " " + copy);
    simulation.workload().request(decision);
  }

  private void resolve(VolumeControl copy, NodeId keep) {
    send(
        "resolves, keeping '" + keep + "',",
        copy,
        (draft, context) -> {
          simulation.invariants().volumes().operatorDecides(copy.name(), draft);
          return VolumeControl.resolve(copy.name(), keep).decide(draft, context);
        });
  }

  private void remove(VolumeControl copy, boolean force) {
    send(
        "removes",
        copy,
        (draft, context) -> {
          Optional<SimEngine> engine = idleEngine(copy);
          if (engine.isEmpty() || copy.refusalOfRemoval(draft, force).isPresent()) {
            return Verdict.accept(List.of(), after -> after);
          }
          engine.get().written().remove(copy.name());
          simulation.invariants().volumes().operatorDecides(copy.name(), draft);
          return copy.removed().decide(draft, context);
        });
  }

  private void importTo(VolumeControl copy) {
    send(
        "imports",
        copy,
        (draft, context) -> {
          Optional<SimEngine> engine =
              idleEngine(copy).filter(one -> !one.written().containsKey(copy.name()));
          if (engine.isEmpty() || copy.refusalOfImport(draft).isPresent()) {
            return Verdict.accept(List.of(), after -> after);
          }
          engine.get().written().put(copy.name(), new HashSet<>());
          simulation.invariants().volumes().operatorDecides(copy.name(), draft);
          return copy.imported().decide(draft, context);
        });
  }

  private Optional<SimEngine> idleEngine(VolumeControl copy) {
    return simulation
        .host(copy.node())
        .filter(SimWorkerHost::isUp)
        .map(SimWorkerHost::engine)
        .filter(engine -> !engine.isInUse(copy.name()));
  }
}
