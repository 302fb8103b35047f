package dev.swarm.cli.e2e.adopt;

import static dev.swarm.cli.e2e.adopt.AdoptCommandDriver.assertContains;
import static dev.swarm.cli.e2e.adopt.DockerHosts.awaitPage;
import static dev.swarm.cli.e2e.adopt.DockerHosts.containers;
import static dev.swarm.cli.e2e.adopt.DockerHosts.createService;
import static dev.swarm.cli.e2e.adopt.SwarmInspector.assertSameLines;
import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Adopts a swarm of one node in place, which restarts all its tasks. */
@NeedsHosts
final class SingleNodeAdoptionIT {
  /** Serves a page from its volume, with one line for every start of the service. */
  private static final String COUNTER =
      "echo start >>/data/index.html; exec httpd -f -p 80 -h /data";

  private static final String STARTED_TWICE = "start\nstart";

  @ParameterizedTest
  @CsvSource({"STOCK, false", "NEWER, true"})
  @Execution(ExecutionMode.CONCURRENT)
  void tasksRestartOnceWithTheirVolumesLabelsAndNetworks(EngineKind kind, boolean engineCrashes) {
    try (TestEnvironment lab = TestEnvironment.open("adopt-single-" + kind.ordinal());
        DeferredAssertions soft = new DeferredAssertions(lab.journal())) {
      Host node = DockerHosts.add(lab, "solo", kind);
      Host outside = lab.host("outside");
      AdoptCommandDriver adopt = new AdoptCommandDriver(node);
      lab.journal().step("a Docker swarm of one node");
      createSwarm(node);
      node.daemon().start();
      SwarmInspector docker = SwarmInspector.ofDockerManager(node);
      docker.awaitServices("counter 1/1", "client 1/1", "setup 0/1 (1/1 completed)");
      List<String> objects = docker.objects();
      List<String> job = docker.tasks(List.of("setup"));

      lab.journal().step("check and adopt");
      String report = adopt.run("--check").ok();
      soft.check(
          "the check lists the restarts",
          () -> assertContains(report, "Tasks that would restart", "client.1", "counter.1"));
      if (engineCrashes) {
        node.engine().kill(); // leaves containers, VXLAN devices and firewall rules behind
      } else {
        node.engine().stop();
      }
      assertContains(adopt.run("--yes").ok(), "Swarm adopted", "systemctl start docker");
      adopt.startEngineAndAwaitAdoption();

      SwarmInspector swarm = SwarmInspector.ofSwarmDaemon(node);
      swarm.awaitNodes("solo Ready Leader");
      swarm.awaitServices("counter 1/1", "client 1/1", "setup 0/1 (1/1 completed)");
      soft.check("objects are equal", () -> assertSameLines(objects, swarm.objects()));
      soft.check(
          "the virtual IP leads to the old data",
          () -> awaitPage(node, containers(node, "client").getFirst(), "counter", STARTED_TWICE));
      soft.check(
          "the published port leads to the old data",
          () ->
              Poller.await(
                  "port 8080 answers",
                  LIMIT,
                  () -> outside.page(node, 8080).strip().equals(STARTED_TWICE)));
      soft.check(
          "the job did not run again", () -> assertSameLines(job, swarm.tasks(List.of("setup"))));

      lab.journal().step("finish");
      assertContains(adopt.run("--finish", "--yes").ok(), "Adoption finished");
      assertFalse(Files.exists(DockerHosts.setAsideDirectory(node)));
      node.swarm("health").ok();
    }
  }

  private static void createSwarm(Host node) {
    node.engine().start();
    node.docker("swarm", "init", "--advertise-addr", node.address()).ok();
    node.docker("node", "update", "--label-add=disk=ssd", node.name()).ok();
    node.docker("network", "create", "--driver=overlay", "back").ok();
    createService(
        node,
        "counter",
        "--constraint=node.labels.disk==ssd --mount=src=data,dst=/data --network=back -p 8080:80",
        COUNTER);
    // The adoption must start this task again although its restart policy would not.
    createService(node, "client", "--network=back --restart-condition=none", "exec sleep 100000");
    createService(node, "setup", "--mode=replicated-job", "true");
  }
}
