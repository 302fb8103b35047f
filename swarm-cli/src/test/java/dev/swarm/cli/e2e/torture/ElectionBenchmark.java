package dev.swarm.cli.e2e.torture;

import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Measures the pause in acknowledged writes after the loss of the leader, with a fault every 10 s.
 * {@code -Delection.other} names the home directory of a distribution to compare with; the two
 * clusters take turns. {@code -Delection.rounds} sets the number of faults in each.
 */
@NeedsHosts
final class ElectionBenchmark {
  private static final int ROUNDS = Integer.getInteger("election.rounds", 21);
  private static final String OTHER = System.getProperty("election.other", "");
  private static final Duration ROUND = Duration.ofSeconds(10);
  private static final Duration WANTED = Duration.ofMillis(2500);

  /** After a long outage, the former leader has only just returned when the next one is lost. */
  private static final List<Duration> OUTAGES =
      List.of(Duration.ofSeconds(2), Duration.ofSeconds(7));

  private record Fault(String name, Consumer<FaultTestNode> begin, Consumer<FaultTestNode> end) {}

  private static final List<Fault> FAULTS =
      List.of(
          new Fault("kill", node -> node.host().daemon().kill(), FaultTestNode::start),
          new Fault("partition", node -> node.host().partition(), node -> node.host().heal()),
          new Fault(
              "pause", node -> node.host().daemon().freeze(), node -> node.host().daemon().thaw()));

  @Test
  void leaderIsLostUnderConstantWrites() {
    try (TestEnvironment lab = TestEnvironment.open("elections")) {
      List<Build> builds =
          new ArrayList<>(List.of(Build.start(lab, "this", DaemonProcess.program())));
      if (!OTHER.isEmpty()) {
        builds.add(Build.start(lab, "other", Path.of(OTHER, "bin/swarm")));
      }
      Concurrently.forEach(
          builds,
          build -> build.measure(ROUND.dividedBy(2).multipliedBy(builds.indexOf(build) + 1L)));
    }
  }

  private record Build(String name, FaultTestCluster cluster, ScenarioLog log) {
    static Build start(TestEnvironment lab, String name, Path launcher) {
      List<FaultTestNode> managers = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        Host host = lab.host(name + i);
        managers.add(new FaultTestNode(host, false));
        host.daemon().useLauncher(launcher).with("LD_PRELOAD", ""); // libfaketime slows the timers
      }
      return new Build(name, FaultTestCluster.start(managers, List.of()), lab.journal());
    }

    void measure(Duration warmUp) {
      List<Duration> pauses = new ArrayList<>();
      try (WritePauseRecorder writes = new WritePauseRecorder(cluster.managers())) {
        Poller.pause(warmUp);
        long firstTerm = term();
        for (int round = 0; round < ROUNDS; round++) {
          pauses.add(
              loseLeader(
                  writes, FAULTS.get(round % FAULTS.size()), OUTAGES.get(round % OUTAGES.size())));
        }
        report(pauses.stream().sorted().toList(), term() - firstTerm);
      }
    }

    private Duration loseLeader(WritePauseRecorder writes, Fault fault, Duration outage) {
      writes.awaitEveryManager();
      FaultTestNode leader = cluster.leader();
      long term = term();
      Instant start = Instant.now();
      Duration pause = writes.pauseAfter(() -> fault.begin().accept(leader));
      log.step(
          "%s of %s for %d s: writes paused for %d ms, terms %d to %d"
              .formatted(
                  fault.name(), leader.host(), outage.toSeconds(), pause.toMillis(), term, term()));
      Poller.pause(Instant.now().until(start.plus(outage)));
      fault.end().accept(leader);
      Poller.pause(Instant.now().until(start.plus(ROUND)));
      return pause;
    }

    private void report(List<Duration> sorted, long terms) {
      log.measurement(name + " build, median pause", sorted.get(ROUNDS / 2), WANTED);
      log.measurement(
          name + " build, 90th percentile", sorted.get(Math.ceilDiv(9 * ROUNDS, 10) - 1), WANTED);
      log.measurement(name + " build, longest pause", sorted.getLast(), WANTED.multipliedBy(2));
      log.atMost(name + " build, terms per election", terms / (double) ROUNDS, 1.1);
    }

    /** Reads Ratis's files, because no API reports the term. */
    private long term() {
      return cluster.managers().stream()
          .map(manager -> manager.host().daemon().data().toString())
          .map(data ->
              ExternalCommands.run(
                  List.of("grep", "-rshoP", "--include=raft-meta", "^term=\\K.*", data)))
          .flatMap(terms -> terms.out().lines())
          .mapToLong(Long::parseLong)
          .max()
          .orElseThrow();
    }
  }
}
