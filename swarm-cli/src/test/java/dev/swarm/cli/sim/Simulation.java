package dev.swarm.cli.sim;

import dev.swarm.core.loop.Rules;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.plan.Requests;
import dev.swarm.core.port.IdSource;
import dev.swarm.core.sim.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One deterministic simulation run of a cluster, driven by a seed. It injects faults for a while,
 * then stops them, and requires the cluster to converge to its desired state within a time limit.
 */
final class Simulation {
  static final Duration SETTLE_WITHIN = Duration.ofMinutes(12);

  /** The control loop counts as idle after this time without a new entry. */
  private static final Duration QUIET = Duration.ofSeconds(30);

  /** A stable leader must exist this long after the faults stop. */
  private static final Duration ELECTED_WITHIN = Duration.ofMinutes(1);

  private static final int EVENTS_MAX = 3_000_000;

  private final long seed;
  private final Set<InjectedBug> bugs;
  private final Optional<ExceptionInjector> exceptionInjector;
  private int timesLed;
  private final VirtualTime time = new VirtualTime();
  private final SimulationTrace simulationTrace = new SimulationTrace();
  private final SimRandom ids;
  private final EnabledFaults enabledFaults;
  private final FakeCertificateAuthority fakeCertificateAuthority = new FakeCertificateAuthority();
  private final SimNetwork network;
  private final SimRaftGroup raft;
  private final List<SimManager> managers = new ArrayList<>();
  private final List<SimWorkerHost> hosts = new ArrayList<>();
  private final InvariantChecker invariants;
  private final RandomWorkload randomWorkload;
  private final FaultInjector faultInjector;
  private final Duration faultPhaseLength;
  private final Optional<NetworkSpecGenerator> networks;
  private final Optional<LinearizabilityClients> clients;
  private final Optional<SingleFaultScenario> drill;
  private final Optional<StatefulSpecGenerator> statefulSpecs;
  private final Optional<DrainWorkload> drains;
  private final Optional<DeployWorkload> deploys;
  private final Optional<VolumeWorkload> volumeRequests;
  private final Optional<CanaryWorkload> canaries;
  private final Optional<ScheduleWorkload> schedules;
  private long idsDrawn;
  private boolean calm;
  private boolean drillBegun;
  private @Nullable AssertionError failure;

  private enum Kind {
    USUAL,
    WITH_CLIENTS,
    STATEFUL,
    WITH_DRAINS,
    WITH_DEPLOYS,
    WITH_CANARIES,
    WITH_SCHEDULES,
    WITH_VOLUME_REQUESTS,
    LASTING
  }

  Simulation(long seed, InjectedBug... bugs) {
    this(seed, set(bugs), Optional.empty(), Kind.USUAL);
  }

  private static Set<InjectedBug> set(InjectedBug... bugs) {
    return bugs.length == 0 ? Set.of() : EnumSet.of(bugs[0], bugs);
  }

  /** Creates a run with concurrent clients whose history is checked for linearizability. */
  static Simulation withClients(long seed, InjectedBug... bugs) {
    return new Simulation(seed, set(bugs), Optional.empty(), Kind.WITH_CLIENTS);
  }

  /**
   * Creates a run with volumes and reschedule delays, which ends with a {@link
   * SingleFaultScenario}.
   */
  static Simulation stateful(long seed, InjectedBug... bugs) {
    return new Simulation(seed, set(bugs), Optional.empty(), Kind.STATEFUL);
  }

  /** Creates a run in which the leader changes during drains, restarts and rebalances. */
  static Simulation withDrains(long seed, InjectedBug... bugs) {
    return new Simulation(seed, set(bugs), Optional.empty(), Kind.WITH_DRAINS);
  }

  /** Creates a run with canary updates, among drains, restarts and rebalances. */
  static Simulation withCanaries(long seed, InjectedBug... bugs) {
    return new Simulation(seed, set(bugs), Optional.empty(), Kind.WITH_CANARIES);
  }

