package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ExternalLoadBalancer;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests that no request fails during a rolling update or an automatic rollback, with ten web server
 * replicas under load on two hosts.
 */
@NeedsHosts
final class RollingUpdateIT {
  private static final int REPLICAS = 10;
  private static final Duration UPDATE_LIMIT = Duration.ofMinutes(3);

  /** Serves its version, and keeps serving for 2 s after SIGTERM so that clients can drain. */
  private static final String SERVER =
      """
      echo "$VERSION" > /www/index.html
      httpd -p 80 -h /www
      trap 'sleep 2; exit 0' TERM
      while :; do sleep 1000 & wait $!; done
      """;

  @Test
  void noRequestFailsDuringRollingUpdateOrRollback() throws IOException {
    try (TestEnvironment testEnvironment = TestEnvironment.open("rolling-update")) {
      Host manager = testEnvironment.host("manager0");
      Host worker = testEnvironment.host("worker0");
      Host clients = testEnvironment.host("clients");
      SwarmDriver swarm = SwarmDriver.init(manager);
      swarm.join(worker);
      testEnvironment.journal().step("ten replicas");
      create(manager);
      swarm.awaitReplicas("web", REPLICAS);
      try (ExternalLoadBalancer externalLoadBalancer =
          new ExternalLoadBalancer(manager, clients, "web")) {
        assertEquals(Set.of("v1"), externalLoadBalancer.servedMore().pages().keySet());
        update(testEnvironment, manager, externalLoadBalancer);
        rollBack(
            testEnvironment,
            manager,
            externalLoadBalancer,
            "an image that is not there",
            "--image",
            "does-not-exist");
        rollBack(
            testEnvironment,
            manager,
            externalLoadBalancer,
            "a program that fails",
            "--args",
            "sh -c 'exit 1'");
      }
    }
  }

  private static void create(Host manager) {
    manager
        .swarm(
            "service",
            "create",
            "-d",
            "--name",
            "web",
            "--replicas",
            Integer.toString(REPLICAS),
            "--publish",
            "mode=host,target=80",
            "--env",
            "VERSION=v1",
            "--health-cmd",
            "wget -q -O /dev/null http://127.0.0.1/",
            "--health-interval",
            "2s",
            "--stop-grace-period",
            "20s",
            "--update-order",
            "start-first",
            "--update-parallelism",
            "2",
            "--update-monitor",
            "3s",
            "--update-failure-action",
            "rollback",
            "busybox",
            "sh",
            "-c",
            SERVER)
        .ok();
  }

  private static void update(
      TestEnvironment testEnvironment, Host manager, ExternalLoadBalancer externalLoadBalancer)
      throws IOException {
    testEnvironment.journal().step("an update");
    manager.swarm("service", "update", "-d", "--env-add", "VERSION=v2", "web").ok();
    awaitState(manager, "completed", "");
    ExternalLoadBalancer.ResponseCounts during = externalLoadBalancer.served();
    testEnvironment.journal().step("clients saw " + during);
    assertEquals(Set.of("v1", "v2"), during.pages().keySet());
    assertTrue(during.fewestServers() >= REPLICAS, during::toString);
    ExternalLoadBalancer.ResponseCounts after = externalLoadBalancer.servedMore();
    assertEquals(Set.of("v2"), after.pages().keySet());
  }

  private static void rollBack(
      TestEnvironment testEnvironment,
      Host manager,
      ExternalLoadBalancer externalLoadBalancer,
      String what,
      String flag,
      String broken)
      throws IOException {
    testEnvironment.journal().step("an update to " + what);
    String before = updateStarted(manager);
    CommandResult update = manager.swarm("service", "update", flag, broken, "web");
    assertEquals(1, update.code(), update::toString);
    assertTrue(update.err().contains("was rolled back: task web."), update::toString);
    awaitState(manager, "rollback_completed", before);
    ExternalLoadBalancer.ResponseCounts during = externalLoadBalancer.served();
    testEnvironment.journal().step("clients saw " + during);
    assertEquals(Set.of("v2"), during.pages().keySet());
    assertEquals(REPLICAS, during.fewestServers(), "old replicas ran all the time");
    assertEquals("busybox:latest", inspect(manager, "{{.Spec.TaskTemplate.ContainerSpec.Image}}"));
    assertEquals(Set.of("v2"), externalLoadBalancer.servedMore().pages().keySet());
    assertEquals(REPLICAS, SwarmDriver.of(manager).placement("web").size());
  }

  private static void awaitState(Host manager, String state, String notStarted) {
    Poller.await(
        "the update is " + state,
        UPDATE_LIMIT,
        () ->
            !updateStarted(manager).equals(notStarted)
                && inspect(manager, "{{.UpdateStatus.State}}").equals(state));
  }

  /** Returns the update's start time, which distinguishes it from the previous update. */
  private static String updateStarted(Host manager) {
    return inspect(manager, "{{.UpdateStatus.StartedAt}}");
  }

  private static String inspect(Host manager, String format) {
    return manager.daemon().docker("service", "inspect", "--format", format, "web").line();
  }
}
