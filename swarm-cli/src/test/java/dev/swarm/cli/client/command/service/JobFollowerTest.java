package dev.swarm.cli.client.command.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.FakeSleeper;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.core.base.docker.LogFrame;
import dev.swarm.core.model.wire.LogCursor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JobFollowerTest {
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final ByteArrayOutputStream warnings = new ByteArrayOutputStream();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void jobSucceedsAndIsRemovedOnlyIfItsOutputWasRead(boolean readable, @TempDir Path folder)
      throws IOException {
    String log = readable ? FakeDaemon.reply("200 OK", "") : FakeDaemon.error(500, "node is down");
    follow(folder, log, "new", "", readable);
  }

  @Test
  void gapInTheLogFailsTheCommand(@TempDir Path folder) throws IOException {
    follow(folder, log(LogFrame.Stream.ERR, LogCursor.GAP_PREFIX + "why)\n"), "new", "", false);
  }

  @ParameterizedTest
  @CsvSource({
    "old, local, true",
    "old, syslog, true",
    "old, json-file, false",
    "old, journald, false",
    "new, local, false"
  })
  void longLastLineGetsALineBreakOnlyIfTheEngineDropsThem(
      String node, String driver, boolean drops, @TempDir Path folder) throws IOException {
    String chunk = "x".repeat(16 << 10);
    follow(folder, log(LogFrame.Stream.OUT, chunk, "x"), node, driver, true);
    assertEquals(chunk + (drops ? "x\n" : "x"), output.toString(UTF_8));
    assertEquals(drops, warnings.toString(UTF_8).contains("final line break"));
  }

  @Test
  void replacedBytesAreReported(@TempDir Path folder) throws IOException {
    follow(folder, log(LogFrame.Stream.OUT, Character.toString(0xFFFD)), "new", "", true);
    assertTrue(warnings.toString(UTF_8).contains("may be corrupt"));
  }

  private static String log(LogFrame.Stream stream, String... messages) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (String message : messages) {
      body.writeBytes(new LogFrame(stream, message.getBytes(UTF_8)).encoded());
    }
    return FakeDaemon.reply("200 OK", body.toString(UTF_8));
  }

  private void follow(Path folder, String log, String node, String driver, boolean readable)
      throws IOException {
    String tasks =
        FakeDaemon.ok(
            "[{'ID':'t','NodeID':'%s','Spec':{'LogDriver':{'Name':'%s'}},'Status':{'State':'complete'}}]"
                .formatted(node, driver));
    try (FakeDaemon daemon =
            new FakeDaemon(folder, request -> request.path().contains("/logs") ? log : tasks);
        ApiClient api = new ApiClient(Endpoint.parse(daemon.host()))) {
      CommandContext context =
          new CommandContext(
              api,
              new CommandContext.ClientEnvironment(
                  new PrintStream(output),
                  new PrintStream(warnings),
                  InputStream.nullInputStream(),
                  Map.of(),
                  InstantSource.system(),
                  new FakeSleeper(),
                  false));
      assertEquals(
          readable ? 0 : 125,
          new JobFollower(context, new JobTask(context, "job"), List.of("old"))
              .follow(true, () -> false));
      assertEquals(readable, daemon.requests().getLast().method().equals("DELETE"));
    }
  }
}
