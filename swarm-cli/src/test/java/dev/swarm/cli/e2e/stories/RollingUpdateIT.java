package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ExternalLoadBalancer;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Tests that no request fails during a rolling update or an automatic rollback or a canary update,
 * with ten web server replicas under load.
 */
@NeedsHosts
@FullSuiteOnly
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
        // The new node has no tasks, so it gets the canaries.
        Host dockerEngine = testEnvironment.host("stock0");
        swarm.joinDockerEngine(dockerEngine);
        canaries(testEnvironment, manager, dockerEngine, externalLoadBalancer);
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

  private static void canaries(
      TestEnvironment environment, Host manager, Host dockerEngine, ExternalLoadBalancer balancer)
      throws IOException {
    environment.journal().step("a canary that serves the wrong page, started by Docker's client");
    Set<String> old = runningTasks(manager);
    CommandResult broken =
        manager
            .daemon()
            .docker(
                "service",
                "update",
                "--label-add",
                "dev.swarm.update-canary=1",
                "--env-add",
                "VERSION=broken",
                "--update-parallelism",
                "0",
                "web");
    assertTrue(broken.err().contains("wait for promotion"), broken::toString);
    assertEquals(1, SwarmDriver.of(manager).count("web", dockerEngine));
    assertEquals(Set.of("v2", "broken"), balancer.servedMore().pages().keySet());
    assertTrue(manager.swarm("service", "ls").ok().contains("11/11 (1 canary)"));
    assertTrue(manager.swarm("service", "ps", "web").ok().contains("web.11 (canary)"));

    environment.journal().step("the rollback removes only the canary");
    manager.swarm("service", "rollback", "web").ok();
    assertTrue(balancer.served().fewestServers() >= REPLICAS);
    assertEquals(Set.of("v2"), balancer.servedMore().pages().keySet());
    assertEquals(old, runningTasks(manager));

    environment.journal().step("good canaries");
    String good =
        manager
            .swarm(
                "service",
                "update",
                "--update-canary",
                "2",
                "--env-add",
                "VERSION=v3",
                "--update-parallelism",
                "0",
                "web")
            .ok();
    assertTrue(good.contains("swarm service promote web"), good);
    assertEquals(Set.of("v2", "v3"), balancer.servedMore().pages().keySet());
    Set<String> canaries = runningTasks(manager);
    assertTrue(canaries.containsAll(old));
    canaries.removeAll(old);
    assertEquals(2, canaries.size());
    manager.swarm("service", "pause", "web").ok();
    manager.swarm("service", "resume", "web").ok();

    environment.journal().step("the promotion");
    manager.swarm("service", "promote", "web").ok();
    assertTrue(balancer.served().fewestServers() >= REPLICAS);
    assertEquals(Set.of("v3"), balancer.servedMore().pages().keySet());
    assertTrue(runningTasks(manager).containsAll(canaries));
    assertEquals(REPLICAS, runningTasks(manager).size());
  }

  private static Set<String> runningTasks(Host manager) {
    return manager
        .swarm("service", "ps", "-q", "-f", "desired-state=running", "web")
        .ok()
        .lines()
        .collect(Collectors.toCollection(HashSet::new));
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
