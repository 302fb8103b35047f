package dev.swarm.cli.e2e.adopt;

import static dev.swarm.cli.e2e.adopt.AdoptCommandDriver.assertContains;
import static dev.swarm.cli.e2e.adopt.AdoptCommandDriver.assertRefused;
import static dev.swarm.cli.e2e.adopt.DockerHosts.containers;
import static dev.swarm.cli.e2e.adopt.DockerHosts.createService;
import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.cli.client.command.adopt.AdoptCommand;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the check's advice for a service that has data in an anonymous volume. */
@NeedsHosts
@FullSuiteOnly
final class AnonymousDataAdoptionIT {
  private static final Pattern ADVICE = Pattern.compile("'(docker [^']+)'");
  private static final String MOUNT = "--mount=type=volume,dst=/data";

  @ParameterizedTest
  @CsvSource({"STOCK", "NEWER"})
  @Execution(ExecutionMode.CONCURRENT)
  void checkRefusesUntilTheVolumeIsMountedByItsName(EngineKind kind) throws IOException {
    try (TestEnvironment lab = TestEnvironment.open("adopt-anonymous-" + kind.ordinal())) {
      Host node = ManagedHosts.add(lab, "solo", kind);
      AdoptCommandDriver adopt = new AdoptCommandDriver(node);
      node.engine().start();
      node.docker("swarm", "init", "--advertise-addr", node.address()).ok();
      createService(node, "db", MOUNT, "exec sleep 100000");
      createService(node, "idle", MOUNT, "exec sleep 100000");
      node.daemon().start();
      SwarmInspector.ofDockerManager(node).awaitServices("db 1/1", "idle 1/1");
      String first = containers(node, "db").getFirst();
      node.docker("exec", first, "sh", "-c", "echo row >/data/table").ok();

      lab.journal().step("the check and the script of --cluster find the data");
      CommandResult refused = adopt.run("--check");
      assertEquals(2, refused.code(), refused::toString);
      assertContains(refused.out(), "service db", "anonymous volume at /data");
      assertFalse(refused.out().contains("service idle"), refused::out);
      String found = surveyOfTheScript(node);
      assertContains(found, "\"Target\":\"/data\",\"Service\":\"db\"", "\"Running\":true}");
      assertFalse(found.contains("idle"), found);

      assertRefused(restartDocker(node), "anonymous volume at /data", "Nothing was changed");
      assertEquals(List.of(first), containers(node, "db"));

      lab.journal().step("follow the advice");
      List<String> advice = ADVICE.matcher(refused.out()).results().map(m -> m.group(1)).toList();
      node.docker(arguments(advice.get(0))).ok();
      node.docker(arguments(advice.get(1) + " --detach")).ok();
      Poller.await(
          "the task is replaced",
          LIMIT,
          () -> containers(node, "db").stream().anyMatch(id -> !id.equals(first)));
      assertContains(adopt.run("--check").out(), "'docker rm " + first + "'");
      assertContains(surveyOfTheScript(node), first, "\"Running\":false}");
      node.docker(arguments(advice.get(2))).ok();
      adopt.run("--check").ok();
      assertEquals("", surveyOfTheScript(node));

      lab.journal().step("adopt");
      assertContains(restartDocker(node).ok(), "Swarm adopted");
      SwarmInspector.ofSwarmDaemon(node).awaitServices("db 1/1", "idle 1/1");
      String adopted = containers(node, "db").getFirst();
      assertEquals("row", node.docker("exec", adopted, "cat", "/data/table").line());

      lab.journal().step("after the adoption, a restart of the engine keeps an anonymous volume");
      String idle = containers(node, "idle").getFirst();
      node.docker("exec", idle, "sh", "-c", "echo later >/data/table").ok();
      node.run("systemctl", "restart", "docker.service").ok();
      Poller.await(
          "the next task has the data",
          LIMIT,
          () ->
              containers(node, "idle").stream()
                  .filter(id -> !id.equals(idle))
                  .anyMatch(
                      id -> node.docker("exec", id, "cat", "/data/table").line().equals("later")));
    }
  }

  @Test
  void workerIsConvertedOnlyWithConsentToLoseItsAnonymousVolumes() {
    try (TestEnvironment lab = TestEnvironment.open("adopt-anonymous-worker")) {
      Host manager = DockerHosts.add(lab, "manager0", EngineKind.STOCK);
      Host worker = ManagedHosts.add(lab, "worker0", EngineKind.STOCK);
      manager.engine().start();
      worker.engine().start();
      manager.docker("swarm", "init", "--advertise-addr", manager.address()).ok();
      String token = manager.docker("swarm", "join-token", "--quiet", "worker").line();
      worker.docker("swarm", "join", "--token", token, DockerHosts.endpoint(manager)).ok();
      createService(manager, "db", MOUNT + " --constraint=node.role==worker", "exec sleep 100000");
      worker.daemon().start();
      SwarmInspector.ofDockerManager(manager).awaitServices("db 1/1");
      String first = containers(worker, "db").getFirst();
      worker.docker("exec", first, "sh", "-c", "echo row >/data/table").ok();

      assertEquals(2, new AdoptCommandDriver(worker).run("--check").code());
      assertRefused(restartDocker(worker), "anonymous volume at /data", "--leave-volumes");
      assertEquals(List.of(first), containers(worker, "db"));

      restartDocker(worker, "--leave-volumes").ok();
      Poller.await("the task runs again", LIMIT, () -> !containers(worker, "db").isEmpty());
      assertEquals("adopted", new AdoptCommandDriver(worker).phase());
    }
  }

  private static CommandResult restartDocker(Host node, String... flags) {
    List<String> words = new ArrayList<>(List.of("env", "SWARM_HOST=" + node.daemon().url()));
    words.addAll(List.of(DaemonProcess.program().toString(), "adopt", "--restart-docker", "--yes"));
    words.addAll(List.of(flags));
    CommandResult result =
        ExternalCommands.run(node.inside(words), Map.of(), LIMIT.multipliedBy(2));
    node.lab().journal().ran(result);
    return result;
  }

  private static String[] arguments(String command) {
    return command.substring("docker ".length()).split(" ", -1);
  }

  /** The rest of the script needs systemd. */
  private static String surveyOfTheScript(Host node) throws IOException {
    try (InputStream in = AdoptCommand.class.getResourceAsStream("machine.sh")) {
      String script = new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
      String function =
          script.substring(script.indexOf("anonymous_data() {"), script.indexOf("state() {"));
      return node.run("sh", "-c", "unset DOCKER_HOST\n" + function + "anonymous_data").ok().strip();
    }
  }
}
