package dev.swarm.cli.e2e.failpoint;

import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.node.LocalRole;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/** The machines of one trial, with real Raft, TLS and disks. */
final class TrialSwarm implements AutoCloseable {
  /** The worker that no action or fault touches. */
  static final String BYSTANDER = "worker";

  private static final Duration LIMIT = Duration.ofSeconds(90);

  final Journal journal = new Journal();
  final Failpoints failpoints = new Failpoints(this);
  final Set<Link.Call<?, ?>> calls = ConcurrentHashMap.newKeySet();
  private final Map<String, Machine> machines = new ConcurrentSkipListMap<>();
  private final Path directory;

  TrialSwarm(Path directory) {
    this.directory = directory;
  }

  /** Starts a machine that is in no swarm. */
  Machine add(String name) {
    Machine machine = new Machine(this, name, directory);
    machines.put(name, machine);
    machine.start();
    return machine;
  }

  Machine machine(String name) {
    return Objects.requireNonNull(machines.get(name), name);
  }

  Stream<Machine> machines() {
    return machines.values().stream();
  }

  Machine at(String address) {
    return machines().filter(machine -> machine.hasAddress(address)).findAny().orElseThrow();
  }

  Optional<Machine> leader() {
    return machines().filter(machine -> machine.role() == LocalRole.LEADER).findAny();
  }

  void endBrokenCalls() {
    calls.forEach(Link.Call::endIfBroken);
  }

  /** An exception or a failed assertion counts as false. */
  void await(String what, Callable<Boolean> condition) {
    journal.add("waiting until " + what);
    Poller.await(what, LIMIT, condition);
  }

  @Override
  public void close() {
    var _ = failpoints.disarm();
    machines().forEach(Machine::crash);
    machines().forEach(Machine::discard);
  }
}
