package dev.swarm.cli.client.command.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.FakeSleeper;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.core.install.setup.SwarmFacts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SwarmFactsReaderTest {
  private static final Map<String, String> ANSWERS =
      Map.of(
          "/nodes",
          "[{'ID':'lost','Status':{'State':'down'}}]",
          "/swarm",
          "{'FeatureLevel':11}",
          "/swarm/volumes",
          "{'Volumes':[{'Name':'data','NodeID':'lost'}]}",
          "/swarm/backups",
          "{'Volumes':[{'Name':'data','NodeID':'lost'},{'Name':'/srv/up','NodeID':'lost'},{'Name':'/srv/other','NodeID':'other'}]}");

  @Test
  void lostNodeHasItsVolumesAndItsSavedHostPaths(@TempDir Path folder) throws IOException {
    PrintStream terminal =
        new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
    try (FakeDaemon daemon =
            new FakeDaemon(
                folder,
                request ->
                    FakeDaemon.ok(
                        ANSWERS.getOrDefault(
                            request.path().replaceAll("^/v[\\d.]+|\\?.*", ""), "{}")));
        ApiClient api = new ApiClient(Endpoint.parse(daemon.host()))) {
      var environment =
          new CommandContext.ClientEnvironment(
              terminal,
              terminal,
              InputStream.nullInputStream(),
              Map.of(),
              InstantSource.fixed(Instant.EPOCH),
              new FakeSleeper(),
              false);

      SwarmFacts swarm = SwarmFactsReader.read(new CommandContext(api, environment), Map.of());

      assertEquals(List.of("data", "/srv/up"), swarm.members().getFirst().lastHost().volumes());
    }
  }
}
