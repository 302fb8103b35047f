package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that invalid command lines exit with the same codes as Docker CLI 28.2, without its
 * Go-specific messages.
 */
class ExitCodesTest {
  @TempDir private Path folder;

  private static final Set<String> SIGNED =
      Set.of("memory-swap", "memory-swappiness", "oom-score-adj", "task-history-limit");

  private static final Map<String, String> NEGATIVE =
      Map.of("duration", "-5s", "number", "-1", "cpus", "-1", "bytes", "-1", "share", "-0.5");

  static Stream<Arguments> amounts() {
    return Stream.of("service create", "init")
        .map(CommandCatalog::get)
        .flatMap(command ->
            command.flags().stream()
                .filter(flag -> NEGATIVE.containsKey(flag.label()))
                .filter(flag -> !SIGNED.contains(flag.name()))
                .map(flag -> Arguments.of(command.path(), flag)));
  }

  @ParameterizedTest
  @MethodSource("amounts")
  void negativeValueIsRejectedWithTheFlagName(String command, Flag flag) throws IOException {
    List<String> line = new ArrayList<>(List.of(command.split(" ")));
    line.add(flag.display() + "=" + NEGATIVE.get(flag.label()));
    if (command.equals("service create")) {
      line.add("bb");
    }
    Outcome outcome =
        new CommandRunner(folder, request -> FakeDaemon.error(503, "not asked"))
            .run(line.toArray(String[]::new));
    assertEquals(125, outcome.code(), outcome.err());
    assertTrue(outcome.err().startsWith("swarm: " + flag.display() + " takes "), outcome.err());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "125 | service create --bogus bb",
        "125 | service create -x bb",
        "125 | service create -dx bb",
        "125 | service create --replicas",
        "125 | service create --replicas -1 bb",
        "125 | service create --replicas 1.5 bb",
        "125 | service create --replicas= bb",
        "125 | service create --restart-delay 5 bb",
        "125 | service create --restart-delay abc bb",
        "125 | service create --health-interval=-5s bb",
        "125 | service create --limit-memory abc bb",
        "125 | service create --limit-memory= bb",
        "125 | service create --limit-cpu abc bb",
        "125 | service create --limit-cpu 0.00000000001 bb",
        "125 | service create --limit-pids x bb",
        "125 | service create --oom-score-adj x bb",
        "125 | service create --update-max-failure-ratio a bb",
        "125 | service create -p abc bb",
        "125 | service create -p 99999:80 bb",
        "125 | service create --publish published=a,target=b bb",
        "125 | service create --tty=foo bb",
        "125 | service create --label= bb",
        "125 | service create --env =x bb",
        "125 | service create --mount foo bb",
        "125 | service create --secret= bb",
        "125 | service create --config a=b bb",
        "125 | service create --ulimit foo bb",
        "125 | service create --placement-pref foo bb",
        "125 | service create --host foo bb",
        "125 | service create --dns foo bb",
        "125 | service create --dns-search .. bb",
        "125 | service create --generic-resource foo bb",
        "125 | service create --credential-spec foo bb",
        "125 | service create --network name=a,x=y bb",
        "125 | node ls --filter x",
        "125 | init --cert-expiry foo",
        "125 | init --task-history-limit foo",
        "125 | init --task-history-limit=-5",
        "125 | init --default-addr-pool foo",
        "125 | init --data-path-port -1",
        "125 | init --default-addr-pool-mask-length x",
        "125 | init --external-ca foo",
        "125 | ca --rotate --ca-cert /nonexist",
        "125 | ca --rotate --ca-cert /etc/passwd",
        "125 | network create --label= x",
        "1 | service create",
        "1 | service create --mode foo bb",
        "1 | service create --mode= bb",
        "1 | service create --mode global --replicas 3 bb",
        "1 | service create --env-file /nonexist bb",
        "1 | service scale web=abc",
        "1 | service scale web=-1",
        "1 | service scale web",
        "1 | service scale =3",
        "1 | node update --availability foo n",
        "1 | init --availability foo",
        "1 | init --availability=",
        "1 | join --availability= x",
        "1 | join",
        "1 | join-token foo",
        "1 | node ls extra",
        "1 | bogus",
        "1 | node bogus",
        "1 | stack deploy foo",
        "1 | stack deploy -c /nonexist foo",
        "1 | network create --gateway 10.0.0.1 y",
        "1 | secret create foo",
        "1 | stack ps"
      })
  void invalidCommandLineExitsWithSameCodeAsDockerCli(int code, String line) throws IOException {
    Outcome outcome =
        new CommandRunner(folder, request -> FakeDaemon.error(503, "not asked"))
            .run(line.split(" "));
    assertEquals(code, outcome.code(), outcome.err());
    assertFalse(outcome.err().isBlank());
    assertEquals("", outcome.changes());
    for (String foreign :
        List.of("strconv", "invalid syntax", "time: ", "argument \"", "rational")) {
      assertFalse(outcome.err().contains(foreign), outcome.err());
    }
  }
}
