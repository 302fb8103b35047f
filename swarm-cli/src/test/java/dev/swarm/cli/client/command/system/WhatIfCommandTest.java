package dev.swarm.cli.client.command.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WhatIfCommandTest {
  private static final String TIGHT =
      """
      'Fits':false,'Quorum':{'Managers':3,'Reachable':2,'Needed':2,'Survives':true},
      'Changes':[{'Task':'db.1','Action':'move','From':'n1','To':'n2\\u001b[2J'}],
      'Pending':[{'Service':'web','Task':'web.1','Reason':'no room'},
                 {'Service':'web','Task':'web.2','Reason':'no room'},
                 {'Service':'gpu','Task':'gpu.1','Reason':'no GPU','AlreadyPending':true}],
      'VolumesLeft':[{'Task':'db.1','Node':'n1','Volumes':['data']}],
      'Effects':[{'Kind':'data-left-behind','Text':'volume data is left behind','Harmful':true},
                 {'Kind':'data-moves','Text':'volume logs moves from n1 to n2'},
                 {'Kind':'task-moves','Text':'db.1 moves from n1 to n2'}]
      """;

  @TempDir private Path folder;

  private Outcome run(String fields, String commandLine) throws IOException {
    return new CommandRunner(folder, _ -> FakeDaemon.ok("{" + fields + "}"))
        .run(commandLine.split(" "));
  }

  @Test
  void pendingTasksAreListedAndExitWithOne() throws IOException {
    Outcome outcome = run(TIGHT, "whatif --lose n1 --drain n3 --scale web=4");

    assertEquals(
        "POST /swarm/whatif {\"Scale\":{\"web\":4},\"Lose\":[\"n1\"],\"Drain\":[\"n3\"]}",
        outcome.changes());
    assertEquals(
        """
        Does not fit: 2 tasks would not run
        Quorum survives: 2 of 3 managers reachable, 2 needed

        TASK      CHANGE    FROM      TO
        db.1      move      n1        n2\\x1b[2J

        WOULD NOT RUN   REASON
        web.1, web.2    no room

        ALREADY NOT RUNNING   REASON
        gpu.1                 no GPU

        DATA AND SITES
        Warning: volume data is left behind
        volume logs moves from n1 to n2
        """,
        outcome.out());
    assertEquals(1, outcome.code());
    assertEquals(1, run(TIGHT, "whatif --lose n1 --format json").code());
  }

  @Test
  void changeThatFitsExitsWithZero() throws IOException {
    Outcome outcome = run("'Fits':true", "whatif --drain n1");

    assertEquals("Fits: no task would change\n", outcome.out());
    assertEquals(0, outcome.code());
    assertEquals("{\"Fits\":true}\n", run("'Fits':true", "whatif --drain n1 -f json").out());
  }

  @Test
  void drainTakesTheOptionsOfARealDrain() throws IOException {
    assertEquals(
        "POST /swarm/whatif {\"Drain\":[\"n1\"],\"DrainOptions\":{\"LeaveVolumes\":true}}",
        run("'Fits':true", "whatif --drain n1 --leave-volumes").changes());
    assertEquals(List.of(), run("", "whatif --lose n1 --leave-volumes").requests());
  }

  @Test
  void loseAnyPrintsOneRowPerNode() throws IOException {
    Outcome outcome =
        run(
            "'Fits':false,'Losses':[{'Node':'n1',%s},{'Node':'n2','Fits':true}]".formatted(TIGHT),
            "whatif --lose-any");

    assertEquals(
        """
        Does not fit: the swarm does not tolerate the loss of 1 of 2 nodes

        LOST NODE   MOVED     NOT RUNNING   VOLUMES LEFT   QUORUM     RESULT
        n1          1         2             1              survives   web.1: no room
        n2          0         0             0              survives   fits
        """,
        outcome.out());
  }

  @Test
  void verdictNamesLostVolumes() throws IOException {
    String lost =
        "'Fits':false,'VolumesLeft':[{'Task':'db.1','Node':'n1','Volumes':['data'],'Lost':true}]";
    String waiting = lost + ",'Pending':[{'Task':'db.1','Reason':'waiting'}]";

    assertEquals(
        "Does not fit: volume data on n1 would be lost",
        run(lost, "whatif --lose n1").out().lines().findFirst().orElseThrow());
    assertEquals(
        "Does not fit: 1 task would not run; volume data on n1 would be lost",
        run(waiting, "whatif --lose n1").out().lines().findFirst().orElseThrow());
    Outcome any =
        run(
            "'Fits':false,'Warnings':['careful'],'Losses':[{'Node':'n1',%s}]".formatted(lost),
            "whatif --lose-any");
    assertEquals(
        """
        Does not fit: the swarm does not tolerate the loss of 1 of 1 node; volume data on n1 would be lost

        LOST NODE   MOVED     NOT RUNNING   VOLUMES LEFT   QUORUM     RESULT
        n1          0         0             1              survives   volume data on n1 would be lost
        """,
        any.out());
    assertEquals("careful\n", any.err());
    assertEquals(1, any.code());
  }

  @Test
  void invalidCommandLineSendsNoRequest() throws IOException {
    for (String line : List.of("whatif", "whatif --scale web", "whatif --scale web=-1")) {
      Outcome outcome = run("", line);
      assertTrue(outcome.code() != 0 && outcome.err().contains("--scale"), outcome.err());
      assertEquals(List.of(), outcome.requests());
    }
  }
}
