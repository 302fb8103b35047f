package dev.swarm.cli.e2e.adopt;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import java.util.stream.Stream;

/** Runs {@code swarm adopt} on one host. */
record AdoptCommandDriver(Host host) {
  CommandResult run(String... flags) {
    return runWithKey("", flags);
  }

  /** Runs the command with the unlock key on its standard input. */
  CommandResult runWithKey(String key, String... flags) {
    String[] words = Stream.concat(Stream.of("adopt"), Stream.of(flags)).toArray(String[]::new);
    if (key.isEmpty()) {
      return host.swarm(words);
    }
    CommandResult result = host.daemon().swarmWithInput(key, words);
    host.lab().journal().ran(result);
    return result;
  }

  String phase() {
    return run("--status", "--format={{.Phase}}").line();
  }

  /** Starts Docker Engine, now outside any swarm, and waits until orchestration has resumed. */
  void startEngineAndAwaitAdoption() {
    host.engine().startAgain();
    assertEquals("inactive", host.docker("info", "--format={{.Swarm.LocalNodeState}}").line());
    Poller.await(host + " is adopted", LIMIT, () -> phase().equals("adopted"));
  }

  static void assertContains(String output, String... texts) {
    for (String text : texts) {
      assertTrue(output.contains(text), () -> "no \"" + text + "\" in:\n" + output);
    }
  }

  static void assertRefused(CommandResult result, String... texts) {
    assertEquals(1, result.code(), result::toString);
    assertContains(result.err(), texts);
  }
}
