package dev.swarm.cli.sim;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.loop.Rules;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.ca.RootKeeper;
import dev.swarm.manager.dispatcher.Dispatcher;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.operation.backup.BackupRunner;
import dev.swarm.manager.operation.proxy.ProxyRunner;
import dev.swarm.manager.operation.volume.ClusterVolumeRunner;
import dev.swarm.manager.operation.volume.HostPathProbe;
import dev.swarm.manager.raft.members.ColdStartDetector;
import dev.swarm.manager.raft.members.LevelKeeper;
import dev.swarm.manager.raft.members.RoleKeeper;
import dev.swarm.manager.report.alert.AlertMonitor;
import dev.swarm.manager.report.alert.QuorumAlertStore;
import dev.swarm.v1.GetContinuityResponse;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.Peer;
import docker.swarmkit.v1.WeightedPeer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/**
 * A simulated manager machine that runs the real control loop and dispatcher, and can crash and
 * restart them.
 */
final class SimManager {
  private final Simulation simulation;
  private final int index;
  private final SimReplicatedLog log;
  private final SimRandom simRandom;
  private final Clock clock;
  private final QuorumAlertStore quorumAlerts = new QuorumAlertStore(Optional.empty());
  private Duration ahead; // clock offset from the true time
  private Duration leaped = Duration.ZERO; // calendar time that the simulation skipped
  private Optional<Process> process = Optional.empty();
  private boolean up;
  private boolean certified = true; // whether it believes it has the manager role
  private boolean entering;

  SimManager(Simulation simulation, int index, SimReplicatedLog log, SimRandom simRandom) {
    this.simulation = simulation;
    this.index = index;
    this.log = log;
    this.simRandom = simRandom;
    ahead =
        simulation.has(Feature.SKEWED_CLOCKS)
            ? simRandom.millis(0, 3000).minusMillis(1500)
            : Duration.ZERO;
    clock =
        new Clock() {
          @Override
          public Instant now() {
            return simulation.time().now().plus(ahead).plus(leaped);
          }

          @Override
          public long nanoTime() {
            return simulation.time().nanoTime();
          }
        };
  }

  int index() {
    return index;
  }

  Optional<Process> process() {
    return process;
  }

  void start() {
    up = true;
    if (process.isEmpty() && certified) {
      begin();
    }
  }

  private void begin() {
    simulation.note("m" + index + " starts");
    Process started = new Process();
    process = Optional.of(started);
    started.start();
  }

  String name() {
    return log.id();
  }

  NodeId nodeId() {
    return simulation
        .host("host-" + index)
        .filter(host -> host.role() == NodeRole.MANAGER)
        .map(SimWorkerHost::nodeId)
        .orElseGet(() -> new NodeId(name()));
  }

  void followRole() {
    simulation
        .time()
        .after(
            simRandom.millis(200, 1500),
            () -> {
              followLog();
              followRole();
            });
  }

  /** Acts like the daemon after a role change or a removal from the Raft group. */
  private void followLog() {
    if (!up) {
      return;
    }
    boolean votes = simulation.raft().votes(index);
    if (process.isPresent()
        && !votes
        && !entering
        && !simulation.hasBug(InjectedBug.DEAD_MANAGER)) {
      simulation.note("m" + index + " is out of the log");
      end();
    }
    Optional<Process> leader =
        simulation.managers().stream()
            .flatMap(manager -> manager.process().stream())
            .filter(Process::leads)
            .findFirst();
    Optional<Node> self = leader.flatMap(one -> one.control().snapshot().nodes().find(nodeId()));
    if (self.isEmpty()) {
      return;
    }
    certified = self.get().role() == NodeRole.MANAGER;
    if (!certified && process.isPresent()) {
      end();
    } else if (certified && process.isEmpty()) {
      if (!votes) {
        log.forget();
      }
      entering = !votes;
      begin();
    } else if (entering) {
      entering = !votes;
      if (entering) {
        leader.get().enter(new ReplicatedLog.Peer(log.id(), Simulation.address(index)));
      }
    }
  }

  private void end() {
    process.ifPresent(Process::kill);
    process = Optional.empty();
    entering = false;
    log.crash(false);
  }

