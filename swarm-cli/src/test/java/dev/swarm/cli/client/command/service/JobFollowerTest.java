package dev.swarm.cli.client.command.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.FakeSleeper;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.http.ApiClient;
import dev.swarm.cli.http.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JobFollowerTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void jobSucceedsAndIsRemovedOnlyIfItsOutputWasRead(boolean readable, @TempDir Path folder)
      throws IOException {
    String log = readable ? FakeDaemon.reply("200 OK", "") : FakeDaemon.error(500, "node is down");
    String tasks = FakeDaemon.ok("[{'ID':'t','Status':{'State':'complete'}}]");
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
    try (FakeDaemon daemon =
            new FakeDaemon(folder, request -> request.path().contains("/logs") ? log : tasks);
        ApiClient api = new ApiClient(Endpoint.parse(daemon.host()))) {
      CommandContext context =
          new CommandContext(
              api,
              new CommandContext.ClientEnvironment(
                  nowhere,
                  nowhere,
                  InputStream.nullInputStream(),
                  Map.of(),
                  InstantSource.system(),
                  new FakeSleeper(),
                  false));
      assertEquals(readable ? 0 : 125, new JobFollower(context, "job").follow(true));
      assertEquals(readable, daemon.requests().getLast().method().equals("DELETE"));
    }
  }
}
