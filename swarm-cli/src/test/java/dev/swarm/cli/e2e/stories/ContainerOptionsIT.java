package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests container options on two versions of Docker Engine, and on a Docker Engine worker. */
@NeedsHosts
@FullSuiteOnly
final class ContainerOptionsIT {
  private static final String STACK =
      """
      x-idle: &idle
        image: busybox
        command: sleep 600
        stop_grace_period: 1s
      services:
        shm:
          <<: *idle
          shm_size: 100m
          gpus: all
          security_opt: ["no-new-privileges:true"]
          deploy: {mode: global}
        device:
          <<: *idle
          devices: ["/dev/zero:/dev/mine:r"]
          deploy: {replicas: 1, labels: {dev.swarm.conflicts: device}}
        root:
          <<: *idle
          privileged: true
          deploy: {mode: global, labels: {dev.swarm.with: device}, placement: {constraints: [node.hostname!=stock0]}}
      """;

  @Test
  void composeKeysReachTheContainersAndSurviveAnUpdateByTheDockerCli() throws IOException {
    try (TestEnvironment lab = TestEnvironment.open("container-options")) {
      Host older = lab.host("manager0");
      Host newer = lab.host("worker0");
      Host dockerEngine = lab.host("stock0");
      older.engine().of(EngineKind.STOCK);
      older.daemon().with("SWARM_ALLOW_PRIVILEGE", "devices privileged");
      newer.daemon().with("SWARM_ALLOW_PRIVILEGE", "devices privileged");
      SwarmDriver swarm = SwarmDriver.init(older);
      swarm.join(newer);
      swarm.joinDockerEngine(dockerEngine);

      lab.journal().step("deploy");
      Path file = Files.writeString(older.disk().resolve("stack.yml"), STACK);
      CommandResult deployed =
          older.swarm("stack", "deploy", "-d", "--resolve-image=never", "-c", file.toString(), "s");
      deployed.ok();
      assertTrue(deployed.err().contains("ignoring the GPU reservation"), deployed::toString);
      swarm.awaitReplicas("s_shm", 3);
      // A deploy would drop the device from several replicas, because one node does not allow it.
      swarm.scale("s_device", 2);
      for (Host host : List.of(older, newer, dockerEngine)) {
        assertTrue(
            run(host, "s_shm", "busybox grep /dev/shm /proc/mounts").contains("size=102400k"));
        assertEquals("1", status(host, "s_shm", "NoNewPrivs"));
      }
      for (Host host : List.of(older, newer)) {
        assertEquals("4", run(host, "s_device", "busybox head -c 4 /dev/mine | busybox wc -c"));
        assertFalse(isPrivileged(host, "s_device"));
      }
      Poller.await("a privileged task", LIMIT, () -> !containers(newer, "s_root", "-q").isEmpty());
      assertTrue(isPrivileged(newer, "s_root"));
      // Engine 20.10 cannot start a privileged container on a test machine that lacks a capability.
      Poller.await(
          "a privileged container", LIMIT, () -> !containers(older, "s_root", "-lq").isEmpty());
      String created = containers(older, "s_root", "-lq");
      assertEquals(
          "true", older.docker("inspect", "-f", "{{.HostConfig.Privileged}}", created).line());

      lab.journal().step("update with the docker CLI");
      older
          .daemon()
          .docker("service", "update", "-d", "--no-resolve-image", "--replicas=3", "s_device")
          .ok();
      Poller.await(
          "the third replica is pending, and says why",
          LIMIT,
          () -> {
            String tasks = older.daemon().docker("service", "ps", "--no-trunc", "s_device").ok();
            return tasks.contains("--allow-privilege devices")
                && tasks.contains("--conflicts device");
          });
    }
  }

  private static boolean isPrivileged(Host host, String service) {
    int sysAdmin = 21;
    return (Long.parseUnsignedLong(status(host, service, "CapEff"), 16) >> sysAdmin & 1) == 1;
  }

  private static String status(Host host, String service, String field) {
    return run(host, service, "busybox grep " + field + " /proc/1/status").split("\\s+", 2)[1];
  }

  private static String run(Host host, String service, String script) {
    return host.docker("exec", containers(host, service, "-q"), "sh", "-c", script).ok().strip();
  }

  private static String containers(Host host, String service, String flags) {
    String label = "label=com.docker.swarm.service.name=" + service;
    return host.docker("ps", flags, "--filter", label).ok().strip();
  }
}
