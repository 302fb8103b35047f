package dev.swarm.node.bootstrap;

import dev.swarm.v1.BootstrapAnswer;
import dev.swarm.v1.BootstrapQuestion;
import dev.swarm.v1.BootstrapSwarm;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The members that have recently asked this machine. They include copies that its own list omits.
 * Thread-safe.
 */
final class Callers {
  /** A member that keeps asking does so more often than this. */
  private static final int STEPS_TO_FORGET = 8;

  private static final int CALLERS_MAX = 64;

  private record Call(BootstrapQuestion question, long step) {}

  private final Map<String, Call> byMachine = new HashMap<>();
  private long step;

  synchronized void record(BootstrapQuestion question) {
    if (byMachine.size() < CALLERS_MAX || byMachine.containsKey(question.getMachine())) {
      byMachine.put(question.getMachine(), new Call(question, step));
    }
  }

  /** Counts one step of the bootstrap. */
  synchronized void age() {
    step++;
    byMachine.values().removeIf(call -> step - call.step() > STEPS_TO_FORGET);
  }

  /** Forgets the members of a swarm that this machine leaves, and their invitations. */
  synchronized void forget(String clusterId) {
    byMachine.values().removeIf(call -> call.question().getClusterId().equals(clusterId));
  }

  /** Returns each caller's latest question. */
  synchronized List<BootstrapQuestion> questions() {
    return byMachine.values().stream().map(Call::question).toList();
  }

  /**
   * Returns the swarms that the answers offer, and those whose leaders have invited this machine.
   */
  List<BootstrapSwarm> withInvitations(Collection<BootstrapAnswer> answers) {
    return Stream.concat(
            answers.stream().map(BootstrapAnswer::getSettled),
            questions().stream().map(BootstrapQuestion::getInvitation))
        .toList();
  }
}
