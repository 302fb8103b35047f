package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.ContainerEngineProcess;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SshHost;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a deployer and a viewer who work from a machine outside the swarm. */
@NeedsHosts
@FullSuiteOnly
final class RemoteUsersIT {
  /** Starts every value that a viewer and the audit log must not show. */
  private static final String PRIVATE = "hush-hush";

  private static final String BANK =
      """
      services:
        db:
          image: busybox
          command: [sleep, "9999"]
          environment: {PASSWORD: hush-hush-environment}
          healthcheck: {test: "echo $$PASSWORD-output; false", interval: 500ms, retries: 1}
          stop_grace_period: 0s
          configs: [settings]
          networks: [proxy]
          deploy: {restart_policy: {condition: none}}
      configs: {settings: {file: token.txt}}
      networks: {proxy: {external: true}}
      """;

  private final TestEnvironment lab = TestEnvironment.open("remote-users");
  private final Host first = lab.host("manager0");
  private final Host second = lab.host("manager1");
  private final Host third = lab.host("manager2");
  private final Host laptop = lab.host("laptop");

  @AfterEach
  void close() {
    lab.close();
  }

  @Test
  void deployerWorksOverTlsAndSshUntilItIsRevoked() throws Exception {
    startManagers();
    createUsers();
    deployOverTls();
    deployOverSsh();
    exceedTheRole();
    readAsViewer();
    loseTheManagerDuringADeploy();
    deployWithDocker();
    revoke();
    readTheAuditLog();
  }

  private void startManagers() {
    Concurrently.forEach(
        List.of(first, second, third),
        host -> {
          host.engine().start();
          host.daemon().start();
        });
    first.swarm("init", "--advertise-addr", first.address()).ok();
    String token = first.swarm("join-token", "-q", "manager").line();
    String leader = SwarmDriver.of(first).endpoint();
    // An SSH tunnel must also reach a manager that listens on only one address.
    String listen = third.address() + ":2377";
    Concurrently.run(
        () -> second.swarm("join", "--token", token, leader).ok(),
        () -> third.swarm("join", "--token", token, "--listen-addr", listen, leader).ok());
  }

  private void createUsers() throws IOException {
    lab.journal().step("an administrator creates the users");
    Files.writeString(file("token.txt"), PRIVATE + "-data");
    admin("network create -d overlay proxy").ok();
    admin("user enable").ok();
    admin("user create ci --role deployer --stack shop --network proxy -o " + file("ci.pem")).ok();
    admin("user create guest --role viewer -o " + file("guest.pem")).ok();
    Path bank = Files.writeString(file("bank.yml"), BANK);
    admin("stack deploy --detach --resolve-image never -c " + bank + " bank").ok();
    swarm("context import prod ci.pem").ok();
    swarm("context use prod").ok();
  }

  private void deployOverTls() throws IOException {
    lab.journal().step("the deployer deploys over TLS");
    swarm(deploy("v1", "data") + "shop").ok();
    assertTrue(swarm("service logs shop_web").ok().contains("started v1"));
    assertEquals(PRIVATE + "-data", swarm("exec shop_web cat /run/secrets/token").line());
  }

  private void deployOverSsh() throws IOException {
    lab.journal().step("the deployer deploys over SSH, through an account without privileges");
    String url = SshHost.start(third).unprivilegedLogin(laptop);
    swarm("context import tunnel ci.pem --host " + url).ok();
    swarm("--context tunnel exec shop_web touch /data/ssh").ok();
    swarm("--context tunnel " + deploy("ssh", "data") + "shop").ok();
    assertTrue(swarm("--context tunnel service logs shop_web").ok().contains("started ssh"));
  }

  private void exceedTheRole() throws IOException {
    lab.journal().step("the deployer is denied a bind mount and another stack");
    assertFails(
        swarm(deploy("v1", laptop.disk().toString()) + "shop"), "role deployer", "mounts.type");
    assertFails(swarm(deploy("v1", "data") + "bank"), "role deployer", "stack bank");
    assertFails(swarm("service logs bank_db"), "role deployer", "service bank_db");
  }

  private void readAsViewer() {
    lab.journal().step("the viewer sees no token, environment, config or health check output");
    Poller.await(
        "an administrator sees the health check's output",
        LIMIT,
        () ->
            first
                .daemon()
                .docker("service", "ps", "--no-trunc", "bank_db")
                .ok()
                .contains(PRIVATE + "-environment-output"));

    Map<String, String> reads =
        Map.of(
            "health --format json", "health check",
            "service ps --no-trunc bank_db", "health check",
            "service inspect bank_db", "PASSWORD=",
            "config inspect bank_settings", "bank_settings",
            "stack history --format json bank", "bank_db",
            "join-token worker", "admin role");
    Concurrently.forEach(
        reads.keySet(),
        read -> {
          CommandResult result = swarm("--credential guest.pem " + read);
          assertTrue((result.out() + result.err()).contains(reads.get(read)), result::toString);
          assertNothingPrivate(result.toString());
        });
    swarm("context import guest guest.pem").ok();
    String events = docker("guest", "events --since 1h --until 0s").ok();
    assertTrue(events.contains("bank_db"), events);
    assertNothingPrivate(events);
  }

  private void loseTheManagerDuringADeploy() throws Exception {
    lab.journal().step("the deployer's manager loses power during a deploy");
    Path log = laptop.log("deploy");
    Process deploy = start(deploy("v2", "data") + "shop", log);
    Poller.await("the new task waits", LIMIT, () -> !containerOf("v2").isEmpty());
    String peers = laptop.run("ss", "-Htn", "state", "established").ok();
    assertTrue(peers.contains(first.address()), peers);
    first.powerOff();
    second.docker("exec", containerOf("v2"), "touch", "/data/v2").ok();
    assertTrue(deploy.waitFor(LIMIT));
    assertEquals(0, deploy.exitValue(), Files.readString(log));
    assertEquals(
        "ci\nci\nci", second.swarm("stack", "history", "--format", "{{.User}}", "shop").line());
  }

