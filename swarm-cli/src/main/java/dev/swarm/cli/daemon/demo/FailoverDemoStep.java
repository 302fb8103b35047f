package dev.swarm.cli.daemon.demo;

import dev.swarm.cli.daemon.demo.ClusterPoller.RunningTask;
import dev.swarm.cli.terminal.Sleeper;
import java.time.Duration;
import java.util.Locale;

/** Kills a demo node, waits until its task is replaced on another node, and prints the timings. */
final class FailoverDemoStep {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final double NANOS_A_SECOND = 1e9;

  private final ClusterPoller clusterPoller;
  private final DemoWebPageClient demoWebPageClient;
  private final Sleeper sleeper;
  private final DemoPrinter demoPrinter;
  private long startNanos;
  private boolean down;
  private boolean running;
  private boolean answering;

  FailoverDemoStep(
      ClusterPoller clusterPoller,
      DemoWebPageClient demoWebPageClient,
      Sleeper sleeper,
      DemoPrinter demoPrinter) {
    this.clusterPoller = clusterPoller;
    this.demoWebPageClient = demoWebPageClient;
    this.sleeper = sleeper;
    this.demoPrinter = demoPrinter;
  }

  /**
   * Kills {@code node}, and waits until its task is replaced and the demo's web page responds.
   *
   * @param lost the task on {@code node}
   * @return the elapsed seconds
   */
  double watch(DemoNode node, String service, int slot, RunningTask lost)
      throws DemoFailedException, InterruptedException {
    startNanos = sleeper.nanoTime();
    node.losePower();
    report(node.name() + " is off and the page is down");
    clusterPoller.await(
        "no replacement task started after the loss of node " + node.name(),
        TIMEOUT,
        () -> {
          if (!answering && demoWebPageClient.answers()) {
            answering = true;
            report("the page responds again");
          }
          if (!down && "down".equals(clusterPoller.nodeStates().get(node.name()))) {
            down = true;
            report("the manager marks " + node.name() + " as Down");
          }
          RunningTask now = clusterPoller.running(service).get(slot);
          if (!running && now != null && !now.id().equals(lost.id())) {
            running = true;
            report("the replacement task is running on " + now.node());
          }
          return down && running && answering;
        });
    return seconds();
  }

  private double seconds() {
    return (sleeper.nanoTime() - startNanos) / NANOS_A_SECOND;
  }

  private void report(String event) {
    demoPrinter.line(String.format(Locale.ROOT, "%6.2f s  %s", seconds(), event));
  }
}
