package dev.swarm.cli.client.command.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.core.base.docker.LogFrame;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StackLogsCommandTest {
  @TempDir Path folder;
  private String services = "[{'Spec':{'Name':'s_web'}},{'Spec':{'Name':'s_db'}}]";
  private String ending = "";

  private static String frame(LogFrame.Stream stream, String text) {
    byte[] bytes = new LogFrame(stream, text.getBytes(StandardCharsets.UTF_8)).encoded();
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static String line(String time, String service, String text) {
    String details =
        "com.docker.swarm.service.id=%s,com.docker.swarm.task.id=%s".formatted(service, service);
    return frame(LogFrame.Stream.OUT, time + " " + details + " " + text + "\n");
  }

  private String answer(FakeDaemon.Request request) {
    if (request.path().startsWith("/stacks/s/logs?")) {
      return FakeDaemon.reply(
          "200 OK",
          line("T2", "s_web", "b") + line("T2", "s_web", "c") + line("T1", "s_db", "a") + ending);
    }
    if (request.path().equals("/tasks/gone")) {
      return FakeDaemon.error(404, "task gone not found");
    }
    return FakeDaemon.ok(request.path().startsWith("/services?") ? services : "{'Slot':1}");
  }

  private Outcome run(String flags) throws IOException {
    return new CommandRunner(folder, this::answer)
        .run(("stack logs --no-resolve --no-task-ids " + flags).split(" "));
  }

  @Test
  void linesAreSortedByTimeAndAligned() throws IOException {
    assertEquals("s_db.1@     | a\ns_web.1@    | b\ns_web.1@    | c\n", run("s").out());
  }

  @Test
  void followedLinesArePrintedAsTheyArrive() throws IOException {
    Outcome outcome = run("-f -t s");

    assertEquals("T2 s_web.1@    | b\nT2 s_web.1@    | c\nT1 s_db.1@     | a\n", outcome.out());
    assertTrue(outcome.requests().toString().contains("follow=1"));
  }

  @Test
  void incompleteStreamPrintsItsLinesAndThenFails() throws IOException {
    ending = frame(LogFrame.Stream.SYSTEM_ERROR, "node w1 is down");
    Outcome outcome = run("s");

    assertEquals(3, outcome.out().lines().count());
    assertEquals(1, outcome.code());
    assertEquals("node w1 is down\n", outcome.err());
  }

  @Test
  void lineOfADeletedTaskIsPrintedWithoutItsSlot() throws IOException {
    ending = line("T3", "gone", "last words");

    assertTrue(run("s").out().endsWith("gone.?@     | last words\n"));
  }

  @Test
  void unknownStackIsAnError() throws IOException {
    services = "[]";

    assertEquals("nothing found in stack: s\n", run("s").err());
  }
}