  private String containerOf(String version) {
    String id = second.docker("ps", "-q", "--filter", "name=shop_web").line();
    String environment = second.docker("inspect", "--format", "{{.Config.Env}}", id).ok();
    return environment.contains("VERSION=" + version) ? id : "";
  }

  private void deployWithDocker() throws IOException {
    lab.journal().step("the docker CLI uses the same credential");
    assertFails(
        docker("prod", deploy("v3", laptop.disk().toString()) + "shop"), "deployer", "mounts");
    docker("prod", deploy("v3", "data") + "shop").ok();
    Poller.await(
        "the new task starts",
        LIMIT,
        () -> docker("prod", "service logs shop_web").ok().contains("started v3"));
    Poller.await(
        "the task runs",
        LIMIT,
        () ->
            docker("prod", "service ls")
                .table()
                .cell("NAME", "shop_web", "REPLICAS")
                .equals("1/1"));
  }

  private void revoke() throws Exception {
    lab.journal().step("revocation ends the deployer's log stream");
    Path log = laptop.log("follow");
    Process follow = start("service logs --follow shop_web", log);
    Poller.await("the logs arrive", LIMIT, () -> Files.readString(log).contains("started"));
    third.swarm("user", "rm", "ci").ok();
    assertTrue(follow.waitFor(LIMIT));
    assertEquals(1, follow.exitValue());
    assertTrue(Files.readString(log).contains("revoked"), Files.readString(log));
    assertFails(swarm("--context tunnel service ls"), "ci", "revoked");
  }

  private void readTheAuditLog() throws IOException {
    lab.journal().step("the audit log names each caller, operation and result");
    List<String> records = new ArrayList<>();
    for (Host manager : List.of(first, second, third)) {
      for (String line : Files.readAllLines(manager.log("swarm"))) {
        if (line.startsWith("{\"time\"")) {
          assertNothingPrivate(line);
          JsonNode json = Json.parse(line);
          records.add(
              Stream.of("caller", "operation", "object", "result")
                  .map(field -> json.path(field).asText())
                  .collect(Collectors.joining(" ")));
        }
      }
    }
    for (String wanted :
        List.of(
            "user root Users/SetUserAccess enabled ok",
            "user root Users/CreateUser ci ok",
            "ci Deploys/Deploy shop \\S+ ok",
            "ci Exec/Run shop_web\\S+ exited with code 0",
            "ci Deploys/Deploy shop \\S+ denied",
            "ci Deploys/Deploy bank \\S+ denied",
            "ci Logs/SubscribeLogs bank_db denied",
            "ci Control/UpdateService shop_web ok",
            "user root Users/RemoveUser ci ok")) {
      assertTrue(records.stream().anyMatch(it -> it.matches(wanted)), wanted + " in " + records);
    }
  }

  /** Writes the shop's Compose file, and returns a command line that lacks only the stack. */
  private String deploy(String version, String volume) throws IOException {
    // A task is healthy once its volume has a file with the name of its version.
    Files.writeString(
        file("shop.yml"),
        """
        version: "3.8"
        services:
          web:
            image: busybox
            command: [sh, -c, "touch /data/v1 /data/v3; echo started $$VERSION; exec sleep 9999"]
            environment: {VERSION: %s, PASSWORD: hush-hush-environment}
            healthcheck: {test: "cat /data/$$VERSION", interval: 500ms, retries: 1000}
            stop_grace_period: 0s
            secrets: [token]
            volumes: ["%s:/data"]
            networks: [proxy]
            deploy:
              placement: {constraints: [node.hostname == manager1]}
              update_config: {monitor: 1s}
        secrets: {token: {file: token.txt}}
        volumes: {data: {}}
        networks: {proxy: {external: true}}
        """
            .formatted(version, volume));
    return "stack deploy --resolve-image never -c shop.yml ";
  }

  private Path file(String name) {
    return laptop.disk().resolve(name);
  }

  private CommandResult admin(String line) {
    return first.swarm(line.split(" ", -1));
  }

  private CommandResult swarm(String line) {
    return run(DaemonProcess.program() + " " + line);
  }

  private CommandResult docker(String context, String line) {
    return run(
        "DOCKER_HOST=tcp://%s:2376 DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=%s %s %s"
            .formatted(
                second.address(),
                file(".config/swarm/contexts/" + context),
                ContainerEngineProcess.CLIENT,
                line));
  }

  private CommandResult run(String line) {
    CommandResult result = laptop.run(atHome(line).toArray(String[]::new));
    lab.journal().ran(result);
    return result;
  }

  private Process start(String line, Path log) {
    return laptop.start(atHome(DaemonProcess.program() + " " + line), Map.of(), log);
  }

  private List<String> atHome(String line) {
    return List.of(
        "env -C %1$s -u XDG_CONFIG_HOME HOME=%1$s %2$s"
            .formatted(laptop.disk(), line)
            .split(" ", -1));
  }

  private static void assertFails(CommandResult result, String... words) {
    assertFalse(result.succeeded(), result::toString);
    assertTrue(Stream.of(words).allMatch(result.err()::contains), result::toString);
  }

  private static void assertNothingPrivate(String text) {
    String encoded = Base64.getEncoder().encodeToString(PRIVATE.getBytes(StandardCharsets.UTF_8));
    assertTrue(
        Stream.of(PRIVATE, encoded, "SWMTKN", "PRIVATE KEY").noneMatch(text::contains), text);
  }
}
