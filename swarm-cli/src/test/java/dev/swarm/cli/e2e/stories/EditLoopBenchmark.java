package dev.swarm.cli.e2e.stories;

import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Laptop;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Times an {@link EditLoop} against Docker Compose, on the node and from a laptop over SSH. Both
 * programs use the classic builder. The properties {@code edit.rounds} and {@code
 * edit.roundTripMillis} change the defaults, and {@code edit.timeline=true} adds timelines.
 */
@NeedsHosts
@NeedsDockerCompose
final class EditLoopBenchmark {
  private static final int ROUNDS = Integer.getInteger("edit.rounds", 5);
  private static final int ROUND_TRIP_MILLIS = Integer.getInteger("edit.roundTripMillis", 50);
  private static final String CLASSIC_STORE = "--feature=containerd-snapshotter=false";

  @Test
  void classicStore() throws Exception {
    compareOnNode(CLASSIC_STORE);
  }

  @Test
  void containerdStore() throws Exception {
    compareOnNode(ImageBuilder.CONTAINERD_STORE);
  }

  @Test
  void laptop() throws Exception {
    compareFromLaptop("SWARM_SSH_REUSE=1");
  }

  /** The first command after a pause costs this much. */
  @Test
  void laptopWithNewLogins() throws Exception {
    compareFromLaptop("SWARM_SSH_REUSE=0");
  }

  private static void compareOnNode(String store) throws Exception {
    try (TestEnvironment lab = TestEnvironment.open("edit-loop")) {
      Host manager = lab.host("manager");
      Host docker = lab.host("docker");
      manager.engine().with(store);
      docker.engine().with(store).start();
      SwarmSetup.start(manager);
      EditLoop swarm =
          onNode(manager, DaemonProcess.program() + " -H " + manager.daemon().url() + " compose");
      EditLoop compose = onNode(docker, "docker-compose");

      alternate(swarm, compose);

      lab.journal().compared("up after an edit, " + store, swarm.edited, compose.edited, 1.3);
      lab.journal().compared("an unchanged up, " + store, swarm.unchanged, compose.unchanged, 1.1);
    }
  }

  private static EditLoop onNode(Host host, String program) throws IOException {
    return new EditLoop(
        host,
        host.disk().resolve("shop"),
        "DOCKER_HOST=" + host.engine().url() + " " + program,
        script -> host.run("bash", "-c", script));
  }

  private static void compareFromLaptop(String reuse) throws Exception {
    try (TestEnvironment lab = TestEnvironment.open("edit-loop-laptop")) {
      Host manager = lab.host("manager");
      Host docker = lab.host("docker");
      Host client = lab.host("laptop");
      List.of(manager, docker, client).forEach(host -> host.engine().with(CLASSIC_STORE));
      docker.engine().start();
      SwarmSetup.start(manager);
      Laptop laptop = Laptop.start(client, Duration.ofMillis(ROUND_TRIP_MILLIS), manager, docker);
      EditLoop swarm =
          new EditLoop(
              manager,
              client.disk().resolve("swarm/shop"),
              reuse + " swarm -H " + Laptop.swarmUrl(manager) + " compose",
              laptop::run);
      EditLoop compose =
          new EditLoop(
              docker,
              client.disk().resolve("docker/shop"),
              "DOCKER_HOST=" + Laptop.dockerUrl(docker) + " docker-compose",
              laptop::run);

      alternate(swarm, compose);

      String setting = " from %d ms away, %s".formatted(ROUND_TRIP_MILLIS, reuse);
      ScenarioLog journal = lab.journal();
      journal.compared("ps" + setting, swarm.listed, compose.listed, 0.7);
      journal.compared("an unchanged up" + setting, swarm.unchanged, compose.unchanged, 0.7);
      journal.compared("up after an edit" + setting, swarm.edited, compose.edited, 0.7);
      journal.step(
          "SSH logins: %d against %d".formatted(laptop.logins(manager), laptop.logins(docker)));
    }
  }

  private static void alternate(EditLoop swarm, EditLoop compose) throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      swarm.measure();
      compose.measure();
    }
    if (Boolean.getBoolean("edit.timeline")) {
      swarm.printTimelines();
      compose.printTimelines();
    }
  }
}
