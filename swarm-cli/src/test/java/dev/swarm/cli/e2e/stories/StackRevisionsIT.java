package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ExternalCommands;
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
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Edits, rotates and rolls back a stack's files on a native node and a Docker Engine worker, and
 * then removes the images that no rollback needs.
 */
@NeedsHosts
@FullSuiteOnly
final class StackRevisionsIT {
  private static final String IMAGE = "127.0.0.1:5000/app:";
  private static final String STACK =
      """
      version: "3.8"
      services:
        web:
          image: busybox
          command: sleep 1000
          stop_grace_period: 0s
          configs: [site]
          secrets: [key]
          deploy:
            mode: global
            update_config: {parallelism: 0, monitor: 1s}
      configs:
        site: {file: site.txt, template_driver: golang}
      secrets:
        key: {file: key.txt}
      """;

  private final TestEnvironment environment = TestEnvironment.open("stack-revisions");
  private final Host manager = environment.host("manager0");
  private final Host dockerEngine = environment.host("stock0");

  @AfterEach
  void closeLab() {
    environment.close();
  }

  @Test
  void versionsKeepTheirNameAndPathThroughEditRotationAndRollback() throws IOException {
    SwarmDriver.init(manager).joinDockerEngine(dockerEngine);
    String file = write("stack.yml", STACK).toString();
    String[] deploy = {"stack", "deploy", "--resolve-image", "never", "-c", file, "app"};
    write("key.txt", "old");
    write("site.txt", "one {{ secret \"key\" }}");

    environment.journal().step("take over a stack from the docker CLI");
    manager.daemon().docker(deploy).ok();
    awaitFiles("one old");
    List<String> containers = dockerEngine.engine().tasks();
    manager.swarm(deploy).ok();
    assertEquals(containers, dockerEngine.engine().tasks());

    environment.journal().step("edit the config");
    write("site.txt", "two {{ secret \"key\" }}");
    manager.swarm(deploy).ok();
    awaitFiles("two old");

    environment.journal().step("rotate the secret");
    manager.swarm("secret", "rotate", "app_key", write("key.txt", "new").toString()).ok();
    awaitFiles("two new");

    environment.journal().step("the docker CLI finds the current versions");
    containers = dockerEngine.engine().tasks();
    manager.daemon().docker(deploy).ok();
    manager.swarm(deploy).ok();
    assertEquals(containers, dockerEngine.engine().tasks());

    environment.journal().step("roll back after a restart of the manager");
    manager.daemon().stop();
    manager.daemon().start();
    Poller.await("history", LIMIT, () -> manager.swarm("stack", "history", "app").succeeded());
    CommandResult rollback = manager.swarm("stack", "rollback", "app", "1");
    rollback.ok();
    assertTrue(rollback.err().contains("keeps its current value"), rollback::toString);
    awaitFiles("one new");

    environment.journal().step("docker stack rm removes every version");
    manager.daemon().docker("stack", "rm", "app").ok();
    assertEquals("", manager.swarm("secret", "ls", "-q", "-f", "name=app_key@").ok());
    assertEquals("", manager.swarm("config", "ls", "-q", "-f", "name=app_site@").ok());

    variableSurvivesTheDockerCliAndFollowsRotation();
    pruneKeepsWhatARollbackNeeds();
  }

  private void variableSurvivesTheDockerCliAndFollowsRotation() throws IOException {
    environment.journal().step("pass a secret as a variable");
    swarm("secret create pin %s", write("pin.txt", "hush-1\n"));
    swarm(
        "service create -d --name vars --mode global --no-resolve-image --stop-grace-period 0s"
            + " --update-parallelism 0 --update-monitor 1ms --secret source=pin,env=PIN busybox"
            + " sleep 1000");
    awaitVariables("hush-1,");
    manager.daemon().docker("service", "update", "-d", "--env-add", "MORE=x", "vars").ok();
    awaitVariables("hush-1,x");
    swarm("secret rotate -d pin %s", write("pin.txt", "hush-2"));
    awaitVariables("hush-2,x");
    assertEquals("", dockerEngine.docker("ps", "-aq", "-f", "name=vars").ok());
    assertFalse(swarm("service inspect vars").contains("hush"));
    swarm("service rm vars");
  }

