package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the hints for misspelled flags and for arguments in the wrong place. */
class TypingMistakesTest {
  @TempDir Path folder;

  private Outcome run(String line) throws IOException {
    return new CommandRunner(folder, _ -> FakeDaemon.ok("{'ID':'s1'}")).run(line.split(" "));
  }

  @ParameterizedTest
  @CsvSource({
    "service create --replica 3 nginx, --replicas",
    "service create -replicas 3 nginx, --replicas",
    "service create --pubilsh=80:80 nginx, --publish",
    "service create -v a:/a nginx, --mount",
    "service create --env-add A=b nginx, --env",
    "service create --memory 1g nginx, --limit-memory",
    "service update --env A=b web, --env-add or --env-rm",
    "init --advertise-address 192.0.2.1, --advertise-addr",
    "init 192.0.2.1, --advertise-addr ADDRESS",
    "join --advertise_addr eth0 a:1, --advertise-addr",
    "join SWMTKN-1-secret a:1, --token TOKEN HOST:PORT",
    "join SWMTKN-1-secret, --token TOKEN HOST:PORT",
    "node update --drain n1, --availability drain",
    "node update n1 manager, --role manager",
    "leave force, --force",
    "compose up --remove-orphan, --remove-orphans",
    "--contxt prod node ls, --context"
  })
  void mistakeIsRejectedWithASuggestion(String line, String meant) throws IOException {
    Outcome outcome = run(line);
    assertNotEquals(0, outcome.code());
    assertTrue(outcome.err().contains(". Did you mean " + meant + "?"), outcome::err);
    assertFalse(outcome.err().contains("secret"), outcome::err);
    assertEquals(List.of(), outcome.requests());
  }

  @ParameterizedTest
  @CsvSource({
    "--replicas 3, --replicas",
    "-p 80:80, -p",
    "--env=PASSWORD=secret, --env",
    "sleep 9 --replicas=3, --replicas",
    "--port 6380, ''",
    "--user=a --character-set=b, ''",
    "-text hello, ''",
    "ls --name a, ''"
  })
  void containerGetsItsArgumentsWithAWarningIfTheyLookLikeFlagsOfTheService(
      String arguments, String flag) throws IOException {
    Outcome outcome = run("service create -d --no-resolve-image app " + arguments);
    assertEquals(0, outcome.code(), outcome::err);
    assertTrue(
        outcome.changes().contains("\"Args\":[\"" + arguments.replace(" ", "\",\"") + "\"]"),
        outcome::changes);
    assertEquals(
        flag.isEmpty() ? "" : "Warning: " + flag,
        outcome.err().replaceFirst("(?s) comes after app.*", ""));
  }
}