  /**
   * @param powerless whether unsynced log entries can be lost
   */
  void crash(boolean powerless) {
    process.ifPresent(running -> {
      simulation.note("m" + index + (powerless ? " loses its power" : " crashes"));
      up = false;
      process = Optional.empty();
      running.kill();
      log.crash(powerless);
    });
  }

  void leap(Duration span) {
    leaped = leaped.plus(span);
  }

  void setClock(Duration aheadOfTrueTime) {
    ahead = aheadOfTrueTime;
  }

  /** Suspends all of the manager's threads, including Raft, for {@code length}. */
  void stall(Duration length) {
    starve(length);
    log.stall(length);
    partition(length, false, false);
  }

  /** Stalls the event loops for {@code length}, while the Raft log keeps working. */
  void starve(Duration length) {
    process.ifPresent(running -> running.loops.forEach(loop -> loop.stall(length)));
  }

  /**
   * Partitions this manager from the others for {@code length}. {@code canSend} keeps the outgoing
   * direction open, and {@code canReceive} the incoming one.
   */
  void partition(Duration length, boolean canSend, boolean canReceive) {
    for (SimManager other : simulation.managers()) {
      if (other != this && !canSend) {
        simulation.network().cut(new SimNetwork.DirectedLink(index, other.index), length);
      }
      if (other != this && !canReceive) {
        simulation.network().cut(new SimNetwork.DirectedLink(other.index, index), length);
      }
    }
  }

  /** One run of the manager process, holding all the state that a crash loses. */
  final class Process {
    private final List<SimEventLoop> loops = new ArrayList<>();
    private final List<Runnable> deathListeners = new ArrayList<>();
    private final ControlLoop control;
    private final Dispatcher dispatcher;
    private final SimEventLoop port;
    private final SimApi api;
    private final List<CommitListener> keepers = new ArrayList<>();
    private Optional<RoleKeeper> roles = Optional.empty();
    private Optional<ColdStartDetector> coldStart = Optional.empty();
    private boolean alive = true;
    private boolean leads;

    private Process() {
      Rules sound = Controllers.ALL;
      port = loop();
      control = new ControlLoop(log, loop(), clock, simulation.ids(), simulation.plan(sound));
      dispatcher =
          new Dispatcher(
              control,
              loop(),
              clock,
              simulation.ids(),
              this::peers,
              this::caughtUp,
              new SimSecretDriver(simulation));

      control.listen(dispatcher);
      control.listen(dispatcher.heard());
      control.listen(new SimMoveRunner(simulation, this, loop(), simRandom.split()));
      control.listen(new ClusterVolumeRunner(control, dispatcher.requests(), nodeId(), port));
      if (simulation.has(Feature.ROLE_CHANGES)) {
        RoleKeeper keeper =
            new RoleKeeper(log, control, loop(), log.id(), dispatcher::managersChanged);
        control.listen(keeper);
        keepers.add(keeper);
        roles = Optional.of(keeper);
      }
      if (simulation.setup().featureLevel() < FeatureLevel.MINIMUM) {
        // Only the script's `upgrade` raises the level further.
        control.listen(
            new LevelKeeper(
                log,
                control,
                loop(),
                log.id(),
                FeatureLevel.MINIMUM,
                _ -> CompletableFuture.completedStage(FeatureLevel.MINIMUM)));
      }
      if (simulation.setup().detectsColdStarts()) {
        coldStart =
            Optional.of(
                new ColdStartDetector(log, control, loop(), clock, log.id(), this::continuityOf));
        coldStart.ifPresent(control::listen);
      }
      RootKeeper roots =
          new RootKeeper(simulation.rotationRequests(control), loop(), simulation.roots());
      control.listen(roots);
      keepers.add(roots);
      SimBackupHost backupHost = new SimBackupHost(simulation, control, simulation.repository());
      BackupRunner backups = new BackupRunner(backupHost.requests(), backupHost, port, clock);
      control.listen(backups);
      control.listen(new HostPathProbe(control, new SimHostPaths(simulation).agents(), port));
      SimProxyHost proxy = new SimProxyHost(port, clock);
      control.listen(new ProxyRunner(control, proxy, port, clock));
      api = new SimApi(simulation, this, log, backups, proxy, clock);
      control.listen(
          new AlertMonitor(
              control,
              log,
              () -> CompletableFuture.completedStage(api.diagnose(this::reaches)),
              new SimWebhooks(simulation),
              quorumAlerts,
              port,
              clock));
      control.listen(
          new CommitListener() {
            @Override
            public void committed(Snapshot snapshot, List<Delta> deltas) {}

            // Unlike Ratis, the simulated log announces only the leader of a new term.
            @Override
            public void current() {
              coldStart.ifPresent(detector -> detector.leadership(log.leadership()));
            }

            @Override
            public void leading(boolean now) {
              if (now) {
                simulation.countLeaderChange();
              }
              simulation.note("m" + index + (now ? " leads" : " leads no more"));
              leads = now;
            }
          });
    }

