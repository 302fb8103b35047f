package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.LoopbackNode;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packaged daemon uses the native crypto provider, or the JDK if the library is unusable. */
@FullSuiteOnly
final class NativeCryptoIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String NATIVE = "cryptography provider: AmazonCorrettoCryptoProvider";
  private static final String FALLBACK = "cannot load the native cryptography library";
  private static final String TLS_FALLBACK = "cannot load the native TLS library";

  @TempDir Path directory;
  private final ScenarioLog scenarioLog =
      ScenarioLog.of(
          "native-crypto",
          Path.of(System.getProperty("swarm.e2e.records", "target/e2e")).resolve("native-crypto"));

  @Test
  void managerWithoutTheNativeLibraryWarnsOnceAndJoinsAManagerWithIt() throws IOException {
    Path file = Files.createFile(directory.resolve("not-a-directory"));
    // The packaged library loads although the provider has no usable temporary directory.
    try (LoopbackNode first = start("first", "com.amazon.corretto.crypto.provider.tmpdir=" + file);
        LoopbackNode second = start("second", "java.library.path=" + directory)) {
      first.swarm("init", "--advertise-addr", first.address()).ok();
      String token = first.swarm("join-token", "-q", "manager").line();
      second.swarm("join", "--token", token, first.address());
      Poller.await(
          "the second manager lists both nodes", LIMIT, () -> second.ask("nodes").size() == 2);

      Poller.await("the first manager logs its provider", LIMIT, () -> lines("first", NATIVE) > 0);
      Poller.await("the second manager warns", LIMIT, () -> lines("second", FALLBACK) > 0);
      assertEquals(0, lines("first", FALLBACK));
      assertEquals(1, lines("second", FALLBACK));
      assertEquals(0, lines("first", TLS_FALLBACK));
      Poller.await(
          "the second manager warns about TLS", LIMIT, () -> lines("second", TLS_FALLBACK) == 1);
    }
  }

  private LoopbackNode start(String name, String property) {
    return new LoopbackNode(
        name,
        directory,
        scenarioLog,
        FreePorts.port(),
        Map.of("SWARM_LOG_LEVEL", "debug", "SWARM_DAEMON_JAVA_OPTS", "-D" + property));
  }

  private long lines(String node, String text) throws IOException {
    return Files.readAllLines(scenarioLog.processLog(node)).stream()
        .filter(line -> line.contains(text))
        .count();
  }
}
