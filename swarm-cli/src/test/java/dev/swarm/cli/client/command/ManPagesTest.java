package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ManPagesTest {
  private final Map<String, String> pages = Manual.pages();

  @Test
  void everyCommandHasAManPage() {
    assertEquals(CommandCatalog.PATHS.size() + 4, pages.size());
    pages.forEach((name, page) -> {
      String first = page.lines().findFirst().orElse("");
      assertTrue(first.startsWith(".TH \"" + name.replace(".1", "") + "\" 1 "), first);
      assertTrue(page.contains("\n.SH \"SYNOPSIS\"\n"), name);
    });
  }

  @Test
  void manPageShowsTheExample() {
    String page = pages.getOrDefault("swarm-service-scale.1", "");
    assertTrue(page.contains(".SH \"EXAMPLES\"\nswarm service scale web=5\n"), page);
  }

  @Test
  void manPagesListFlagsAndEnvironmentVariables() {
    String page = pages.getOrDefault("swarm-node-update.1", "");
    assertTrue(page.contains("\\fB\\-\\-availability"), page);
    String daemon = pages.getOrDefault("swarm-daemon.1", "");
    assertTrue(daemon.contains("\\-\\-listen\\-addr HOST:PORT"), daemon);
    assertTrue(daemon.contains("SWARM_LISTEN_ADDR"), daemon);
  }
}