  /** Creates a run with concurrent stack deploys, during which the leader changes. */
  static Simulation withDeploys(long seed, InjectedBug... bugs) {
    return new Simulation(seed, set(bugs), Optional.empty(), Kind.WITH_DEPLOYS);
  }

  /**
   * Creates a run with volumes and every kind of request that can affect them: jobs, mount changes,
   * deploys, drains, rebalances, and the volume commands.
   */
  static Simulation withVolumeRequests(long seed, InjectedBug... bugs) {
    return new Simulation(seed, set(bugs), Optional.empty(), Kind.WITH_VOLUME_REQUESTS);
  }

  /** Creates a run in which the managers' clocks leap through a year of scheduled jobs. */
  static Simulation withSchedules(long seed, InjectedBug... bugs) {
    return new Simulation(seed, set(bugs), Optional.empty(), Kind.WITH_SCHEDULES);
  }

  /** Creates a run for {@link #soak}, with most kinds of fault enabled. */
  static Simulation forSoak(long seed) {
    return new Simulation(seed, Set.of(), Optional.empty(), Kind.LASTING);
  }

  Simulation(long seed, ExceptionInjector exceptionInjector) {
    this(seed, Set.of(), Optional.of(exceptionInjector), Kind.USUAL);
  }

  private Simulation(
      long seed, Set<InjectedBug> bugs, Optional<ExceptionInjector> exceptionInjector, Kind kind) {
    this.seed = seed;
    this.bugs = bugs;
    this.exceptionInjector = exceptionInjector;
    boolean allRequests = kind == Kind.WITH_VOLUME_REQUESTS;
    SimRandom simRandom = SimRandom.of(seed);
    ids = simRandom.split();
    SimRandom drawing = simRandom.split();
    enabledFaults =
        kind == Kind.LASTING || kind == Kind.WITH_SCHEDULES
            ? EnabledFaults.draw(drawing, 70, false)
            : EnabledFaults.draw(drawing, kind == Kind.STATEFUL || allRequests);
    network = new SimNetwork(this, simRandom.split());
    raft = new SimRaftGroup(this, simRandom.split());
    invariants = new InvariantChecker(this);
    int drawn = simRandom.of(List.of(1, 1, 3));
    int voters =
        kind == Kind.USUAL || kind == Kind.STATEFUL
            ? drawn
            : 3; // a single manager is never replaced as leader
    for (int i = 0; i < voters; i++) {
      managers.add(new SimManager(this, i, raft.join(i), simRandom.split()));
    }
    int workers =
        kind == Kind.STATEFUL || kind == Kind.WITH_DRAINS || allRequests
            ? 2 + simRandom.below(4)
            : 1 + simRandom.below(5);
    for (int i = 0; i < workers; i++) {
      hosts.add(new SimWorkerHost(this, i, new NodeId(nextId()), simRandom.split()));
    }
    faultPhaseLength = simRandom.millis(20_000, 90_000);
    randomWorkload = new RandomWorkload(this, simRandom.split());
    faultInjector = new FaultInjector(this, simRandom.split());
    SimRandom wishes = simRandom.split();
    networks =
        wishes.percent(60) ? Optional.of(new NetworkSpecGenerator(wishes)) : Optional.empty();
    clients =
        kind == Kind.WITH_CLIENTS
            ? Optional.of(new LinearizabilityClients(this, simRandom.split()))
            : Optional.empty();
    SingleFaultScenario.Kind[] drills = SingleFaultScenario.Kind.values();
    drill =
        kind == Kind.STATEFUL
            ? Optional.of(
                new SingleFaultScenario(
                    this, simRandom.split(), drills[Math.floorMod(seed, drills.length)]))
            : Optional.empty();
    statefulSpecs =
        drill.isPresent() || allRequests || (kind == Kind.WITH_DRAINS && seed % 2 == 0)
            ? Optional.of(new StatefulSpecGenerator(simRandom.split(), allRequests))
            : Optional.empty();
    drains =
        kind == Kind.WITH_DRAINS || kind == Kind.WITH_CANARIES || (allRequests && seed % 3 != 0)
            ? Optional.of(new DrainWorkload(this, simRandom.split()))
            : Optional.empty();
    deploys =
        kind == Kind.WITH_DEPLOYS || (allRequests && seed % 2 == 0)
            ? Optional.of(new DeployWorkload(this, simRandom.split()))
            : Optional.empty();
    volumeRequests =
        allRequests ? Optional.of(new VolumeWorkload(this, simRandom.split())) : Optional.empty();
    canaries =
        kind == Kind.WITH_CANARIES
            ? Optional.of(new CanaryWorkload(this, simRandom.split()))
            : Optional.empty();
    canaries.ifPresent(workload -> invariants.add(new CanaryInvariant(this, workload)));
    deploys.ifPresent(workload -> invariants.add(new DeployInvariant(this, workload)));
    schedules =
        kind == Kind.WITH_SCHEDULES
            ? Optional.of(new ScheduleWorkload(this, simRandom.split()))
            : Optional.empty();
  }

