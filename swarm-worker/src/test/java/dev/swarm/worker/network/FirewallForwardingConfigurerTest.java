package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script replaces the commands of a host without firewalld. */
class FirewallForwardingConfigurerTest {
  private static final String TOOL =
      """
      cd "$0"
      [ "$1" != nft ] || exit 1
      [ "$1" != env ] || echo listed >>listings
      [ ! -e broken ]
      """;

  @TempDir Path root;
  private FirewallForwardingConfigurer firewall;

  @BeforeEach
  void start() {
    firewall =
        new FirewallForwardingConfigurer(
            new KernelPrograms(
                List.of("sh", "-c", TOOL, root.toString()), Thread::startVirtualThread));
  }

  private int listings() throws IOException {
    return Files.readAllLines(root.resolve("listings")).size();
  }

  @Test
  void rulesAreCheckedAgainOnlyAfterAChange() throws IOException {
    firewall.allow(OptionalLong.of(1));
    firewall.allow(OptionalLong.of(1));
    assertEquals(1, listings());
    firewall.allow(OptionalLong.of(2));
    assertEquals(2, listings());
  }

  @Test
  void rulesAreAlwaysCheckedIfChangesCannotBeDetected() throws IOException {
    firewall.allow(OptionalLong.empty());
    firewall.allow(OptionalLong.empty());
    assertEquals(2, listings());
  }

  @Test
  void failedCheckIsRepeated() throws IOException {
    Files.createFile(root.resolve("broken"));
    firewall.allow(OptionalLong.of(1));
    firewall.allow(OptionalLong.of(1));
    assertEquals(2, listings());
  }
}
