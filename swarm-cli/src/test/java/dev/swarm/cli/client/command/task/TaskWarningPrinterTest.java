package dev.swarm.cli.client.command.task;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TaskWarningPrinterTest {
  private static final String SERVICE =
      "{'ID':'s1','Spec':{'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'app'}},"
          + "'Mode':{'Replicated':{'Replicas':2}}}}";
  private static final String NODE =
      "{'ID':'n1','Description':{'Hostname':'one'},'Status':{'State':'ready'}}";
  private static final String EXPECTED =
      """
      Warning: service web on node one: old image
      Warning: service web on node one: old volume
      """;

  @TempDir Path folder;

  private static String task(int slot, String state, String message) {
    return ("{'ID':'%s%d','ServiceID':'s1','NodeID':'n1','Slot':%d,'DesiredState':'%s',"
            + "'Status':{'State':'%s','Message':'%s'}}")
        .formatted(state, slot, slot, state, state, message);
  }

  private static String answer(FakeDaemon.Request request) {
    return FakeDaemon.ok(
        switch (request.path().split("\\?", 2)[0]) {
          case "/tasks" ->
              List.of(
                      task(1, "running", "started; warning: old image"),
                      task(2, "running", "started; warning: old image; warning: old volume"),
                      task(2, "shutdown", "shutdown; warning: no longer relevant"))
                  .toString();
          case "/nodes" -> "[" + NODE + "]";
          case "/nodes/n1" -> NODE;
          case "/services" -> "[" + SERVICE + "]";
          default -> SERVICE;
        });
  }

  private String warnings(String... words) throws IOException {
    Outcome outcome = new CommandRunner(folder, TaskWarningPrinterTest::answer).run(words);
    assertEquals(0, outcome.code(), outcome.err());
    return outcome.err();
  }

  @Test
  void servicePsPrintsEachWarningOnce() throws IOException {
    assertEquals(EXPECTED, warnings("service", "ps", "web"));
  }

  @Test
  void serviceUpdatePrintsEachWarningOnce() throws IOException {
    assertEquals(EXPECTED, warnings("service", "update", "--force", "web"));
  }

  @Test
  void quietAndFormatFlagsSuppressWarnings() throws IOException {
    assertEquals("", warnings("service", "ps", "-q", "web"));
    assertEquals("", warnings("service", "ps", "--format", "{{.Name}}", "web"));
  }
}
