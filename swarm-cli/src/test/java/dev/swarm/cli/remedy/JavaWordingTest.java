package dev.swarm.cli.remedy;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.wording.JavaWording;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.api.NodeStateException;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requires a Java equivalent for each command that the libraries' messages advise. */
class JavaWordingTest {
  private static final Path TABLE =
      Path.of("../swarm-core/src/main/resources/dev/swarm/host/wording/java-wording.txt");

  /** Procedures on hosts and checkouts, which only the command line performs. */
  private static final Pattern ONLY_FOR_THE_COMMAND_LINE =
      Pattern.compile("swarm-cli/|/core/install/|/core/loop/adopt/|/compose/");

  /** These check a host, or name a group of commands. */
  private static final Set<String> WITHOUT_EQUIVALENT = Set.of("doctor", "compose");

  private static Stream<SourceString> libraryMessages() {
    return SourceString.mainSources().stream()
        .filter(file -> !ONLY_FOR_THE_COMMAND_LINE.matcher(file.toString()).find())
        .flatMap(file -> SourceString.withCommands(file).stream());
  }

  @Test
  void everyAdvisedCommandHasAJavaCall() {
    List<String> commands =
        libraryMessages().flatMap(message -> message.commands().stream()).distinct().toList();

    assertTrue(commands.size() > 100, "the search finds only " + commands.size());
    assertEquals(
        List.of(),
        commands.stream()
            .map(command -> command.replaceAll("(?<=[a-z])%s", " %s").strip())
            .filter(command -> !command.matches("(\\S+ )?%s.*|")) // its name is computed
            .filter(command -> !WITHOUT_EQUIVALENT.contains(command))
            .filter(command -> JavaWording.translate("'swarm " + command + "'").contains("'swarm"))
            .toList());
  }

  @Test
  void noLibraryLogsACommandDirectly() {
    assertEquals(
        List.of(), libraryMessages().filter(message -> message.call().startsWith("LOG.")).toList());
  }

  @Test
  void everyJavaCallExists() throws IOException {
    assertEquals(
        List.of(),
        Files.readAllLines(TABLE).stream()
            .filter(line -> line.startsWith("swarm "))
            .map(line -> line.split(" => ")[1])
            .filter(call -> !exists(call))
            .toList());
  }

  private static boolean exists(String call) {
    String withoutArguments = call;
    while (withoutArguments.contains("(")) {
      withoutArguments = withoutArguments.replaceAll("\\([^()]*\\)", "");
    }
    Set<Class<?>> receivers = Set.of(SwarmNode.class, SwarmClient.class);
    for (String name : withoutArguments.split("\\.", -1)) {
      receivers =
          receivers.stream()
              .flatMap(type -> Stream.of(type.getMethods()))
              .filter(method -> method.getName().equals(name))
              .map(Method::getReturnType)
              .collect(toSet());
    }
    return !receivers.isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          demote it: run 'swarm node demote a$1'        | demote it: call nodes().demote("a$1")
          Run 'swarm service ps --no-trunc web'.        | Call tasks().ofService("web").
          'swarm volume resolve --keep NODE db'         | volumes().onNode(node).resolve("db")
          'swarm volume rm db --node w1'                | volumes().onNode("w1").remove("db")
          'swarm node update --availability drain w1'   | nodes().setAvailability("w1", DRAIN)
          'swarm service update --label-add a=b web'    | services().update("web", ...) (label-add a=b)
          remove one with 'swarm alert rm'              | remove one with alerts().remove(...)
          Use "docker swarm leave --force" and "docker swarm join" | Use leave(true) and join(...)
          use "docker info" to see its status           | call status() to see its status
          use --leave-volumes, or a larger --subnet     | use leaveVolumes(), or a larger subnet()
          """)
  void commandsAndFlagsBecomeCalls(String message, String expected) {
    assertEquals(expected, JavaWording.translate(message));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "it is Docker Engine: run 'docker swarm leave' on the node",
        "task web.1 failed: pip install --with dev --timeout 3 --no-deps",
        "invalid name 'swarm of bees'"
      })
  void otherProgramsCommandsStay(String message) {
    assertEquals(message, JavaWording.translate(message));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'swarm init' is not a valid service name",
        "failed to create service a: 'swarm leave' is not a valid image reference",
        "value 'swarm init' of constraint 'swarm init' is invalid",
        "mount target 'Start its daemon' must be an absolute path",
        "task web.1 on node w1: run 'swarm init' first",
        "task web.1 on node w1: hook migrate exited with code 1: too slow, use --timeout",
        "web.1 failed on w1: starting container failed: try 'swarm service rm db'",
        "service web is in a crash loop, with 0 of 1 tasks running (unknown flag --move-volumes)"
      })
  void textOfAUserOrATaskStays(String message) {
    assertEquals(message, JavaWording.translate(message));
    assertEquals(
        message + "\nCall health()", JavaWording.translate(message + "\nRun 'swarm health'"));
  }

  @Test
  void remedyInATaskErrorOfSwarmBecomesACall() {
    assertEquals(
        "task db.1: no suitable node; call nodes().promote(\"w1\")",
        JavaWording.translate("task db.1: no suitable node; run 'swarm node promote w1'"));
  }

  @Test
  void noAdviceIsMistakenForAUsersText() {
    assertEquals(
        List.of(),
        libraryMessages()
            .map(message -> message.text().replaceAll("'swarm [^']*'", "'swarm health'"))
            .map(text -> text.replace(SourceString.PLACEHOLDER, "x"))
            .filter(text -> JavaWording.translate(text).contains("'swarm health'"))
            .toList());
  }

  @Test
  void daemonKeepsTheCommands() {
    String message = LocalNodeStatus.inactive().whyNoManager();

    assertTrue(message.contains("\"docker swarm init\""));
    assertEquals(message, new NodeStateException(message).getMessage());
  }
}