  private void awaitVariables(String values) {
    Poller.await(
        "the variables are " + values,
        LIMIT,
        () -> {
          List<String> ids = manager.docker("ps", "-q", "-f", "name=vars").ok().lines().toList();
          return ids.size() == 1
              && manager
                  .docker("exec", ids.getFirst(), "sh", "-c", "printf %s \"$PIN,$MORE\"")
                  .out()
                  .equals(values);
        });
  }

  private void pruneKeepsWhatARollbackNeeds() throws IOException {
    environment.journal().step("pull images by digest and by tag");
    Path log = manager.log("registry");
    Process registry = manager.start(ExternalCommands.java(RegistryProgram.class), Map.of(), log);
    Poller.await("the registry", LIMIT, () -> Files.readString(log).contains("listening"));
    manager.docker("pull", IMAGE + "mine").ok();
    manager.swarm("update", "--task-history-limit", "1").ok();
    swarm(
        "service create --name idle --constraint node.role==manager --update-monitor 1ms"
            + " --rollback-monitor 1ms --stop-grace-period 0s --mount type=bind,src=%s,dst=/sleep"
            + " %smine /sleep 1000",
        environment.directory().resolve("image/bin/busybox"), IMAGE);
    swarm("service update --image %sdigest idle", IMAGE);
    swarm("service update --no-resolve-image --image %stag idle", IMAGE);
    swarm("service update --image %sprevious idle", IMAGE);
    swarm("service update --image %scurrent idle", IMAGE);
    registry.children().forEach(ProcessHandle::destroy);
    CommandResult listed = manager.swarm("image", "ls");
    assertTrue(listed.err().contains("node stock0: the node runs Docker Engine"), listed::toString);

    environment.journal().step("prune after a restart of the daemon");
    manager.daemon().stop();
    manager.daemon().start();
    Poller.await(
        "two unused images",
        LIMIT,
        () -> swarm("image prune --dry-run").endsWith("Would remove 2 images.\n"));
    assertTrue(swarm("image prune").endsWith("Removed 2 images.\n"));
    assertEquals(
        List.of("not pulled by Swarm", "previous spec of service idle", "service idle"), keptFor());
    swarm("service rollback idle");

    environment.journal().step("remove the other images automatically");
    swarm("service rm idle");
    Poller.await("two unused images", LIMIT, () -> keptFor().subList(0, 2).equals(List.of("", "")));
    assertTrue(manager.swarm("update", "--image-prune-threshold", "0").err().contains("1 to 99"));
    swarm("update --image-prune-threshold 1");
    assertTrue(swarm("info").contains("Image prune threshold"));
    Poller.await(
        "only the operator's image", LIMIT, () -> keptFor().equals(List.of("not pulled by Swarm")));
  }

  private List<String> keptFor() {
    return swarm("image ls --node manager0 --format {{.Image}}={{.KeptFor}}")
        .lines()
        .filter(line -> !line.startsWith("busybox"))
        .map(line -> line.substring(line.indexOf('=') + 1))
        .sorted()
        .toList();
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation's library is no dependency
  private String swarm(String line, Object... arguments) {
    return manager.swarm(line.formatted(arguments).split(" ")).ok();
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(manager.disk().resolve(name), text);
  }

  private void awaitFiles(String site) {
    for (Host node : List.of(manager, dockerEngine)) {
      Poller.await(
          node + " has '" + site + "'",
          LIMIT,
          () -> {
            List<String> ids = node.docker("ps", "-q", "-f", "name=app_web").ok().lines().toList();
            return ids.size() == 1
                && node.docker("exec", ids.getFirst(), "cat", "/site").out().equals(site);
          });
    }
  }
}