    private boolean reaches(SimManager other) {
      return !simulation.network().isCut(new SimNetwork.DirectedLink(index, other.index));
    }

    private CompletionStage<GetContinuityResponse> continuityOf(ReplicatedLog.Peer peer) {
      SimManager other = simulation.manager(peer.id()).orElseThrow();
      CompletableFuture<GetContinuityResponse> answer = new CompletableFuture<>();
      other
          .process
          .filter(_ -> reaches(other))
          .flatMap(asked -> asked.coldStart)
          .map(ColdStartDetector::continuity)
          .ifPresent(reply -> port.schedule(simRandom.millis(0, 50), () -> answer.complete(reply)));
      port.schedule(
          Duration.ofSeconds(2), () -> answer.completeExceptionally(new TimeoutException()));
      return answer;
    }

    private void enter(ReplicatedLog.Peer peer) {
      roles.ifPresent(keeper -> keeper.enter(peer));
    }

    /** Simulates waiting for received messages to be handled, which takes at most 50 ms. */
    private CompletionStage<Void> caughtUp() {
      CompletableFuture<Void> received = new CompletableFuture<>();
      simulation.time().after(simRandom.millis(0, 50), () -> received.complete(null));
      return received;
    }

    private SimEventLoop loop() {
      SimEventLoop loop = new SimEventLoop(simulation, simRandom.split());
      loops.add(loop);
      return loop;
    }

    private void start() {
      try {
        log.start(control.stateMachine());
      } catch (IOException e) {
        simulation.reportException(e);
      }
    }

    private List<WeightedPeer> peers() {
      return log.peers().stream()
          .map(peer ->
              WeightedPeer.newBuilder()
                  .setPeer(
                      Peer.newBuilder()
                          .setNodeId(simulation.manager(peer.id()).orElseThrow().nodeId().value())
                          .setAddr(peer.address()))
                  .setWeight(10)
                  .build())
          .toList();
    }

    private void kill() {
      alive = false;
      loops.forEach(SimEventLoop::kill);
      List.copyOf(deathListeners).forEach(Runnable::run);
      deathListeners.clear();
    }

    /** Queues a client request on the process's own event loop, so that a stall delays it. */
    void arrives(Runnable request) {
      port.execute(request);
    }

    void atDeath(Runnable task) {
      deathListeners.add(task);
    }

    void forgetAtDeath(Runnable task) {
      deathListeners.remove(task);
    }

    /** Returns the stateful components, for the memory leak check. */
    List<Object> parts() {
      return List.of(control, dispatcher, keepers);
    }

    /**
     * Returns the components that the leak check skips. A former leader's dispatcher keeps one old
     * state until it leads again, which is not a leak.
     */
    List<Object> idle() {
      return leads ? List.of() : List.of(dispatcher);
    }

    int timers() {
      return loops.stream().mapToInt(SimEventLoop::timers).sum();
    }

    boolean isAlive() {
      return alive;
    }

    /** Returns whether this process believes it is the leader, and so accepts requests. */
    boolean leads() {
      return leads;
    }

    SimApi api() {
      return api;
    }

    ControlLoop control() {
      return control;
    }

    Dispatcher dispatcher() {
      return dispatcher;
    }
  }

  Instant now() {
    return clock.now();
  }
}
