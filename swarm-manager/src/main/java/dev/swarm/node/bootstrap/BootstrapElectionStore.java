package dev.swarm.node.bootstrap;

import dev.swarm.core.orchestration.bootstrap.Answer;
import dev.swarm.core.orchestration.bootstrap.Ballot;
import dev.swarm.core.orchestration.bootstrap.Memory;
import dev.swarm.core.orchestration.bootstrap.Question;
import dev.swarm.core.orchestration.bootstrap.Try;
import dev.swarm.host.DurableFiles;
import dev.swarm.v1.BootstrapMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Stores this machine's Paxos state for electing the peer that initializes the swarm. Each change
 * is on disk before a peer sees it. Thread-safe.
 */
final class BootstrapElectionStore {
  private final Path file;
  private final String machine;
  private Memory memory; // guarded by this
  private volatile boolean candidate; // written under this
  private boolean removed; // guarded by this
  private int managedGeneration; // guarded by this
  private volatile boolean listed;
  private final Callers callers = new Callers();

  private BootstrapElectionStore(
      Path file,
      String machine,
      Memory memory,
      boolean candidate,
      boolean removed,
      int managedGeneration) {
    this.managedGeneration = managedGeneration;
    this.removed = removed;
    this.file = file;
    this.machine = machine;
    this.memory = memory;
    this.candidate = candidate;
  }

  /**
   * Loads the Paxos state from {@code file}. If it is missing, creates it with {@code fresh} as
   * this machine's ID.
   */
  static BootstrapElectionStore open(Path file, String fresh) throws IOException {
    if (Files.exists(file)) {
      BootstrapMemory stored = BootstrapMemory.parseFrom(Files.readAllBytes(file));
      return new BootstrapElectionStore(
          file,
          stored.getMachine(),
          BootstrapCodec.memory(stored),
          stored.getCandidate(),
          stored.getRemoved(),
          stored.getManagedGeneration());
    }
    BootstrapElectionStore made =
        new BootstrapElectionStore(file, fresh, Memory.EMPTY, false, false, 0);
    made.store(Memory.EMPTY, false, false, 0);
    return made;
  }

  String machine() {
    return machine;
  }

  Callers callers() {
    return callers;
  }

  synchronized boolean isSettled() {
    return memory.settled();
  }

  synchronized Answer answer(Question question) throws IOException {
    listed = true;
    Memory.Step step = memory.on(question);
    remember(step.memory());
    return step.answer();
  }

  synchronized Try begin(int needed, Ballot highestSeen) throws IOException {
    Try.Begun begun = Try.begin(machine, needed, memory, highestSeen);
    remember(begun.memory());
    return begun.first();
  }

  synchronized void settle() throws IOException {
    remember(memory.inSwarm());
  }

  /** Lets a machine whose membership has ended take part in the election of a new swarm. */
  synchronized void unsettle() throws IOException {
    if (memory.settled()) {
      remember(new Memory(memory.promised(), Optional.empty(), false));
    }
  }

  /** Whether a question has arrived since the start, as happens only to the listed peers. */
  boolean isListed() {
    return listed;
  }

  /** Whether this machine has lost its node or its swarm, and has not joined again yet. */
  synchronized boolean isRemoved() {
    return removed;
  }

  synchronized void setRemoved(boolean next) throws IOException {
    if (next != removed) {
      store(memory, candidate, next, managedGeneration);
      removed = next;
    }
  }

  /** Returns whether this machine has joined, and not been a manager since. */
  boolean isCandidate() {
    return candidate;
  }

  synchronized void setCandidate(boolean next) throws IOException {
    if (next != candidate) {
      store(memory, next, removed, managedGeneration);
      candidate = next;
    }
  }

  /** Returns the swarm's generation when this machine was last a manager. */
  synchronized int managedGeneration() {
    return managedGeneration;
  }

  synchronized void setManagedGeneration(int next) throws IOException {
    if (next != managedGeneration) {
      store(memory, candidate, removed, next);
      managedGeneration = next;
    }
  }

  private void remember(Memory next) throws IOException {
    if (!next.equals(memory)) {
      store(next, candidate, removed, managedGeneration);
      memory = next;
    }
  }

  private void store(Memory next, boolean isCandidate, boolean isRemoved, int generation)
      throws IOException {
    DurableFiles.replace(
        file,
        BootstrapCodec.of(machine, next, isCandidate).toBuilder()
            .setRemoved(isRemoved)
            .setManagedGeneration(generation)
            .build()
            .toByteArray());
  }
}
