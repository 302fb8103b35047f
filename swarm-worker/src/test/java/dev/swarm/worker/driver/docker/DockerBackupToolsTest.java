package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.engine.support.BackupTools.Script;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DockerBackupToolsTest {
  private static final String PING = "HTTP/1.0 200 OK\n";

  @TempDir Path directory = Path.of("");
  private final AtomicInteger failingResumes = new AtomicInteger();
  private volatile boolean answersPause = true;
  private volatile boolean paused;
  private volatile boolean watchdogRuns;

  private Optional<Reply> answer(FakeDocker.Request request) {
    String body = "{}";
    switch (request.target().replaceAll("^/containers/|\\?.*", "")) {
      case "json" -> body = "[{'Id':'db','State':'running','Mounts':[{'Name':'data','RW':true}]}]";
      case "create" -> body = "{'Id':'helper'}";
      case "helper/attach" -> body = "\1\0\0\0\0\0\0" + (char) PING.length() + PING;
      case "helper/start" -> watchdogRuns = true;
      case "helper/stop" -> watchdogRuns = false;
      case "db/json" -> body = "{'State':{'Paused':" + paused + "}}";
      case "db/pause" -> {
        if (!answersPause) {
          return Optional.empty();
        }
        paused = true;
      }
      case "db/unpause" -> {
        if (!paused || failingResumes.getAndDecrement() > 0) {
          return Optional.of(new Reply(500, "cannot unpause"));
        }
        paused = false;
      }
      default -> {}
    }
    return Optional.of(Reply.ok(body.replace('\'', '"')));
  }

  private void pauseAndResume() throws IOException {
    try (FakeDocker docker = new FakeDocker(directory);
        EngineApi api = new EngineApi(docker.address())) {
      docker.answer = this::answer;
      new DockerBackupTools(api, NodeThreads::start, new SystemClock())
          .pauseWriters("restic", Set.of("data"), Duration.ofSeconds(30), lasted -> {})
          .close();
    }
  }

  @Test
  void failedResumeIsRepeated() throws IOException {
    failingResumes.set(1);
    pauseAndResume();
    assertFalse(paused);
    assertFalse(watchdogRuns);
  }

  @Test
  void watchdogOutlivesAPauseWhoseOutcomeIsUnknown() {
    answersPause = false;
    assertThrows(ApiException.class, this::pauseAndResume);
    assertTrue(watchdogRuns);
  }

  @Test
  void watchdogWithoutCurlWaitsForTheLimitAndNoLonger() throws Exception {
    String programs =
        """
        PATH=/nonexistent
        nc() { echo "nc $*"; /bin/cat; }
        sleep() { echo "sleep $*"; }
        """;
    Process shell =
        new ProcessBuilder("sh", "-c", programs + DockerBackupTools.WATCHDOG, "sh", "30", "db")
            .start();
    String call = "nc local:/engine.sock\n%s HTTP/1.0\r\nContent-Length: 0\r\n\r\n";
    assertEquals(
        call.formatted("GET /_ping") + "sleep 30\n" + call.formatted("POST /containers/db/unpause"),
        new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    assertEquals(0, shell.waitFor());
  }

  @Test
  void secretsReachTheScriptButNotTheContainersConfiguration() throws Exception {
    String secret = "hidden 'a' \"b\"\n$HOME \\ é }";
    Script script =
        new Script(
            "restic",
            "cat; printenv KEY; echo \"$2\"; false",
            List.of("--json", "a  b"),
            Map.of("KEY", secret),
            List.of());
    JsonNode request = DockerBackupTools.request(script, "");
    assertFalse(request.toString().contains("hidden"));
    Process shell =
        new ProcessBuilder(
                Stream.of("Entrypoint", "Cmd")
                    .flatMap(key -> request.path(key).valueStream())
                    .map(JsonNode::asText)
                    .toList())
            .start();
    try {
      Channels.newChannel(shell.getOutputStream()).write(DockerBackupTools.input(script));
      shell.getOutputStream().flush();
      assertEquals(
          secret + "\na  b\n",
          new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
      assertEquals(1, shell.waitFor());
    } finally {
      shell.destroy();
    }
  }

  @Test
  void scriptGetsTheDaemonsProxyButNoOtherVariable() {
    Script script = new Script("restic", "", List.of(), Map.of("KEY", "key"), List.of());
    assertEquals(
        Map.of("KEY", "key", "HTTPS_PROXY", "proxy:3128", "no_proxy", "store"),
        DockerBackupTools.withProxy(
                script,
                Map.of(
                    "HTTPS_PROXY", "proxy:3128", "no_proxy", "store", "AWS_SESSION_TOKEN", "token"))
            .secrets());
  }
}
