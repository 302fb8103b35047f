package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads the logs of tasks whose containers a real engine has removed. */
@NeedsHosts
final class KeptLogsIT {
  @AutoClose private final TestEnvironment lab = TestEnvironment.open("kept-logs");
  private final Host manager = lab.host("manager0");
  private final Host worker = lab.host("worker0");

  @ParameterizedTest
  @EnumSource(names = {"STOCK", "NEWER"})
  @FullSuiteOnly
  void logsOutliveTheirTasksButNotTheirService(EngineKind engine) {
    worker.engine().of(engine);
    SwarmDriver swarm = SwarmDriver.init(manager);
    swarm.join(worker);
    swarm.availability(manager, "drain");
    create("web", "echo out; echo err >&2", "--log-driver=local");
    create(
        "noisy",
        "seq 20000",
        "--log-driver=json-file",
        "--log-opt=max-size=100k",
        "--log-opt=max-file=2");
    create("silent", "echo nothing", "--log-driver=none");
    List.of("web", "noisy", "silent").forEach(name -> swarm.awaitReplicas(name, 1));
    Poller.await(
        "the last line",
        SwarmDriver.LIMIT,
        () -> manager.swarm("service", "logs", "--tail=1", "noisy").ok().contains("| 20000"));
    Path kept = worker.daemon().data().resolve("swarm/task-logs").resolve(id("web"));

    lab.journal().step("the tasks leave the history");
    manager.swarm("service", "scale", "-d", "web=0", "noisy=0", "silent=0").ok();
    Poller.await(
        "no container",
        SwarmDriver.LIMIT,
        () -> worker.docker("ps", "-aq", "--filter=label=com.docker.swarm.task.id").ok().isBlank());

    CommandResult web = manager.swarm("service", "logs", "--no-task-ids", "--since=1d", "web");
    assertEquals("web.1@worker0    | out\n", web.ok());
    assertEquals("web.1@worker0    | err\n", web.err());
    assertEquals("", manager.swarm("service", "logs", "--until=1h", "web").ok());
    assertEquals("", manager.daemon().docker("service", "logs", "web").ok());
    CommandResult noisy = manager.swarm("service", "logs", "noisy");
    assertTrue(noisy.ok().endsWith("| 20000\n"));
    assertTrue(noisy.err().startsWith("noisy@worker0    | (some output is missing"), noisy.err());
    CommandResult silent = manager.swarm("service", "logs", "silent");
    assertEquals("", silent.ok() + silent.err());

    lab.journal().step("the service is removed while its node is away");
    assertTrue(Files.isDirectory(kept));
    worker.daemon().kill();
    manager.swarm("service", "rm", "web").ok();
    worker.daemon().start();
    Poller.await("the logs are deleted", SwarmDriver.LIMIT, () -> !Files.exists(kept));
    assertTrue(manager.swarm("service", "logs", "--tail=1", "noisy").ok().endsWith("| 20000\n"));
  }

  private void create(String name, String script, String... flags) {
    List<String> command = new ArrayList<>(List.of("service", "create", "-d", "--name", name));
    command.addAll(List.of(flags));
    command.addAll(
        List.of("--stop-grace-period=0s", "busybox", "sh", "-c", script + "; sleep 600"));
    manager.swarm(command.toArray(String[]::new)).ok();
  }

  private String id(String service) {
    return manager.swarm("service", "inspect", "-f", "{{.ID}}", service).line();
  }
}