  /** Whether the cluster has the newest feature level, instead of the first. */
  boolean hasNewestFeatures() {
    return schedules.isPresent()
        || statefulSpecs.isPresent()
        || drains.isPresent()
        || deploys.isPresent();
  }

  Optional<StatefulSpecGenerator> statefulSpecs() {
    return statefulSpecs;
  }

  Optional<VolumeWorkload> volumeRequests() {
    return volumeRequests;
  }

  Optional<NetworkSpecGenerator> networks() {
    return networks;
  }

  boolean hasBegunDrill() {
    return drillBegun;
  }

  boolean hasClients() {
    return clients.isPresent();
  }

  /**
   * Returns whether no fault affects the workers or their connection to the leader. Runs with
   * clients always partition the managers.
   */
  boolean workersAreFaultFree() {
    return !hasClients() && enabledFaults.spareWorkers();
  }

  /**
   * Returns the on-disconnect check, if this kind of run uses it and its faults permit the
   * guarantee.
   */
  Optional<AtMostOneTaskInvariant> atMostOneTaskInvariant() {
    boolean canPromise =
        !enabledFaults.agentsDie() && !enabledFaults.stalls() && !enabledFaults.enginesFail();
    // The fence also stops tasks during starvation, a long heartbeat period or a drill's partition.
    boolean withVolumes =
        drill.filter(one -> one.kind() == SingleFaultScenario.Kind.POWER_LOSS).isPresent()
            && !enabledFaults.starvation()
            && !enabledFaults.periodChanges();
    return (clients.isPresent() || withVolumes) && canPromise
        ? Optional.of(new AtMostOneTaskInvariant(this))
        : Optional.empty();
  }

  VirtualTime time() {
    return time;
  }

  EnabledFaults faults() {
    return enabledFaults;
  }

  FakeCertificateAuthority roots() {
    return fakeCertificateAuthority;
  }

  SimNetwork network() {
    return network;
  }

  SimRaftGroup raft() {
    return raft;
  }

  InvariantChecker invariants() {
    return invariants;
  }

  RandomWorkload workload() {
    return randomWorkload;
  }

  List<SimWorkerHost> hosts() {
    return hosts;
  }

  boolean isHost(NodeId id) {
    return host(id).isPresent();
  }

  Optional<SimWorkerHost> host(NodeId id) {
    return hosts.stream().filter(host -> host.nodeId().equals(id)).findFirst();
  }

  List<SimManager> managers() {
    return managers;
  }

  SimManager manager(int index) {
    return managers.get(index);
  }

  static String address(int manager) {
    return "10.0.1." + manager + ":2377";
  }

  int managerAt(String address) {
    return Integer.parseInt(address.substring("10.0.1.".length(), address.indexOf(':')));
  }

  List<String> addresses() {
    return managers.stream().map(manager -> address(manager.index())).toList();
  }

  boolean answers(int manager, String address) {
    return hosts.stream()
        .filter(host -> host.address().equals(address))
        .anyMatch(
            host ->
                host.isPowered()
                    && !network.isCut(new SimNetwork.WorkerManagerPair(host.index(), manager)));
  }

