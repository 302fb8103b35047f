package dev.swarm.cli.client.command.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.SshTarget;
import dev.swarm.cli.connection.Sudo;
import dev.swarm.cli.connection.context.SshLogin;
import dev.swarm.cli.json.NodeJsonMappings;
import docker.swarmkit.v1.Node;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class NodeMaintainCommandTest {
  private static final String PRINT_NODE =
      "printf '%s\\n' \"$SWARM_NODE_HOSTNAME\" \"$SWARM_NODE_LABELS\"";
  private static final String COMPLETED =
      FakeDaemon.ok("{'State':'completed','Nodes':[{'ID':'n1','Name':'w1','Phase':'done'}]}");

  @TempDir Path folder;
  private String hostname = "w1";

  private static String running(String phase) {
    return FakeDaemon.ok(
        "{'State':'running','ClientID':'c1','Options':{'Timeout':5000000000},"
            + "'Current':{'ID':'n1','Name':'w1','Phase':'"
            + phase
            + "'}}");
  }

  private ObjectNode node() {
    ObjectNode node = Json.object().put("ID", "n1");
    node.putObject("Description").put("Hostname", hostname);
    node.putObject("Spec").putObject("Labels").put("note", hostname + "\nsecond line");
    return node;
  }

  /** Answers the maintenance requests in order, repeating the last reply. */
  private Outcome run(List<String> replies, String... words) throws IOException {
    Queue<String> left = new ConcurrentLinkedQueue<>(replies);
    return new CommandRunner(
            folder,
            request ->
                request.path().startsWith("/nodes/")
                    ? FakeDaemon.reply("200 OK", Json.text(node()))
                    : left.size() > 1 ? left.remove() : left.element())
        .run(words);
  }

  @Test
  void commandRunsOnceDespiteAnOutageAndIsNeverSentToTheDaemon() throws IOException {
    Outcome outcome =
        run(
            List.of(
                running("command"),
                FakeDaemon.error(503, "no leader"),
                running("command"),
                COMPLETED),
            "node",
            "maintain",
            "w1",
            "--local",
            "--run",
            "echo s3cret; exit 7");

    assertEquals(0, outcome.code(), outcome::toString);
    assertEquals(1, outcome.out().lines().filter("w1 | s3cret"::equals).count(), outcome.out());
    assertTrue(outcome.out().endsWith("w1: done\nMaintained 1 node.\n"), outcome.out());
    assertTrue(outcome.changes().contains("\"Result\":\"exited\",\"ExitCode\":7"));
    assertFalse(outcome.requests().toString().contains("s3cret"));
  }

  @Test
  void resumeSendsOnlyTheGivenOptions() throws IOException {
    Outcome outcome =
        run(
            List.of(COMPLETED),
            "node maintain --resume --reboot=false --monitor 0 --local --run true".split(" "));

    assertTrue(
        outcome.changes().contains("{\"Options\":{\"Reboot\":false,\"Monitor\":0}}"),
        outcome::changes);
  }

  @Test
  void warningIsPrintedOnce() throws IOException {
    String warned = FakeDaemon.ok("{'State':'running','Warnings':['careful']}");

    Outcome outcome =
        run(
            List.of(warned, warned, COMPLETED),
            "node",
            "maintain",
            "w1",
            "--local",
            "--run",
            "true");

    assertEquals("careful\n", outcome.err());
    assertEquals(0, outcome.code());
  }

  @Test
  void rebootAnnouncementIsReportedBeforeTheCommandEnds() throws IOException {
    Outcome outcome =
        run(
            List.of(running("command"), COMPLETED),
            "node",
            "maintain",
            "--all",
            "--local",
            "--run",
            "echo 'swarm: reboot'");

    assertTrue(outcome.changes().contains("\"Reboot\":true}"), outcome::changes);
  }

  @Test
  void stoppedRunExitsWithOneAndKeepsJsonAloneOnStandardOutput() throws IOException {
    Outcome outcome =
        run(
            List.of(running("command"), FakeDaemon.ok("{'State':'stopped','Message':'it broke'}")),
            "node",
            "maintain",
            "--resume",
            "--local",
            "--format",
            "json",
            "--run",
            "echo noise");

    assertEquals(1, outcome.code());
    assertEquals("{\"State\":\"stopped\",\"Message\":\"it broke\"}\n", outcome.out());
    assertTrue(outcome.err().contains("It broke.\nContinue with"), outcome.err());
  }

  @Test
  void outageBeyondTheTimeoutSaysHowToResume() throws IOException {
    Outcome outcome =
        run(
            List.of(running("rebooting"), FakeDaemon.error(503, "no leader")),
            "node",
            "maintain",
            "--all",
            "--local",
            "--run",
            "true");

    assertEquals(1, outcome.code());
    assertTrue(outcome.err().contains("--resume"), outcome.err());
  }

  @Test
  void shellSyntaxInANodeNameOrLabelStaysTextLocallyAndInTheRemoteScript() throws Exception {
    Path trace = folder.resolve("trace");
    hostname = "a'\";touch %s;$(touch %s) `touch %s` \\n".formatted(trace, trace, trace);
    String labels = Json.text(node().path("Spec").path("Labels"));

    Outcome local =
        run(
            List.of(running("command"), COMPLETED),
            "node",
            "maintain",
            "--all",
            "--local",
            "--run",
            PRINT_NODE);
    assertTrue(local.out().contains("w1 | " + hostname + "\nw1 | " + labels + "\n"), local.out());

    assertEquals(
        List.of(hostname, labels),
        startRemoteScript(PRINT_NODE).inputReader(StandardCharsets.UTF_8).lines().skip(1).toList());
    assertFalse(Files.exists(trace));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void secondRemoteCommandWaitsForTheFirstButAProbeDoesNot() throws Exception {
    Process first =
        startRemoteScript("echo locked; until [ -e ~/go ]; do sleep 0.02; done; exit 3");
    try {
      assertEquals("locked", secondLine(first));
      assertEquals(0, startRemoteScript(HostCommand.PROBE).waitFor());
      Process second = startRemoteScript("[ -e ~/go ]");
      assertEquals("waiting for an earlier command to end", secondLine(second));

      Files.createFile(folder.resolve("go"));
      assertEquals(List.of(3, 0), List.of(first.waitFor(), second.waitFor()));
    } finally {
      first.descendants().forEach(ProcessHandle::destroy);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void secondLocalCommandWaitsForTheFirst() throws Exception {
    HostCommand host =
        new HostCommand(Optional.empty(), Sudo.NEVER, Map.of("HOME", folder.toString()));
    BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      Function<String, Future<HostCommand.Result>> start =
          command -> clients.submit(() -> host.run(typedNode(), command, lines::add, _ -> {}));
      var first = start.apply("echo locked; until [ -e ~/go ]; do sleep 0.02; done; exit 3");
      Future<HostCommand.Result> second;
      try {
        assertEquals("locked", lines.take());
        second = start.apply("echo running; [ -e ~/go ]");
        assertEquals("waiting for an earlier command to end", lines.take());
      } finally {
        Files.createFile(folder.resolve("go"));
      }
      assertEquals(List.of(3, 0), List.of(first.get().exitCode(), second.get().exitCode()));
    }
  }

  private Node typedNode() {
    return NodeJsonMappings.NODE.readResponse(Node.class, node());
  }

  private static String secondLine(Process process) {
    return process.inputReader(StandardCharsets.UTF_8).lines().skip(1).findFirst().orElse("");
  }

  /** Starts the script as the login shell of an SSH server would. */
  private Process startRemoteScript(String command) throws IOException {
    ProcessBuilder loginShell =
        new ProcessBuilder("sh", "-c", Sudo.NEVER.wrap(HostCommand.REMOTE_SCRIPT));
    loginShell.environment().put("HOME", folder.toString());
    Process process = loginShell.start();
    try (OutputStream in = process.getOutputStream()) {
      in.write(HostCommand.input(typedNode(), command));
    }
    return process;
  }

  @Test
  void storedLoginReplacesTheNodesAddressAndYieldsToFlags() throws IOException {
    var login = new SshLogin(SshTarget.parse("ssh://admin@public.example:2222"), "/key");
    Map<String, SshLogin> stored = Map.of(typedNode().getId(), login);
    hostname = "node1";

    assertEquals(login, new SshOptions("", Optional.empty(), "", false).login(typedNode(), stored));
    assertEquals(
        new SshLogin(SshTarget.parse("ssh://root@public.example:2222"), "/key"),
        new SshOptions("root", Optional.empty(), "", false).login(typedNode(), stored));
    assertEquals(
        new SshLogin(SshTarget.parse("ssh://node1"), ""),
        new SshOptions("", Optional.empty(), "", true).login(typedNode(), stored));
  }

  @ParameterizedTest
  @ValueSource(strings = {"-oBatchMode=yes", "user@localhost", "localhost/", "a b", ""})
  void hostnameThatIsNotAPlainHostIsNeverPassedToSsh(String name) {
    hostname = name;
    var ssh = new SshOptions("", Optional.empty(), "", true);
    HostCommand host = new HostCommand(Optional.of(ssh), Sudo.NEVER, Map.of());

    IOException refused =
        assertThrows(IOException.class, () -> host.run(typedNode(), "true", _ -> {}, _ -> {}));
    assertTrue(String.valueOf(refused.getMessage()).endsWith("is not a host name or address"));
  }

  @ParameterizedTest
  @CsvSource({
    "--run true, exactly one of",
    "--all w1 --run true, exactly one of",
    "--resume, needs --run",
    "--all --skip --run true, --skip needs --resume",
    "--abort --run true, cannot be combined",
    "--all --local --ssh-port 22 --run true, cannot be combined",
    "--all --ssh-port 70000 --run true, a port from 1",
    "--all --ssh-user=-x --run true, a user name",
    "--all --timeout soon --run true, --timeout takes"
  })
  void invalidCommandLineSendsNoRequest(String flags, String error) throws IOException {
    Outcome outcome = run(List.of(COMPLETED), ("node maintain " + flags).split(" "));

    assertTrue(outcome.code() != 0 && outcome.err().contains(error), outcome::toString);
    assertEquals(List.of(), outcome.requests());
  }
}
