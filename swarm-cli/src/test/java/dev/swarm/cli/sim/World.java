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
final class World {
  static final Duration SETTLE_WITHIN = Duration.ofMinutes(12);

  /** The control loop counts as idle after this time without a new entry. */
  private static final Duration QUIET = Duration.ofSeconds(30);

  /** A stable leader must exist this long after the faults stop. */
  private static final Duration ELECTED_WITHIN = Duration.ofMinutes(1);

  private static final int EVENTS_MAX = 3_000_000;

  private final long seed;
  private final Set<Bug> bugs;
  private final Optional<Planted> planted;
  private int timesLed;
  private final VirtualTime time = new VirtualTime();
  private final Trace trace = new Trace();
  private final Chance ids;
  private final Faults faults;
  private final Roots roots = new Roots();
  private final SimNetwork network;
  private final SimRaft raft;
  private final List<SimManager> managers = new ArrayList<>();
  private final List<SimHost> hosts = new ArrayList<>();
  private final Laws laws;
  private final Workload workload;
  private final Weather weather;
  private final Duration troubled;
  private final Optional<NetworkWishes> networks;
  private final Optional<Clients> clients;
  private final Optional<Drill> drill;
  private final Optional<StatefulSpecs> statefulSpecs;
  private long idsDrawn;
  private boolean calm;
  private boolean drillBegun;
  private @Nullable AssertionError failure;

  private enum Kind {
    USUAL,
    WITH_CLIENTS,
    STATEFUL,
    LASTING
  }

  World(long seed, Bug... bugs) {
    this(seed, set(bugs), Optional.empty(), Kind.USUAL);
  }

  private static Set<Bug> set(Bug... bugs) {
    return bugs.length == 0 ? Set.of() : EnumSet.of(bugs[0], bugs);
  }

  /** Creates a run with concurrent clients whose history is checked for linearizability. */
  static World withClients(long seed, Bug... bugs) {
    return new World(seed, set(bugs), Optional.empty(), Kind.WITH_CLIENTS);
  }

  /** Creates a run with volumes and reschedule delays, which ends with a {@link Drill}. */
  static World stateful(long seed, Bug... bugs) {
    return new World(seed, set(bugs), Optional.empty(), Kind.STATEFUL);
  }

  /** Creates a run for {@link #liveOn}, with most kinds of fault enabled. */
  static World lasting(long seed) {
    return new World(seed, Set.of(), Optional.empty(), Kind.LASTING);
  }

  World(long seed, Planted planted) {
    this(seed, Set.of(), Optional.of(planted), Kind.USUAL);
  }

  private World(long seed, Set<Bug> bugs, Optional<Planted> planted, Kind kind) {
    this.seed = seed;
    this.bugs = bugs;
    this.planted = planted;
    Chance chance = Chance.of(seed);
    ids = chance.split();
    Chance drawing = chance.split();
    faults =
        kind == Kind.LASTING
            ? Faults.draw(drawing, 70, false)
            : Faults.draw(drawing, kind == Kind.STATEFUL);
    network = new SimNetwork(this, chance.split());
    raft = new SimRaft(this, chance.split());
    laws = new Laws(this);
    int drawn = chance.of(List.of(1, 1, 3));
    int voters =
        kind == Kind.USUAL || kind == Kind.STATEFUL
            ? drawn
            : 3; // a single manager is never replaced as leader
    for (int i = 0; i < voters; i++) {
      managers.add(new SimManager(this, i, raft.join(i), chance.split()));
    }
    int workers = kind == Kind.STATEFUL ? 2 + chance.below(4) : 1 + chance.below(5);
    for (int i = 0; i < workers; i++) {
      hosts.add(new SimHost(this, i, new NodeId(nextId()), chance.split()));
    }
    troubled = chance.millis(20_000, 90_000);
    workload = new Workload(this, chance.split());
    weather = new Weather(this, chance.split());
    Chance wishes = chance.split();
    networks = wishes.percent(60) ? Optional.of(new NetworkWishes(wishes)) : Optional.empty();
    clients =
        kind == Kind.WITH_CLIENTS
            ? Optional.of(new Clients(this, chance.split()))
            : Optional.empty();
    Drill.Kind[] drills = Drill.Kind.values();
    drill =
        kind == Kind.STATEFUL
            ? Optional.of(
                new Drill(this, chance.split(), drills[Math.floorMod(seed, drills.length)]))
            : Optional.empty();
    statefulSpecs = drill.map(_ -> new StatefulSpecs(chance.split()));
  }

