package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BusyboxImage;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.util.List;
import org.junit.jupiter.api.Test;

@NeedsHosts
@FullSuiteOnly
final class PodmanIT {
  @Test
  void serviceIsCreatedRestartedMovedAndRemovedOnPodman() {
    try (TestEnvironment testEnvironment = TestEnvironment.open("podman")) {
      Host manager = testEnvironment.host("manager0");
      Host worker = testEnvironment.host("worker0");
      SwarmDriver swarm = SwarmDriver.of(manager);
      for (Host host : List.of(manager, worker)) {
        host.engine().of(EngineKind.PODMAN).start();
        host.daemon().start();
      }
      manager.swarm("init", "--advertise-addr", manager.address()).ok();
      worker.swarm("join", "--token", swarm.workerToken(), swarm.endpoint()).ok();
      swarm.awaitReady(worker);
      swarm.availability(manager, "drain");
      create(testEnvironment, manager, worker);
      die(testEnvironment, swarm, worker);
      passThrough(testEnvironment, worker);
      move(testEnvironment, swarm, manager, worker);
    }
  }

  private static void create(TestEnvironment testEnvironment, Host manager, Host worker) {
    testEnvironment.journal().step("create");
    String start = "echo one two three; exec httpd -f -p 80 -h /www";
    CommandResult created =
        manager.swarm(
            "service",
            "create",
            "--name",
            "web",
            "--publish",
            "mode=host,published=80,target=80",
            "--stop-grace-period",
            "1s",
            "busybox",
            "sh",
            "-c",
            start);
    assertTrue(created.ok().contains("converged"), created::toString);
    Poller.await("a page", LIMIT, () -> manager.page(worker, 80).equals(BusyboxImage.PAGE));
    Poller.await(
        "every word of the log",
        LIMIT,
        () -> manager.swarm("service", "logs", "--raw", "web").line().equals("one two three"));
  }

  private static void die(TestEnvironment testEnvironment, SwarmDriver swarm, Host worker) {
    testEnvironment.journal().step("a container dies");
    List<String> before = worker.engine().tasks();
    worker.docker("kill", before.getFirst().split(" ", 2)[0]).ok();
    Poller.await(
        "another one runs",
        LIMIT,
        () -> worker.engine().tasks().size() == 1 && !worker.engine().tasks().equals(before));
    swarm.awaitReplicas("web", 1);
  }

  private static void passThrough(TestEnvironment testEnvironment, Host worker) {
    testEnvironment.journal().step("what the engine answers itself");
    assertEquals("hi", worker.daemon().docker("run", "--rm", "busybox", "echo", "hi").line());
    String container = worker.daemon().docker("ps", "-q").ok().lines().findFirst().orElseThrow();
    assertEquals("there", worker.daemon().docker("exec", container, "echo", "there").line());
  }

  private static void move(
      TestEnvironment testEnvironment, SwarmDriver swarm, Host manager, Host worker) {
    testEnvironment.journal().step("drain and remove");
    swarm.availability(manager, "active");
    swarm.availability(worker, "drain");
    Poller.await("a page", LIMIT, () -> worker.page(manager, 80).equals(BusyboxImage.PAGE));
    assertEquals("web", manager.swarm("service", "rm", "web").line());
    Poller.await("nothing is left", LIMIT, () -> manager.engine().tasks().isEmpty());
  }
}
