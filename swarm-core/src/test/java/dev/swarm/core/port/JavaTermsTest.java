package dev.swarm.core.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JavaTermsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          Use "docker swarm init" or "docker swarm join" to | Use init() or join() to
          Use the "docker info" command to see | Call status() to see
          --data-dir /x cannot be used | data directory /x cannot be used
          specify one with --advertise-addr | specify one with the builder's advertise()
          Use `--force` to ignore this message. | Call leave(true) to ignore this message.
          stop it first, or use --force | stop it first, or call forceRemove()
          run 'swarm service rm --force a$b', or | call services().forceRemove("a$b"), or
          run 'swarm adopt --revert' again | call adoption().revert() again
          --leave-volumes to move tasks | leaveVolumes() to move tasks
          --on-disconnect (the label x.y) must | the label x.y must
          """)
  void commandsAndFlagsBecomeMethods(String commandLine, String java) {
    assertEquals(java, JavaTerms.of(commandLine));
    assertEquals(java, JavaTerms.of(java));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "run 'docker swarm leave' on the node",
        "run 'swarm doctor' for the reason",
        "task web.1: unknown flag --force or --with-care",
        "task web.1: unknown flag --data-dir",
        "task web.1: cannot run main(String[])"
      })
  void otherTextIsKept(String message) {
    assertEquals(message, JavaTerms.of(message));
  }
}