  IdSource ids() {
    return this::nextId;
  }

  private String nextId() {
    idsDrawn++;
    return String.format(java.util.Locale.ROOT, "%06x%04d", ids.below(1 << 24), idsDrawn % 10_000);
  }

  boolean hasBug(InjectedBug injectedBug) {
    return bugs.contains(injectedBug);
  }

  Rules plan(Rules sound) {
    Rules planned = exceptionInjector.map(fault -> fault.in(sound)).orElse(sound);
    for (InjectedBug injectedBug : bugs) {
      planned = injectedBug.injectInto(planned);
    }
    return planned;
  }

  Requests rotationRequests(Requests sound) {
    return hasBug(InjectedBug.HASTY_ROTATION) ? InjectedBug.ignoringUnreadyNodes(sound) : sound;
  }

  boolean injectsExceptions() {
    return exceptionInjector.isPresent();
  }

  void countLeaderChange() {
    timesLed++;
  }

  boolean faultsAreOn() {
    return !calm;
  }

  boolean tasksFail() {
    return enabledFaults.tasksFail() && !calm;
  }

  void note(String text) {
    simulationTrace.note(time.nanoTime(), text);
  }

  SimulationTrace trace() {
    return simulationTrace;
  }

  void reportException(Throwable fault) {
    if (failure == null) {
      failure = new AssertionError("a fault: " + fault, fault);
    }
  }

  void reportViolation(String what) {
    if (failure == null) {
      failure = new AssertionError(what);
    }
  }

  /**
   * Runs the whole simulation.
   *
   * @return the hash of all events
   * @throws AssertionError with the seed and the latest events, if a check fails
   */
  long simulate() {
    runWithTrace(
        () -> {
          begin();
          clients.ifPresent(LinearizabilityClients::begin);
          runFaultPhase(schedules.isPresent() ? ScheduleWorkload.LENGTH : faultPhaseLength);
          clients.ifPresent(LinearizabilityClients::end);
          exceptionInjector.ifPresent(this::checkContainment);
          settle();
          clients.ifPresent(LinearizabilityClients::check);
          if (drill.isPresent()) {
            drillBegun = true;
            drill.get().run();
            settle();
          }
        });
    return simulationTrace.hash();
  }

  /** Runs {@code scenario} in an idle cluster without random faults, then requires convergence. */
  void simulate(Runnable scenario) {
    runWithTrace(
        () -> {
          calm = true;
          begin();
          settle();
          drillBegun = true;
          scenario.run();
          settle();
        });
  }

  /**
   * Runs one fault phase per duration, and removes all services after each phase.
   *
   * @return the collection sizes of managers and agents after each phase
   */
  List<Map<String, Integer>> soak(List<Duration> times) {
    List<Map<String, Integer>> held = new ArrayList<>();
    runWithTrace(
        () -> {
          begin();
          for (Duration spell : times) {
            runFaultPhase(spell);
            randomWorkload.removeAll();
            settle();
            held.add(collectionSizes());
          }
        });
    return held;
  }

  private Map<String, Integer> collectionSizes() {
    List<Object> programs = new ArrayList<>();
    List<Object> idle = new ArrayList<>();
    int timers = 0;
    for (SimManager manager : managers) {
      programs.addAll(manager.process().map(SimManager.Process::parts).orElse(List.of()));
      idle.addAll(manager.process().map(SimManager.Process::idle).orElse(List.of()));
      timers += manager.process().map(SimManager.Process::timers).orElse(0);
    }
    for (SimWorkerHost host : hosts) {
      host.agent().ifPresent(programs::add);
      timers += host.timers();
    }
    Map<String, Integer> held = CollectionSizeScanner.of(programs, idle);
    held.put("timers", timers);
    return held;
  }