  /** Returns the generator of stateful services, if this run has them. */
  Optional<StatefulSpecs> statefulSpecs() {
    return statefulSpecs;
  }

  /** Returns the generator of overlay network settings, if this run has networks. */
  Optional<NetworkWishes> networks() {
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
  boolean workersAreWell() {
    return !hasClients() && faults.spareWorkers();
  }

  /**
   * Returns the on-disconnect check, if this kind of run uses it and its faults permit the
   * guarantee.
   */
  Optional<AloneLaw> alone() {
    boolean canPromise = !faults.agentsDie() && !faults.stalls() && !faults.enginesFail();
    // The fence also stops tasks during starvation, a long heartbeat period or a drill's partition.
    boolean withVolumes =
        drill.filter(one -> one.kind() == Drill.Kind.POWER_LOSS).isPresent()
            && !faults.starvation()
            && !faults.periodChanges();
    return (clients.isPresent() || withVolumes) && canPromise
        ? Optional.of(new AloneLaw(this))
        : Optional.empty();
  }

  VirtualTime time() {
    return time;
  }

  Faults faults() {
    return faults;
  }

  Roots roots() {
    return roots;
  }

  SimNetwork network() {
    return network;
  }

  SimRaft raft() {
    return raft;
  }

  Laws laws() {
    return laws;
  }

  Workload workload() {
    return workload;
  }

  List<SimHost> hosts() {
    return hosts;
  }

  /** Returns whether the node is a simulated worker rather than a manager. */
  boolean isHost(NodeId id) {
    return hosts.stream().anyMatch(host -> host.nodeId().equals(id));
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

  /** Returns whether the machine at {@code address} answers a ping from {@code manager}. */
  boolean answers(int manager, String address) {
    return hosts.stream()
        .filter(host -> host.address().equals(address))
        .anyMatch(
            host -> host.isPowered() && !network.isCut(new SimNetwork.Pair(host.index(), manager)));
  }

  IdSource ids() {
    return this::nextId;
  }

  private String nextId() {
    idsDrawn++;
    return String.format(java.util.Locale.ROOT, "%06x%04d", ids.below(1 << 24), idsDrawn % 10_000);
  }

  boolean plants(Bug bug) {
    return bugs.contains(bug);
  }

  Rules plan(Rules sound) {
    Rules planned = planted.map(fault -> fault.in(sound)).orElse(sound);
    for (Bug bug : bugs) {
      planned = bug.in(planned);
    }
    return planned;
  }

  /**
   * Returns the request interface for root CA rotation, with the rotation bug if it is injected.
   */
  Requests keeping(Requests sound) {
    return plants(Bug.HASTY_ROTATION) ? Bug.passingOverSilent(sound) : sound;
  }

  boolean plantsFaults() {
    return planted.isPresent();
  }

  /** Counts that a manager has become the leader. */
  void led() {
    timesLed++;
  }

  boolean faultsAreOn() {
    return !calm;
  }

  boolean tasksFail() {
    return faults.tasksFail() && !calm;
  }

  void note(String text) {
    trace.note(time.nanoTime(), text);
  }

  Trace trace() {
    return trace;
  }

  /** Fails the run because of an unexpected exception. */
  void fault(Throwable fault) {
    if (failure == null) {
      failure = new AssertionError("a fault: " + fault, fault);
    }
  }

  /** Fails the run because an invariant is violated. */
  void broken(String what) {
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
  long live() {
    told(
        () -> {
          begin();
          clients.ifPresent(Clients::begin);
          trouble(troubled);
          clients.ifPresent(Clients::end);
          planted.ifPresent(this::outlast);
          settle();
          clients.ifPresent(Clients::check);
          if (drill.isPresent()) {
            drillBegun = true;
            drill.get().run();
            settle();
          }
        });
    return trace.hash();
  }

  /**
   * Runs one fault phase per duration, and removes all services after each phase.
   *
   * @return the collection sizes of managers and agents after each phase
   */
  List<Map<String, Integer>> liveOn(List<Duration> times) {
    List<Map<String, Integer>> held = new ArrayList<>();
    told(
        () -> {
          begin();
          for (Duration spell : times) {
            trouble(spell);
            workload.removeAll();
            settle();
            held.add(held());
          }
        });
    return held;
  }

  private Map<String, Integer> held() {
    List<Object> programs = new ArrayList<>();
    List<Object> idle = new ArrayList<>();
    int timers = 0;
    for (SimManager manager : managers) {
      programs.addAll(manager.process().map(SimManager.Process::parts).orElse(List.of()));
      idle.addAll(manager.process().map(SimManager.Process::idle).orElse(List.of()));
      timers += manager.process().map(SimManager.Process::timers).orElse(0);
    }
    for (SimHost host : hosts) {
      host.agent().ifPresent(programs::add);
      timers += host.timers();
    }
    Map<String, Integer> held = Footprint.of(programs, idle);
    held.put("timers", timers);
    return held;
  }

  private void begin() {
    note("%d managers, %d workers, %s".formatted(managers.size(), hosts.size(), faults));
    managers.forEach(SimManager::start);
    workload.found();
    hosts.forEach(host -> time.after(Duration.ofMillis(100 + 10 * host.index()), host::start));
    if (faults.rolesChange()) {
      managers.forEach(SimManager::followRole);
    }
  }

  /** Runs random requests and faults for {@code length}, then stops both. */
  private void trouble(Duration length) {
    calm = false;
    workload.begin();
    weather.begin();
    long until = time.nanoTime() + length.toNanos();
    while (time.nanoTime() < until) {
      events = 0;
      run(Math.min(until, time.nanoTime() + SETTLE_WITHIN.toNanos()));
    }
    note("all heals");
    calm = true;
    weather.clear();
    workload.end();
  }

  private void told(Runnable life) {
    try {
      life.run();
    } catch (AssertionError broken) {
      throw new AssertionError(
          "seed %d at %.3f s: %s%n%s"
              .formatted(
                  seed, time.nanoTime() / 1e9, broken.getMessage(), trace.last(notesShown())),
          broken);
    }
  }

  private static int notesShown() {
    return Integer.getInteger("sim.notes", 60);
  }

  /** Checks that unaffected services converge without a leader change, then ends the injection. */
  private void outlast(Planted fault) {
    run(time.nanoTime() + ELECTED_WITHIN.toNanos());
    int before = timesLed;
    Settled others = new Settled(this, fault::concerns);
    long deadline = time.nanoTime() + SETTLE_WITHIN.toNanos();
    while (!others.missing().isEmpty()) {
      if (time.nanoTime() > deadline) {
        throw new AssertionError("others suffer from %s: %s".formatted(fault, others.missing()));
      }
      run(time.nanoTime() + Duration.ofSeconds(2).toNanos());
      hosts.forEach(SimHost::tellIfStranded);
    }
    if (timesLed != before) {
      throw new AssertionError("the leader went because of " + fault);
    }
    note("the fault is healed");
    fault.heal();
  }

  private String setAside() {
    return managers.stream()
        .flatMap(manager -> manager.process().stream())
        .flatMap(process -> process.control().setAside().stream())
        .map(what -> what + " is set aside")
        .findFirst()
        .orElse("");
  }

  private void settle() {
    long deadline = time.nanoTime() + SETTLE_WITHIN.toNanos();
    Settled settled = new Settled(this, service -> false);
    String missing = "";
    while (time.nanoTime() < deadline) {
      run(time.nanoTime() + Duration.ofSeconds(2).toNanos());
      hosts.forEach(SimHost::tellIfStranded);
      missing = settled.missing();
      missing = missing.isEmpty() ? setAside() : missing;
      if (missing.isEmpty() && time.nanoTime() - laws.lastEntryNanos() > QUIET.toNanos()) {
        laws.atRest();
        return;
      }
    }
    throw new AssertionError(
        missing.isEmpty() ? "the loop is not quiet" : "it does not come to rest: " + missing);
  }

  /** Runs the simulation for {@code length}. */
  void pass(Duration length) {
    run(time.nanoTime() + length.toNanos());
  }

  private int events;

  private void run(long untilNanos) {
    while (time.step(untilNanos)) {
      trace.mix(time.nanoTime());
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
