package dev.swarm.cli.e2e.failpoint;

import java.util.List;
import java.util.function.Function;

/**
 * An operator's action in a particular swarm.
 *
 * @param prepare builds that swarm from the manager m1 and a worker, without interruptions
 */
record Scenario(String name, Function<Checks, Action> prepare) {
  /** The commands to interrupt, and the machines that they change. */
  record Action(List<Machine> changing, Runnable commands) {
    Action(Machine changing, Runnable commands) {
      this(List.of(changing), commands);
    }
  }
}
