package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CliTable;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@NeedsHosts
final class DockerEngineWorkerIT {
  private static final Duration RENEWAL_LIMIT = Duration.ofMinutes(3);

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void dockerWorkerRunsTasksAndKeepsThemAcrossManagerRestart() {
    try (TestEnvironment testEnvironment = TestEnvironment.open("stock-worker")) {
      Host manager = testEnvironment.host("manager0");
      Host dockerEngine = testEnvironment.host("stock0");
      SwarmDriver swarm = SwarmDriver.init(manager);
      testEnvironment.journal().step("docker swarm join");
      swarm.joinDockerEngine(dockerEngine);
      swarm.availability(manager, "drain");
      String version = dockerEngine.docker("version", "--format", "{{.Server.Version}}").line();
      CliTable nodes = manager.swarm("node", "ls").table();
      assertEquals(version, nodes.cell("HOSTNAME", "stock0", "ENGINE VERSION"));
      dockerEngine.docker("node", "ls").assertRejected("not a swarm manager");

      testEnvironment.journal().step("tasks run, scale down, log");
      swarm.createIdle("idle", 5);
      assertEquals(5, swarm.count("idle", dockerEngine));
      swarm.scale("idle", 2);
      SwarmDriver.awaitContainers(Map.of(dockerEngine, 2));
      logs(manager, swarm);

      testEnvironment.journal().step("a scheduled job");
      scheduledJob(manager);

      testEnvironment.journal().step("kill -9 of our manager");
      restart(manager, dockerEngine, swarm);

      testEnvironment.journal().step("kill -9 of the engine");
      restartEngine(manager, dockerEngine, swarm);

      testEnvironment.journal().step("drain");
      swarm.availability(manager, "active");
      swarm.availability(dockerEngine, "drain");
      Poller.await("all moved", LIMIT, () -> swarm.count("idle", manager) == 2);
      SwarmDriver.awaitContainers(Map.of(dockerEngine, 0, manager, 2));
      swarm.availability(dockerEngine, "active");

      testEnvironment.journal().step("leave and join again");
      assertEquals("Node left the swarm.", dockerEngine.docker("swarm", "leave").line());
      swarm.awaitStatus(dockerEngine, "Down");
      manager.swarm("node", "rm", "stock0").ok();
      joinOnceByLimitedToken(manager, dockerEngine, swarm);
      swarm.scale("idle", 4);
      Poller.await("it has work", LIMIT, () -> swarm.count("idle", dockerEngine) == 2);
    }
  }

  /**
   * Checks that Docker Engine accepts a single-use join token, and that the token's label is set.
   */
  private static void joinOnceByLimitedToken(Host manager, Host dockerEngine, SwarmDriver swarm) {
    String token =
        manager
            .swarm("join-token", "create", "worker", "-q", "--uses", "1", "--label", "zone=a")
            .line();
    String[] join = {"swarm", "join", "--token", token, swarm.endpoint()};
    assertEquals("This node joined a swarm as a worker.", dockerEngine.docker(join).line());
    swarm.awaitReady(dockerEngine);
    String labels = "{{.Spec.Labels.zone}}";
    assertEquals("a", manager.swarm("node", "inspect", "-f", labels, "stock0").line());
    assertEquals(
        "Used up 1/1",
        manager.swarm("join-token", "ls", "--format", "{{.State}} {{.Uses}}").line());
  }

  /** After a crash, the engine stops its containers, and reports exit code 0 as a completion. */
  private static void restartEngine(Host manager, Host dockerEngine, SwarmDriver swarm) {
    String create =
        "service create -d --name server --restart-condition on-failure --restart-delay 0s busybox"
            + " sh -c";
    List<String> words = new ArrayList<>(List.of(create.split(" ")));
    words.add("trap 'exit 0' TERM; sleep 1000 & wait");
    manager.swarm(words.toArray(String[]::new)).ok();
    swarm.awaitReplicas("server", 1);

    dockerEngine.engine().kill();
    dockerEngine.engine().startAgain();

    Poller.await(
        "the task has failed",
        LIMIT,
        () ->
            manager
                .swarm("service", "ps", "--no-trunc", "server")
                .ok()
                .contains("Docker Engine stopped"));
    swarm.awaitReplicas("server", 1);
    manager.swarm("service", "rm", "server").ok();
    swarm.awaitReplicas("idle", 2);
  }

  private static void scheduledJob(Host manager) {
    String created =
        manager
            .swarm(
                "service",
                "create",
                "--name=job",
                "--mode=replicated-job",
                "--schedule=0 3 29 2 *",
                "--schedule-time-zone=Asia/Tokyo",
                "--restart-condition=none",
                "--no-resolve-image",
                "busybox",
                "true")
            .ok();
    assertTrue(created.contains("-02-28T18:00:00Z"), created);
    assertEquals(
        "0/0 (scheduled)", manager.swarm("service", "ls").table().cell("NAME", "job", "REPLICAS"));
    manager.swarm("service", "run", "--wait", "job").ok();
    manager.swarm("service", "update", "--schedule-suspended", "--args=false", "job").ok();
    manager.swarm("service", "run", "--wait", "job").assertRejected("non-zero exit (1)");
    assertEquals(
        List.of(" suspended", "2 failed", "1 succeeded"),
        manager
            .swarm("service", "runs", "--format={{.Run}} {{.State}}", "job")
            .ok()
            .lines()
            .toList());
    manager.swarm("service", "rm", "job").ok();
  }

