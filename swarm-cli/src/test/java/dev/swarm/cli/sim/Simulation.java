package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.OutcomeRule;
import dev.swarm.cli.sim.outcome.RunHistory;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.loop.Rules;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Requests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One deterministic run of a cluster. It follows a script or a generator, lets the faults end,
 * requires the cluster to converge within a time limit, and judges what the user saw.
 */
final class Simulation {
  static final Duration SETTLE_WITHIN = Duration.ofMinutes(12);

  /** The control loop counts as idle after this time without a new entry. */
  private static final Duration QUIET = Duration.ofSeconds(30);

  /** A stable leader must exist this long after the faults stop. */
  private static final Duration ELECTED_WITHIN = Duration.ofMinutes(1);

  private static final int EVENTS_MAX = 3_000_000;

  /** The rules that the product keeps. {@code -Dsim.rules} selects others. */
  static final Set<OutcomeRule> ENFORCED = Set.of(OutcomeRule.values());

  private final Setup setup;
  private final Set<InjectedBug> bugs;
  private final VirtualTime time = new VirtualTime();
  private final SimulationTrace simulationTrace = new SimulationTrace();
  private final RunHistory history = new RunHistory();
  private final AcknowledgedWrites acknowledged = new AcknowledgedWrites(this);
  private SimBackupHost.@Nullable Repository repository;
  private final FakeCertificateAuthority fakeCertificateAuthority = new FakeCertificateAuthority();
  private final List<SimManager> managers = new ArrayList<>();
  private final List<SimWorkerHost> hosts = new ArrayList<>();
  private final SimRandom random;
  private final SimRandom ids;
  private final SimNetwork network;
  private final SimRaftGroup raft;
  private final SimMembership membership;
  private final FaultInjector faultInjector;
  private final SimDiskService disks;
  private final ScriptRunner user;
  private final LinearizabilityClients clients;
  private InvariantChecker invariants;
  private Optional<ExceptionInjector> exceptionInjector = Optional.empty();
  private Set<OutcomeRule> rules = ENFORCED;
  private Duration settledAt = Duration.ZERO;
  private int timesLed;
  private int events;
  private long idsDrawn;
  private boolean calm;
  private boolean drillBegun;
  private @Nullable AssertionError failure;

  /** Decides, while the faults last, whether the next step of a volume move fails. */
  Predicate<SimRandom> moveFails = dice -> dice.oneIn(15);

  /** Whether all alert receivers refuse their requests. */
  boolean receiversFail;

  Simulation(Setup setup, InjectedBug... bugs) {
    this.setup = setup;
    this.bugs = Set.of(bugs);
    random = SimRandom.of(setup.seed());
    ids = random.split();
    network = new SimNetwork(this, random.split());
    raft = new SimRaftGroup(this, random.split());
    disks = new SimDiskService(this, SimRandom.of(setup.seed() + 9));
    invariants = new InvariantChecker(this, Snapshot.EMPTY, new HashMap<>());
    membership = new SimMembership(this, random.split());
    faultInjector = new FaultInjector(this, random.split());
    clients = new LinearizabilityClients(this, random.split());
    user = new ScriptRunner(this);
    for (int i = 0; i < setup.workers(); i++) {
      hosts.add(new SimWorkerHost(this, i, new NodeId(nextId()), random.split()));
    }
    for (int i = 0; i < setup.managers(); i++) {
      managers.add(new SimManager(this, i, raft.join(i), random.split()));
    }
  }

  Simulation judgedBy(Set<OutcomeRule> others) {
    rules = others;
    return this;
  }

  Simulation with(ExceptionInjector injector) {
    exceptionInjector = Optional.of(injector);
    return this;
  }

  Setup setup() {
    return setup;
  }

  boolean has(Feature condition) {
    return setup.has(condition);
  }

  Script script() {
    return user.script();
  }

  RunHistory history() {
    return history;
  }

  AcknowledgedWrites acknowledged() {
    return acknowledged;
  }

  SimMembership membership() {
    return membership;
  }

  boolean hasBegunDrill() {
    return drillBegun;
  }

  Duration elapsed() {
    return Duration.ofNanos(time.nanoTime());
  }

  VirtualTime time() {
    return time;
  }

  SimDiskService disks() {
    return disks;
  }

  FaultInjector faults() {
    return faultInjector;
  }

