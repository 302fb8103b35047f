package dev.swarm.node.bootstrap;

import dev.swarm.core.bootstrap.Answer;
import dev.swarm.core.bootstrap.Ballot;
import dev.swarm.core.bootstrap.Memory;
import dev.swarm.core.bootstrap.Question;
import dev.swarm.core.bootstrap.Try;
import dev.swarm.host.DurableFiles;
import dev.swarm.v1.BootstrapMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Stores this machine's Paxos state for electing the peer that initializes the swarm. Each change
 * is on disk before a peer sees it. Thread-safe.
 */
final class BootstrapElectionStore {
  private final Path file;
  private final String machine;
  private Memory memory; // guarded by this
  private boolean candidate; // guarded by this

  private BootstrapElectionStore(Path file, String machine, Memory memory, boolean candidate) {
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
          file, stored.getMachine(), BootstrapCodec.memory(stored), stored.getCandidate());
    }
    BootstrapElectionStore made = new BootstrapElectionStore(file, fresh, Memory.EMPTY, false);
    made.store(Memory.EMPTY, false);
    return made;
  }

  String machine() {
    return machine;
  }

  synchronized boolean isSettled() {
    return memory.settled();
  }

  synchronized Answer answer(Question question) throws IOException {
    Memory.Step step = memory.on(question);
    remember(step.memory());
    return step.answer();
  }

  synchronized Try begin(int needed, Ballot heard) throws IOException {
    Try.Begun begun = Try.begin(machine, needed, memory, heard);
    remember(begun.memory());
    return begun.first();
  }

  synchronized void settle() throws IOException {
    remember(memory.inSwarm());
  }

  /** Returns whether this machine is still waiting to be promoted to manager. */
  synchronized boolean isCandidate() {
    return candidate;
  }

  synchronized void setCandidate(boolean next) throws IOException {
    if (next != candidate) {
      store(memory, next);
      candidate = next;
    }
  }

  private void remember(Memory next) throws IOException {
    if (!next.equals(memory)) {
      store(next, candidate);
      memory = next;
    }
  }

  private void store(Memory next, boolean isCandidate) throws IOException {
    DurableFiles.replace(file, BootstrapCodec.of(machine, next, isCandidate).toByteArray());
  }
}
