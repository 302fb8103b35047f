package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.LoopbackNode;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.WebhookReceiver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@FullSuiteOnly
final class HealthIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int REPLICAS = 4;
  private static final String CREATE_CRASHER =
      "service create -d --name crasher --restart-delay 0s --runtime process false";

  @TempDir Path directory;
  private final List<LoopbackNode> nodes = new ArrayList<>();
  private final ScenarioLog scenarioLog =
      ScenarioLog.of(
          "health",
          Path.of(System.getProperty("swarm.e2e.records", "target/e2e")).resolve("health"));

  @AfterEach
  void end() {
    nodes.forEach(LoopbackNode::close);
  }

  private LoopbackNode start(String name) {
    LoopbackNode node = new LoopbackNode(name, directory, scenarioLog);
    nodes.add(node);
    return node;
  }

  private LoopbackNode join(String name, LoopbackNode manager, String role) {
    LoopbackNode node = start(name);
    String token = manager.swarm("join-token", "-q", role).line();
    node.swarm("join", "--token", token, manager.address());
    // On a busy machine the join continues in the background.
    Poller.await(name + " is in the swarm", LIMIT, node::isMember);
    return node;
  }

  private static void awaitCode(LoopbackNode asked, int code) {
    Poller.await(
        "'swarm health' ends with " + code, LIMIT, () -> asked.swarm("health").code() == code);
  }

  @Test
  void healthAndMetricsReportWorkerFailureAndQuorumLoss() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    LoopbackNode first = start("m1");
    assertEquals(3, first.swarm("health").code());
    first.swarm("init", "--advertise-addr", first.address()).ok();
    LoopbackNode second = join("m2", first, "manager");
    LoopbackNode third = join("m3", first, "manager");
    LoopbackNode worker = join("w1", first, "worker");
    awaitCode(first, 0);
    awaitCode(second, 0);

    CommandResult elsewhere = worker.swarm("health");
    assertEquals(3, elsewhere.code());
    assertTrue(elsewhere.err().contains(first.address()), elsewhere.err());
    assertEquals(0, worker.metric("swarm_node_manager"));

    first
        .swarm(
            "service",
            "create",
            "--name",
            "web",
            "--replicas",
            "" + REPLICAS,
            "--runtime",
            "process",
            "sleep",
            "100000")
        .ok();
    assertEquals(
        REPLICAS, first.metric("swarm_manager_tasks_total{state=\"running\"}"), first.scrape());

    reportsACrashLoop(first);

    worker.losePower();
    awaitCode(first, 1);
    assertTrue(first.swarm("health").out().contains("- node w1 has been down for"));
    LoopbackNode leader =
        List.of(first, second, third).stream().filter(HealthIT::leads).findFirst().orElseThrow();
    Poller.await(
        "the failover is measured",
        LIMIT,
        () ->
            leader.metric("swarm_failover_detection_seconds_count") >= 1
                && leader.metric("swarm_failover_replacement_seconds_count") >= 1
                && leader.metric("swarm_health_status") == 1);
    assertTrue(leader.metric("swarm_failover_replacement_seconds_max") > 0);
    checkFormat(leader.scrape());

    second.losePower();
    third.losePower();
    awaitCode(first, 2);
    String output = first.swarm("health").out();
    assertTrue(output.startsWith("No quorum: 1 of 3 managers answer, and 2 are needed"), output);
    assertTrue(output.contains("start the daemons of m2, m3;"), output);
    assertEquals("no-quorum", first.swarm("health", "--format", "{{.Status}}").out().strip());
    Poller.await("so do the figures", LIMIT, () -> first.metric("swarm_health_status") == 2);
  }

  @Test
  void receiverLearnsOfACrashLoopADeadLeaderAndALostQuorum() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    LoopbackNode first = start("a1");
    first.swarm("init", "--advertise-addr", first.address()).ok();
    join("a2", first, "manager");
    join("a3", first, "manager");
    awaitCode(first, 0);
    try (WebhookReceiver receiver = new WebhookReceiver()) {
      first.swarm("alert", "add", "ops", receiver.url("alerts"), "--after", "20s").ok();
      first.swarm("alert", "add", "alive", receiver.url("heartbeat"), "--heartbeat").ok();
      first.swarm("alert", "test", "ops").ok();
      receiver.await("firing SwarmTest swarm");

      scenarioLog.step("a crash loop");
      first.swarm(CREATE_CRASHER.split(" ", -1)).ok();
      receiver.await("firing SwarmServiceCrashLooping service/crasher");
      receiver.await("heartbeat");
      first.swarm("service", "rm", "crasher").ok();

      scenarioLog.step("the leader dies, and the new leader ends the alert");
      LoopbackNode leader = nodes.stream().filter(HealthIT::leads).findFirst().orElseThrow();
      List<LoopbackNode> others = new ArrayList<>(nodes);
      others.remove(leader);
      leader.losePower();
      JsonNode down = receiver.await("firing SwarmNodeDown node/" + leader);
      assertTrue(
          down.at("/annotations/effects").asText().contains("does not respond"), down::toString);
      receiver.await("resolved SwarmServiceCrashLooping service/crasher");

      scenarioLog.step("a follower reports the lost quorum");
      LoopbackNode newLeader = others.stream().filter(HealthIT::leads).findFirst().orElseThrow();
      others.remove(newLeader);
      newLeader.losePower();
      receiver.await("firing SwarmNoQuorum swarm");

      scenarioLog.step("all managers restart");
      List.of(others.getFirst(), leader, newLeader)
          .forEach(node -> node.restartAsVersion(Map.of()));
      receiver.await("resolved SwarmNoQuorum swarm");
      receiver.await("resolved SwarmNodeDown node/" + leader);
      for (LoopbackNode node : nodes) {
        assertFalse(
            Files.readString(scenarioLog.processLog(node.toString()))
                .contains(WebhookReceiver.SECRET));
      }
    }
  }

  private static void reportsACrashLoop(LoopbackNode manager) throws IOException {

    manager.swarm(CREATE_CRASHER.split(" ", -1)).ok();
    Poller.await(
        "the crash loop is counted",
        LIMIT,
        () -> manager.metric("swarm_health_services_crash_looping") == 1);
    assertEquals(
        1,
        manager.metric("swarm_health_problem{kind=\"ServiceCrashLooping\",severity=\"warning\"}"));
    assertFalse(manager.scrape().contains("crasher"), "service names are opt-in");
    CommandResult health = manager.swarm("health");
    assertEquals(1, health.code());
    assertTrue(health.out().contains("- service crasher is in a crash loop"), health::toString);
    manager.swarm("service", "rm", "crasher").ok();
    awaitCode(manager, 0);
  }

  private static boolean leads(LoopbackNode node) {
    try {
      return node.metric("swarm_manager_leader") == 1;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Validates the metrics and alert rules with promtool, if it is installed. Exit code 3 means only
   * lint warnings, such as unconventional names.
   */
  private void checkFormat(String scraped) throws IOException {
    if (!ExternalCommands.run(List.of("sh", "-c", "command -v promtool")).succeeded()) {
      return;
    }
    Path file = Files.writeString(directory.resolve("scraped"), scraped);
    CommandResult checked =
        ExternalCommands.run(
            List.of("sh", "-c", "promtool check metrics <\"$0\"", file.toString()));
    scenarioLog.ran(checked);
    assertTrue(checked.code() == 0 || checked.code() == 3, checked.err());
    Path rules = Path.of("").toAbsolutePath().resolveSibling("docs/metrics/alerts.yml");
    scenarioLog.ran(ExternalCommands.run(List.of("promtool", "check", "rules", rules.toString())));
    ExternalCommands.run(List.of("promtool", "check", "rules", rules.toString())).ok();
  }
}
