package dev.swarm.cli.e2e.differential.api;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.e2e.lab.Poller;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs one seed's steps on both sides, and compares the sides after each step. */
final class SeedRun {
  private static final int STEPS = 30;
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** The sides can also agree before either has reacted to a step. */
  private static final int STABLE_POLLS = 3;

  /** A command that waits on both sides has this long after the update's end to exit after all. */
  private static final int WAITING_POLLS = 24;

  /** A difference that lasts this long without any other change is final. */
  private static final int DIFFERING_POLLS = 100;

  private static final Object NODE_LOCK = new Object();

  private final ApiSide docker;
  private final ApiSide swarm;
  private final String prefix;
  private final StepGenerator steps;
  private final StringBuilder history = new StringBuilder();

  SeedRun(long seed, ApiSide docker, ApiSide swarm) {
    this.docker = docker;
    this.swarm = swarm;
    steps = new StepGenerator(seed, docker, swarm);
    prefix = steps.prefix();
  }

  String history() {
    return history.toString();
  }

  void run() {
    try {
      for (int i = 0; i < STEPS; i++) {
        Step step = steps.next();
        synchronized (step.changesNode() ? NODE_LOCK : this) {
          compare(step);
        }
      }
    } finally {
      for (ApiSide side : List.of(docker, swarm)) {
        for (JsonNode service : side.list("services", "name", prefix)) {
          var _ = side.delete("/services/" + service.path("ID").asText());
        }
      }
    }
  }

  private void compare(Step step) {
    history.append(step.description());
    Observer ofDocker = new Observer(docker, prefix, step.changesNode());
    Observer ofSwarm = new Observer(swarm, prefix, step.changesNode());
    Outcome expected = step.action().apply(docker);
    Outcome actual = step.action().apply(swarm);
    try {
      long deadline = System.nanoTime() + LIMIT.toNanos();
      Comparison last = new Comparison(Map.of(), Map.of());
      int stable = 0;
      while (!last.agrees() || stable < pollsNeeded(expected)) {
        if (stable > DIFFERING_POLLS || System.nanoTime() > deadline) {
          throw new AssertionError("the sides differ, or do not settle:\n" + last.unexplained());
        }
        Poller.pause(POLL_INTERVAL);
        Comparison now = new Comparison(observe(ofDocker, expected), observe(ofSwarm, actual));
        stable = now.equals(last) ? stable + 1 : 0;
        last = now;
      }
      history.append(": ").append(expected.text()).append(' ').append(last.explained());
    } finally {
      history.append('\n');
      expected.cancel();
      actual.cancel();
    }
  }

  private static int pollsNeeded(Outcome outcome) {
    return outcome.text().equals(Outcome.WAITING) ? WAITING_POLLS : STABLE_POLLS;
  }

  private static Map<String, String> observe(Observer observer, Outcome outcome) {
    Map<String, String> facts = observer.observe();
    facts.put("outcome", outcome.text());
    return facts;
  }
}
