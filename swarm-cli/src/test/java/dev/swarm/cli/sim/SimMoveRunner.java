package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Container;
import dev.swarm.core.data.volume.MoveObstacles;
import dev.swarm.core.data.volume.VolumeMarks;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.orchestration.move.MoveSteps;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.v1.VolumeMark;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes the steps of the leader's MoveRunner, which blocks and therefore cannot be simulated. It
 * copies the simulated engines' volumes, and can fail before any step.
 */
final class SimMoveRunner implements CommitListener {
  private final Simulation simulation;
  private final SimManager.Process process;
  private final SimEventLoop loop;
  private final SimRandom simRandom;
  private final Set<String> running = new HashSet<>();

  SimMoveRunner(
      Simulation simulation, SimManager.Process process, SimEventLoop loop, SimRandom simRandom) {
    this.simulation = simulation;
    this.process = process;
    this.loop = loop;
    this.simRandom = simRandom;
  }

  @Override
  public void leading(boolean begins) {
    loop.execute(this::startUnattended);
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (VolumeOperations.all(snapshot).anyMatch(VolumeOperation::isTransferring)) {
      loop.execute(this::startUnattended);
    }
  }

  private void startUnattended() {
    for (VolumeOperation found : VolumeOperations.all(process.control().snapshot()).toList()) {
      if (process.leads() && found.isTransferring() && running.add(found.id())) {
        Attempt first = new Attempt(found);
        if (found.isExport()) {
          first.whenQuiet(() -> first.after(3000, first::end));
        } else {
          simulation.history().moveBegan(found.id(), found.volumes());
          first.submit(first.steps.restart(), move -> new Attempt(move).copy());
        }
      }
    }
  }

  private final class Attempt {
    private final VolumeOperation move;
    private final MoveSteps steps;
    private final Map<String, Set<Container.Write>> staged = new HashMap<>();

    Attempt(VolumeOperation move) {
      this.move = move;
      steps = MoveSteps.of(move);
    }

    void copy() {
      SimEngine destination = engine(move.destination());
      for (String name : move.volumes()) {
        if (destination != null
            && !destination.isInUse(name)
            && MoveObstacles.overwritten(
                    process.control().snapshot(), name, move.source(), move.destination())
                .filter(mark -> mark.equals(destination.marks().marks().get(name)))
                .isPresent()) {
          destination.setVolume(name, new HashSet<>(), null);
        }
      }
      if (pass(false)) {
        after(4000, () -> submit(steps.freeze(), _ -> whenQuiet(this::finish)));
      }
    }

    private void finish() {
      if (simulation.hasBug(InjectedBug.NO_LAST_PASS) || pass(true)) {
        after(500, () -> submit(steps.beginInstall(), _ -> after(200, this::install)));
      }
    }

    private boolean pass(boolean last) {
      SimEngine source = engine(move.source());
      SimEngine destination = engine(move.destination());
      for (String name : move.volumes()) {
        if (source == null
            || destination == null
            || !source.data().containsKey(name)
            || isTaken(destination, name)
            || (last && source.isInUse(name))) {
          end();
          return false;
        }
        staged.put(name, new HashSet<>(source.data().get(name)));
      }
      return true;
    }

    private static boolean isTaken(SimEngine destination, String volume) {
      return destination.hasData(volume) || destination.isInUse(volume);
    }

    private void install() {
      SimEngine source = engine(move.source());
      SimEngine destination = engine(move.destination());
      if (source == null
          || destination == null
          || move.volumes().stream().anyMatch(name -> isTaken(destination, name))) {
        end();
        return;
      }
      Snapshot state = process.control().snapshot();
      for (String name : move.volumes()) {
        VolumeMark mark = source.marks().marks().get(name);
        VolumeMark sent = mark == null ? null : VolumeMarks.sent(mark, state.index());
        source.setVolume(name, source.data().get(name), sent == null ? mark : sent);
        destination.setVolume(
            name, staged.get(name), sent == null ? null : VolumeMarks.received(sent));
      }
      staged
          .values()
          .forEach(
              writes -> simulation.history().copied(writes, state.nodeName(move.destination())));
      after(
          200,
          () ->
              submit(
                  steps.commit(),
                  _ -> {
                    simulation
                        .history()
                        .moveFinished(
                            move.id(), state.nodeName(move.destination()), simulation.elapsed());
                    end();
                  }));
    }

    private @Nullable SimEngine engine(NodeId node) {
      return simulation
          .host(node)
          .filter(SimWorkerHost::isUp)
          .map(SimWorkerHost::engine)
          .orElse(null);
    }

    void whenQuiet(Runnable next) {
      if (isOver()) {
        end();
      } else if (VolumeOperations.isQuiet(process.control().snapshot(), move)) {
        next.run();
      } else {
        loop.schedule(Duration.ofMillis(250), () -> whenQuiet(next));
      }
    }

    private boolean isOver() {
      return !process.leads() || steps.current(process.control().snapshot()).isEmpty();
    }

    void after(long millisMax, Runnable next) {
      boolean fails = simulation.faultsAreOn() && simulation.moveFails.test(simRandom);
      loop.schedule(
          simRandom.millis(1, millisMax),
          () -> (fails || isOver() ? (Runnable) this::end : next).run());
    }

    <R> void submit(Decision<R> step, Consumer<R> next) {
      process
          .control()
          .submit(step)
          .whenComplete(
              (reply, error) -> loop.execute(error == null ? () -> next.accept(reply) : this::end));
    }

    void end() {
      process
          .control()
          .submit(steps.fail("the transfer has ended"))
          .whenComplete((_, _) -> running.remove(move.id()));
    }
  }
}