  private static void logs(Host manager, SwarmDriver swarm) {
    manager
        .swarm(
            "service",
            "create",
            "-d",
            "--name",
            "talk",
            "busybox",
            "sh",
            "-c",
            "echo good morning; exec sleep 1000")
        .ok();
    swarm.awaitReplicas("talk", 1);
    Poller.await(
        "the log has what it said",
        LIMIT,
        () -> manager.swarm("service", "logs", "talk").ok().contains("good morning"));
    manager.swarm("service", "rm", "talk").ok();
  }

  private static void restart(Host manager, Host dockerEngine, SwarmDriver swarm) {
    SwarmDriver.awaitContainers(Map.of(dockerEngine, 2));
    List<String> containers = dockerEngine.engine().tasks();
    manager.daemon().kill();
    Poller.assertStaysTrue(
        "containers run without a manager",
        Duration.ofSeconds(3),
        () -> dockerEngine.engine().tasks().equals(containers));
    manager.daemon().start();
    swarm.awaitReady(dockerEngine);
    swarm.awaitReplicas("idle", 2);
    Poller.assertStaysTrue(
        "no container is restarted",
        Duration.ofSeconds(12),
        () -> dockerEngine.engine().tasks().equals(containers));
    swarm.scale("idle", 3);
    swarm.scale("idle", 2);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  @FullSuiteOnly
  void dockerWorkerRenewsShortLivedCertificateTwice() {
    // Engines renew at whole minutes after the start of validity, here once, 40 s after issue.
    renewals("stock-worker-renewal", "SWARM_TEST_CERTIFICATE_VALIDITY", "PT2M,PT20S");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  @FullSuiteOnly
  void dockerWorkerRenewsCertificateWhenManagerRequestsRotation() {
    renewals("stock-worker-rotation", "SWARM_TEST_CERTIFICATE_ROTATION", "PT20S");
  }

  /**
   * Checks certificate renewal on all nodes, triggered by the manager's environment variable. The
   * Docker Engine node must renew twice.
   */
  private static void renewals(String scenario, String variable, String value) {
    try (TestEnvironment testEnvironment = TestEnvironment.open(scenario)) {
      Host manager = testEnvironment.host("manager0");
      Host dockerEngine = testEnvironment.host("stock0");
      dockerEngine
          .engine()
          .of(EngineKind.STOCK); // AutolockAndCaRotationIT renews on the newest Engine
      Host nativeNode = testEnvironment.host("worker0");
      manager.daemon().with(variable, value);
      SwarmDriver swarm = SwarmDriver.init(manager);
      BigInteger managers = manager.daemon().certificate().getSerialNumber();
      swarm.joinDockerEngine(dockerEngine);
      BigInteger first = dockerEngine.engine().certificate().getSerialNumber();
      swarm.join(nativeNode);
      BigInteger nativeFirst = nativeNode.daemon().certificate().getSerialNumber();
      swarm.availability(manager, "drain");
      swarm.createIdle("idle", 2);
      List<String> containers = dockerEngine.engine().tasks();

      testEnvironment.journal().step("two renewals");
      BigInteger second = awaitRenewal("stock0", dockerEngine.engine()::certificate, first);
      testEnvironment.journal().step("renewed once");
      awaitRenewal("stock0", dockerEngine.engine()::certificate, second);
      testEnvironment.journal().step("renewed twice");
      awaitRenewal("worker0", nativeNode.daemon()::certificate, nativeFirst);
      awaitRenewal("manager0", manager.daemon()::certificate, managers);

      testEnvironment.journal().step("the nodes still work, also on new connections");
      swarm.awaitReady(dockerEngine);
      swarm.awaitReady(nativeNode);
      assertEquals(containers, dockerEngine.engine().tasks());
      manager.daemon().kill();
      manager.daemon().start();
      swarm.awaitReady(dockerEngine);
      swarm.awaitReady(nativeNode);
      swarm.scale("idle", 4);
      assertEquals(2, swarm.count("idle", dockerEngine));
      assertTrue(
          dockerEngine.engine().tasks().containsAll(containers), "a container was restarted");
    }
  }

  private static BigInteger awaitRenewal(
      String node, Supplier<X509Certificate> certificate, BigInteger before) {
    Poller.await(
        node + " has another certificate",
        RENEWAL_LIMIT,
        () -> !certificate.get().getSerialNumber().equals(before));
    return certificate.get().getSerialNumber();
  }
}
