package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsBrowser;
import dev.swarm.cli.e2e.lab.NpmScriptInstaller;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the dashboard in Chromium against a real swarm in which a node fails. */
@NeedsBrowser
final class DashboardIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** The script limits each of its many steps, and ends at the first that takes too long. */
  private static final Duration STORY_LIMIT = Duration.ofMinutes(8);

  private static final String CUE = "cue: worker1 loses power";

  /** An XSS payload that would run if the dashboard rendered it as HTML. */
  private static final String HOSTILE = "<img src=x onerror=\"document.title='taken'\">";

  private static TestEnvironment testEnvironment;
  private static Host manager;
  private static Host lost;

  @BeforeAll
  static void swarm() throws IOException {
    testEnvironment = TestEnvironment.open("dashboard");
    manager = testEnvironment.host("manager0");
    lost = testEnvironment.host("worker1");
    List<Host> workers = List.of(testEnvironment.host("worker0"), lost);
    Stream.concat(Stream.of(manager), workers.stream())
        .parallel()
        .forEach(host ->
            host.daemon()
                .start(
                    "--engine",
                    "none",
                    "--runtime",
                    "process",
                    "--process-users",
                    "200000-200999"));
    manager.swarm("init", "--advertise-addr", manager.address()).ok();
    SwarmDriver swarm = SwarmDriver.of(manager);
    String token = swarm.workerToken();
    workers.parallelStream()
        .forEach(worker -> worker.swarm("join", "--token", token, swarm.endpoint()).ok());
    workers.forEach(swarm::awaitReady);
    create("web", 6, "i=0; while true; do i=$((i+1)); echo \"GET /page/$i 200\"; sleep 1; done");
    create("api", 3, "echo 'listening on 8080'; exec sleep 100000");
    create("mailer", 1, "exec sleep 100000", "--constraint", "node.labels.zone==north");
    String says = "cat <<'END'\n" + HOSTILE + "\nEND\nexec sleep 100000";
    create("hostile", 1, says, "--label", "x=" + HOSTILE);
    swarm.awaitReplicas("web", 6);
    swarm.awaitReplicas("api", 3);
    deployShop(100000);
    deployShop(200000);
    swarm.awaitReplicas("shop_till", 1);
  }

  /** Deploys a stack whose only task is pinned to worker0. */
  private static void deployShop(int seconds) throws IOException {
    Path file = manager.disk().resolve("shop.yml");
    Files.writeString(
        file,
        """
        services:
          till:
            runtime: process
            command: [sleep, "%d"]
            deploy: {placement: {constraints: [node.hostname==worker0]}}
        """
            .formatted(seconds));
    manager.swarm("stack", "deploy", "--detach", "-c", file.toString(), "shop").ok();
  }

  private static void create(String name, int replicas, String script, String... flags) {
    List<String> words =
        Stream.of(
                Stream.of("service", "create", "-d", "--runtime", "process", "--name", name),
                Stream.of("--replicas", Integer.toString(replicas), "--reserve-memory", "32m"),
                Stream.of(flags),
                Stream.of("sh", "-c", script))
            .flatMap(each -> each)
            .toList();
    manager.swarm(words.toArray(String[]::new)).ok();
  }

  @AfterAll
  static void end() {
    if (testEnvironment != null) {
      testEnvironment.close();
    }
  }

  @Test
  void dashboardShowsLiveStateAndCanScaleAndRollBackServices() throws Exception {
    Path program =
        NpmScriptInstaller.install(
            testEnvironment, getClass(), "dashboard", "story.js", "browser.js");
    testEnvironment.journal().step("the dashboard");
    Path links = manager.log("dashboard");
    manager.start(
        List.of(DaemonProcess.program().toString(), "dashboard", "-H", manager.daemon().url()),
        Map.of(),
        links);
    Poller.await("it prints a link", LIMIT, () -> Files.readString(links).contains("?key="));
    String link = Files.readString(links).strip();

    testEnvironment.journal().step("the browser");
    Path log = manager.log("browser");
    Process scenario =
        manager.start(
            List.of(
                "node",
                program.toString(),
                link,
                testEnvironment.logDirectory().toString(),
                HOSTILE),
            Map.of("HOME", manager.disk().toString()),
            log);
    Poller.await(
        "the story reaches its cue",
        STORY_LIMIT,
        () -> output(log).contains(CUE) || !scenario.isAlive());
    testEnvironment.journal().step("a node loses power");
    lost.powerOff();
    Poller.await("the story ends", LIMIT, () -> !scenario.isAlive());
    assertEquals(
        List.of(
            "a link lets one browser in, once",
            "the overview shows nodes and tasks",
            "scaled up",
            "rolled back",
            "logs stream",
            "hostile text stays text",
            "a cut-off reason opens in full",
            "the drain dialog shows the prediction",
            "usage is beside reservations",
            "a stack lists its revisions",
            "a rollback is labelled",
            "volume actions send their requests",
            "nobody is kept out",
            CUE,
            "its tasks run elsewhere",
            "done"),
        output(log));
  }

  private static List<String> output(Path log) throws IOException {
    return Files.readAllLines(log);
  }
}