  private void begin() {
    note("%d managers, %d workers, %s".formatted(managers.size(), hosts.size(), enabledFaults));
    managers.forEach(SimManager::start);
    randomWorkload.initCluster();
    hosts.forEach(host -> time.after(Duration.ofMillis(100 + 10 * host.index()), host::start));
    if (enabledFaults.rolesChange()) {
      managers.forEach(SimManager::followRole);
    }
  }

  private void runFaultPhase(Duration length) {
    calm = false;
    schedules.ifPresentOrElse(ScheduleWorkload::begin, randomWorkload::begin);
    faultInjector.begin();
    drains.ifPresent(DrainWorkload::begin);
    deploys.ifPresent(DeployWorkload::begin);
    canaries.ifPresent(CanaryWorkload::begin);
    volumeRequests.ifPresent(VolumeWorkload::begin);
    long until = time.nanoTime() + length.toNanos();
    while (time.nanoTime() < until) {
      events = 0;
      run(Math.min(until, time.nanoTime() + SETTLE_WITHIN.toNanos()));
    }
    note("all heals");
    calm = true;
    faultInjector.clear();
    randomWorkload.end();
  }

  private void runWithTrace(Runnable life) {
    try {
      life.run();
    } catch (AssertionError broken) {
      throw new AssertionError(
          "seed %d at %.3f s: %s%n%s"
              .formatted(
                  seed,
                  time.nanoTime() / 1e9,
                  broken.getMessage(),
                  simulationTrace.last(notesShown())),
          broken);
    }
  }

  private static int notesShown() {
    return Integer.getInteger("sim.notes", 60);
  }

  private void checkContainment(ExceptionInjector fault) {
    run(time.nanoTime() + ELECTED_WITHIN.toNanos());
    int before = timesLed;
    ConvergenceChecker others = new ConvergenceChecker(this, fault::affects);
    long deadline = time.nanoTime() + SETTLE_WITHIN.toNanos();
    while (!others.missing().isEmpty()) {
      if (time.nanoTime() > deadline) {
        throw new AssertionError("others suffer from %s: %s".formatted(fault, others.missing()));
      }
      run(time.nanoTime() + Duration.ofSeconds(2).toNanos());
      hosts.forEach(SimWorkerHost::restartIfManagersUnknown);
    }
    if (timesLed != before) {
      throw new AssertionError("the leader went because of " + fault);
    }
    note("the fault is healed");
    fault.disable();
  }

  private String firstQuarantined() {
    return managers.stream()
        .flatMap(manager -> manager.process().stream())
        .flatMap(process -> process.control().setAside().stream())
        .map(what -> what + " is set aside")
        .findFirst()
        .orElse("");
  }

  private void settle() {
    // The log's time runs at half speed while the leader's clock is behind it.
    long deadline =
        time.nanoTime() + SETTLE_WITHIN.toNanos() * (enabledFaults.clocksJump() ? 2 : 1);
    while (time.nanoTime() < deadline) {
      run(time.nanoTime() + Duration.ofSeconds(2).toNanos());
      hosts.forEach(SimWorkerHost::restartIfManagersUnknown);
      if (time.nanoTime() - invariants.lastEntryNanos() > QUIET.toNanos() && missing().isEmpty()) {
        invariants.checkFinalState();
        return;
      }
    }
    String missing = missing();
    throw new AssertionError(
        missing.isEmpty() ? "the loop is not quiet" : "it does not come to rest: " + missing);
  }

  private String missing() {
    String missing = DeployInvariant.missing(invariants.newest());
    missing = missing.isEmpty() ? firstQuarantined() : missing;
    return missing.isEmpty() ? new ConvergenceChecker(this, _ -> false).missing() : missing;
  }

  void runFor(Duration length) {
    run(time.nanoTime() + length.toNanos());
  }

  private int events;

  private void run(long untilNanos) {
    while (time.step(untilNanos)) {
      simulationTrace.mix(time.nanoTime());
      if (failure != null) {
        throw failure;
      }
      if (++events > EVENTS_MAX) {
        throw new AssertionError("too many events: something goes round in circles");
      }
    }
  }

  int events() {
    return events;
  }
}
