package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Replays a night in which a task is killed for memory, crashes four times and is updated twice,
 * and the leader dies. In the morning, a deployer needs two commands to learn all of it.
 */
@NeedsHosts
@FullSuiteOnly
final class MorningAfterIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String PASSWORD = "hush-hush";

  private final TestEnvironment lab = TestEnvironment.open("morning-after");
  private final Host first = lab.host("manager0");
  private final Host second = lab.host("manager1");
  private final Host third = lab.host("manager2");

  @AfterEach
  void close() {
    lab.close();
  }

  @Test
  void deployerFindsEveryFailureWithItsCauseAndItsLogLines() throws IOException {
    startSwarm();

    lab.journal().step("the task is killed for memory");
    deploy(
        "v1",
        "echo ERROR growing in $$HOSTNAME; sleep 1; a=x; while :; do a=$$a$$a; done",
        "condition: none");
    awaitFailures(1);
    assertTrue(deployer("service", "ps", "shop_web").contains("OOM-killed (memory limit 32 MiB)"));
    assertTrue(second.swarm("health").out().contains("TaskOutOfMemory"));

    lab.journal().step("after an update, the task crashes four times, and the leader dies");
    deploy(
        "v2",
        "echo ERROR crashing in $$HOSTNAME >&2; sleep 1; exit 3",
        "delay: 1s, max_attempts: 3");
    awaitFailures(3);
    first.powerOff();
    awaitFailures(5);

    lab.journal().step("another update ends the crashes");
    deploy("v3", "echo serving; exec sleep 9999", "condition: any");
    Poller.await(
        "the task runs", LIMIT, () -> deployer("service", "logs", "shop_web").contains("serving"));

    lab.journal().step("the first command has the failures, the updates and the lost node");
    List<String> events = deployer("events", "--since", "12h", "shop").lines().toList();
    String all = String.join("\n", events);
    assertEquals(
        1, count(events, "task-failed .*exit code 137: OOM-killed \\(memory limit 32 MiB\\)"), all);
    assertEquals(4, count(events, "task-failed .*exit code 3 "), all);
    assertEquals(3, count(events, "deploy-started +stack/shop +ci"), all);
    assertEquals(2, count(events, "service-updated +service/shop_web +ci .*env VERSION"), all);
    assertFalse(all.contains(PASSWORD), all);
    Poller.await("the node is recorded", LIMIT, () -> history().contains("node-down"));
    assertTrue(history().contains("create user"));
    assertFalse(deployer("events").contains("create user"));

    lab.journal().step("the second command has the lines of each failed task");
    List<String> failed =
        Pattern.compile("\\[task (\\w+) on manager1]")
            .matcher(all)
            .results()
            .map(task -> task.group(1))
            .toList();
    assertEquals(5, failed.size(), all);
    CommandResult logs = run("service", "logs", "--since", "12h", "shop_web");
    List<String> lines = (logs.ok() + logs.err()).lines().toList();
    for (String task : failed) {
      assertEquals(1, count(lines, "ERROR \\w+ in " + task), logs::toString);
    }
  }

  private void startSwarm() {
    Concurrently.forEach(
        List.of(first, second, third),
        host -> {
          host.engine().start();
          host.daemon().start();
        });
    first.swarm("init", "--advertise-addr", first.address(), "--task-history-limit", "1").ok();
    String token = first.swarm("join-token", "-q", "manager").line();
    String leader = SwarmDriver.of(first).endpoint();
    Concurrently.forEach(
        List.of(second, third), host -> host.swarm("join", "--token", token, leader).ok());
    Poller.await("all managers vote", LIMIT, () -> first.swarm("health").out().contains("3 of 3"));

    first.swarm("user", "enable").ok();
    first
        .swarm(
            "user", "create", "ci", "--role", "deployer", "--stack", "shop", "-o", file("ci.pem"))
        .ok();
    Poller.await("the manager accepts users", LIMIT, () -> run("events").succeeded());
  }

  private void deploy(String version, String script, String restarts) throws IOException {
    String stack =
        """
        services:
          web:
            image: busybox
            hostname: "{{.Task.ID}}"
            command: [sh, -c, "%s"]
            environment: {VERSION: %s, PASSWORD: %s}
            stop_grace_period: 0s
            deploy:
              placement: {constraints: [node.hostname == manager1]}
              resources: {limits: {memory: 32M}}
              restart_policy: {%s}
              update_config: {failure_action: continue, monitor: 1s}
        """
            .formatted(script, version, PASSWORD, restarts);
    Files.writeString(Path.of(file("shop.yml")), stack);
    deployer(
        "stack", "deploy", "--detach", "--resolve-image=never", "-c", file("shop.yml"), "shop");
  }

  private void awaitFailures(int count) {
    Poller.await(
        count + " tasks have failed",
        LIMIT,
        () -> history().lines().filter(line -> line.contains("task-failed")).count() >= count);
  }

  /** Returns the events that an administrator sees; none during an election. */
  private String history() {
    return second.swarm("events").out();
  }

  private static long count(List<String> lines, String regex) {
    return lines.stream().filter(Pattern.compile(regex).asPredicate()).count();
  }

  private String file(String name) {
    return second.disk().resolve(name).toString();
  }

  private String deployer(String... words) {
    return run(words).ok();
  }

  private CommandResult run(String... words) {
    List<String> line = new ArrayList<>(List.of(DaemonProcess.program().toString()));
    line.addAll(
        List.of("--credential", file("ci.pem"), "--host", "tcp://" + second.address() + ":2376"));
    line.addAll(List.of(words));
    CommandResult result = second.run(line.toArray(String[]::new));
    lab.journal().ran(result);
    return result;
  }
}
