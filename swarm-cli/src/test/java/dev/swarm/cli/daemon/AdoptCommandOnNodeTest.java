package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.testing.DockerDirectoryWriter;
import dev.swarm.testing.DockerStateBuilder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code swarm adopt} against a real node, so that the client and the routes must agree. */
@Timeout(120)
class AdoptCommandOnNodeTest {
  @TempDir Path disk;

  @Test
  void autolockedSwarmIsCheckedAdoptedRevertedAdoptedAgainAndFinished() throws IOException {
    String address = InProcessNodes.freeAddress();
    DockerStateBuilder docker = new DockerStateBuilder(address).autolock().worker("w1id", "w1");
    Path from = disk.resolve("docker/swarm");
    DockerDirectoryWriter.of(docker.build()).write(from);
    String key = docker.unlockKey();
    String adopt = "--yes --from " + from;
    try (InProcessNodes nodes = new InProcessNodes(disk);
        var _ = new NodeApiFixture(nodes.node("m1", address))) {
      expect(0, "--status", "", "has not been adopted");
      expect(1, adopt, "SWMKEY-1-" + "A".repeat(43), "unlock key");
      expect(0, "--check --from " + from, key, address, "autolocked", "2 nodes", "Next steps");

      expect(0, adopt + " --detach", key, "manager at " + address, "while 1 node reconnects");
      expect(0, "--status", "", "waiting", "0 of 1 node", "Missing:        w1", "Grace ends");
      expect(1, "--finish --yes", "", "cannot finish");
      expect(0, "--revert --yes", "", "Adoption reverted: Docker's state is back in " + from);
      assertTrue(Files.exists(from.resolve("raft")));

      expect(0, adopt + " --grace 0", key, "Orchestration has resumed.", "treated as failed: w1");
      expect(0, "--finish --yes", "", "Adoption finished: " + from + ".adopted");
      assertFalse(Files.exists(Path.of(from + ".adopted")));
      expect(0, "--yes", "", "finished");
    }
  }

  private void expect(int code, String flags, String input, String... parts) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    int actual =
        CommandDispatcher.run(
            List.of(("adopt " + flags).split(" ")),
            "unix://" + disk.resolve("m1.sock"),
            new CommandContext.ClientEnvironment(
                out,
                out,
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                Map.of(),
                InstantSource.system(),
                Sleeper.real(),
                false));
    String output = bytes.toString(StandardCharsets.UTF_8);
    assertEquals(code, actual, output);
    assertFalse(output.contains("SWMKEY-1-"), output);
    for (String part : parts) {
      assertTrue(output.contains(part), () -> "missing " + part + " in\n" + output);
    }
  }
}