  SimBackupHost.Repository repository() {
    if (repository == null) {
      repository = new SimBackupHost.Repository(setup().seed());
    }
    return repository;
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

  List<SimWorkerHost> hosts() {
    return hosts;
  }

  boolean isHost(NodeId id) {
    return host(id).isPresent();
  }

  Optional<SimWorkerHost> host(NodeId id) {
    return hosts.stream().filter(host -> host.nodeId().equals(id)).findFirst();
  }

  Optional<SimWorkerHost> host(String name) {
    return hosts.stream().filter(host -> host.toString().equals(name)).findFirst();
  }

  List<SimManager> managers() {
    return managers;
  }

  SimManager manager(int index) {
    return managers.get(index);
  }

  Optional<SimManager> manager(String name) {
    return managers.stream().filter(manager -> manager.name().equals(name)).findFirst();
  }

  /** Returns one of the managers that believe they lead. */
  Optional<SimManager.Process> leader() {
    List<SimManager.Process> leading =
        managers.stream()
            .flatMap(manager -> manager.process().stream())
            .filter(SimManager.Process::leads)
            .toList();
    return leading.isEmpty() ? Optional.empty() : Optional.of(random.of(leading));
  }

  static String address(int manager) {
    return "10.0.1." + manager + ":2377";
  }

  int managerAt(String address) {
    return Integer.parseInt(address.substring("10.0.1.".length(), address.indexOf(':')));
  }

  List<String> addresses() {
    return IntStream.range(0, setup.managers()).mapToObj(Simulation::address).toList();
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

  /** Lets moves, backups and tasks succeed from now on, as a preview assumes. */
  void endRandomFailures() {
    calm = true;
  }

  boolean faultsAreOn() {
    return !calm;
  }

  boolean tasksFail() {
    return has(Feature.TASKS_FAIL) && !calm;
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

  /** Starts a command or fault without waiting for it. */
  Operation start(ScriptLine line) {
    note("$ " + line);
    Operation operation = history.begin(line, elapsed());
    new SimClient(this, operation).run();
    return operation;
  }

  void start(String line) {
    start(ScriptLine.of(line));
  }

  /**
   * Submits a request that no command sends to the leader, if there is one, and ignores the
   * outcome.
   */
  void submit(Decision<?> decision) {
    leader().ifPresent(leader -> leader.control().submit(decision));
  }

  /**
   * Returns the commands that may have taken effect since then. One without a reply can do so at
   * any time.
   */
  Stream<Operation> commandsSince(Duration from) {
    return history
        .operations()
        .filter(one -> one.mayHaveEffect() && !one.line().isFault())
        .filter(
            one -> one.ended().compareTo(from) >= 0 || one.result() == Operation.Result.UNKNOWN);
  }

  /** Replaces the state of all managers, as a restore from a backup does. */
  void restartFrom(Snapshot state) {
    clients.end();
    managers.forEach(manager -> manager.crash(false));
    raft.restartFrom(state);
    invariants = invariants.restartedFrom(state);
    acknowledged.forgetServices();
    managers.forEach(SimManager::start);
  }

  long simulate(Script script) {
    return simulate(() -> script.steps().forEach(user::run));
  }

  long simulate(ScriptGenerator generator) {
    return simulate(() -> {
      generator.opening().forEach(user::run);
      IntStream.range(0, generator.turns()).forEach(_ -> takeTurn(generator));
      generator.ending().forEach(user::run);
    });
  }

  /**
   * Runs the whole simulation, with {@code scenario} as its requests and faults.
   *
   * @return the hash of all events
   * @throws SimulationFailure if a check fails
   */
  long simulate(Runnable scenario) {
    try {
      begin();
      scenario.run();
      endFaults();
      exceptionInjector.ifPresent(this::checkContainment);
      settle();
      clients.check();
      rules.stream()
          .sorted()
          .flatMap(rule -> rule.violations(history))
          .findFirst()
          .ifPresent(violation -> {
            throw new AssertionError(violation);
          });
      if (setup.drill().isPresent()) {
        drillBegun = true;
        new SingleFaultScenario(this, random.split(), setup.drill().get()).run();
        settle();
      }
    } catch (AssertionError broken) {
      throw new SimulationFailure(
          broken, script(), simulationTrace.last(Integer.getInteger("sim.notes", 60)));
    }
    return simulationTrace.hash();
  }

  /** The limit on events detects endless loops, so a long run applies it to each part. */
  void resetEventCount() {
    events = 0;
  }

  void takeTurn(ScriptGenerator generator) {
    runLines(drawTurn(generator));
  }

  /** Returns lines that suit the current state, without running them. */
  List<ScriptLine> drawTurn(ScriptGenerator generator) {
    return generator.next(
        invariants.newest(), raft.leaderId().isEmpty() ? "manager-0" : raft.leaderId());
  }

  void runLines(List<ScriptLine> lines) {
    resetEventCount();
    lines.forEach(user::run);
  }

  /**
   * Follows the generator for a while, removes all services, and returns the sizes of the managers'
   * and agents' collections.
   */
  Map<String, Integer> soak(ScriptGenerator generator, Duration length) {
    calm = false;
    for (Duration until = elapsed().plus(length); elapsed().compareTo(until) < 0; ) {
      takeTurn(generator);
    }
    endFaults();
    settle();
    invariants.newest().services().stream()
        .map(service -> "swarm service rm " + service.name())
        .sorted()
        .map(ScriptLine::of)
        .forEach(user::run);
    settle();
    return collectionSizes();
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
    // The history takes far longer than a soak to reach its limit, which EventHistoryTest checks.
    int events = invariants.newest().table(StoredKinds.EVENTS).size();
    held.merge("dev.swarm.core.store.Snapshot.objects", -events * managers.size(), Integer::sum);
    held.put("timers", timers);
    return held;
  }

  private void begin() {
    history.begin(setup.line(), Duration.ZERO).end(Operation.Result.ACCEPTED, Duration.ZERO);
    managers.forEach(SimManager::start);
    hosts.forEach(host -> time.after(Duration.ofMillis(100 + 10L * host.index()), host::start));
    if (has(Feature.ROLE_CHANGES)) {
      managers.forEach(SimManager::followRole);
    }
    while (invariants.newest().nodes().stream().filter(node -> !node.hostname().isEmpty()).count()
        < hosts.size()) {
      membership.init();
      runFor(Duration.ofMillis(300));
    }
    if (has(Feature.CLIENTS)) {
      clients.begin();
    }
  }

  /** Ends the lasting faults. The others expire by themselves. */
  private void endFaults() {
    note("the faults end");
    calm = true;
    clients.end();
    managers.forEach(manager -> manager.setClock(Duration.ZERO));
    while (history.operations().anyMatch(one -> one.line().isFault() && !one.hasEnded())) {
      runFor(Duration.ofSeconds(1));
    }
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
      tidyUp();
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
        time.nanoTime() + SETTLE_WITHIN.toNanos() * (faultInjector.clocksJumped() ? 2 : 1);
    while (time.nanoTime() < deadline) {
      tidyUp();
      if (isQuietFor(QUIET) && missing().isEmpty()) {
        invariants.checkFinalState();
        settledAt = elapsed();
        history.begin(ScriptLine.of("idle"), settledAt).end(Operation.Result.SUCCEEDED, settledAt);
        return;
      }
    }
    String missing = missing();
    throw new AssertionError(
        missing.isEmpty() ? "the loop is not quiet" : "it does not come to rest: " + missing);
  }

  private void tidyUp() {
    runFor(Duration.ofSeconds(2));
    user.closingCommands().forEach(this::start);
    hosts.forEach(SimWorkerHost::restartIfManagersUnknown);
    runFor(Duration.ofSeconds(2));
  }

  /** Whether no Raft entry is this recent, and no container is starting, stopping or finishing. */
  boolean isQuietFor(Duration length) {
    return time.nanoTime() - invariants.lastEntryNanos() > length.toNanos()
        && hosts.stream().noneMatch(host -> host.engine().isBusy());
  }

  boolean hasSettledSince(Duration since) {
    return settledAt.compareTo(since) > 0;
  }

  private String missing() {
    String missing = DeployInvariant.missing(invariants.newest());
    missing = missing.isEmpty() ? firstQuarantined() : missing;
    return missing.isEmpty() ? new ConvergenceChecker(this, _ -> false).missing() : missing;
  }

  void runFor(Duration length) {
    run(time.nanoTime() + length.toNanos());
  }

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
}
