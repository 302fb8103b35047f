package dev.swarm.cli.client.command.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthCommandTest {
  @TempDir private Path folder;

  private Outcome health(String status, int answering, String... flags) throws IOException {
    String report =
        """
        {'Status':'%s','Problems':['node w1 has been down for 5 minutes: start its daemon'],
         'Quorum':{'Managers':3,'Answering':%d,'Needed':2,'Spare':%d},
         'Managers':[{'ID':'a','Name':'m1','Addr':'10.0.0.1:2377','Leader':true,'Answers':true,
           'ReadMillis':1.234,'CommitMillis':20.06,'DiskFreeBytes':1073741824,'LogBytes':2048},
          {'ID':'b','Name':'m2','Addr':'10.0.0.2:2377','Leader':false,'Answers':false}],
         'Nodes':[{'ID':'a','Name':'m1','State':'ready','LastBeatMillis':300,
           'ClockAheadMillis':-40,'CertificateDaysLeft':89},
          {'ID':'c','Name':'w1\\u001b[2J','State':'down'}],
         'Pending':[{'Service':'web','Tasks':2,'Reason':'no suitable node'}],
         'Networks':[{'Name':'blue','Nodes':2,'AddressesTaken':7,'Addresses':253}]}
        """
            .formatted(status, answering, Math.max(0, answering - 2));
    String[] words = new String[flags.length + 1];
    words[0] = "health";
    System.arraycopy(flags, 0, words, 1, flags.length);
    return new CommandRunner(folder, request -> FakeDaemon.ok(report)).run(words);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "healthy | 3 | 0 | Healthy: 3 of 3 managers answer, 1 more can fail without losing quorum",
        "degraded | 2 | 1 | Degraded: 2 of 3 managers answer, quorum tolerates no further failure",
        "no-quorum | 1 | 2 | No quorum: 1 of 3 managers answer, and 2 are needed",
        "no-quorum | 3 | 2 | No leader: 3 of 3 managers answer",
        "newer | 3 | 3 | Unknown",
      })
  void exitCodeAndFirstLineReflectTheHealthStatus(
      String status, int answering, int code, String verdict) throws IOException {
    Outcome outcome = health(status, answering);
    assertEquals(code, outcome.code());
    assertEquals(verdict, outcome.out().lines().findFirst().orElse(""));
    assertEquals(code, health(status, answering, "--format", "json").code());
  }

  @Test
  void healthPrintsManagerNodeServiceAndNetworkTables() throws IOException {
    assertEquals(
        """
        Healthy: 3 of 3 managers answer, 1 more can fail without losing quorum
        - node w1 has been down for 5 minutes: start its daemon

        MANAGER   ADDRESS         STATUS        READ      CHANGE    DISK FREE   LOG
        m1        10.0.0.1:2377   Leader        1.2 ms    20.1 ms   1GiB        2KiB
        m2        10.0.0.2:2377   Unreachable   -         -         -           -

        NODE        STATUS    LAST HEARTBEAT   CLOCK     CERTIFICATE
        m1          Ready     0.3 s ago        0.0 s     89 days
        w1\\x1b[2J   Down      -                -         -

        SERVICE   TASKS WAITING   REASON
        web       2               no suitable node

        NETWORK   STATUS    NODES     ADDRESSES IN USE
        blue      Ready     2         7 of 253
        """,
        health("healthy", 3).out());
  }

  @Test
  void healthOnAWorkerExitsWithThreeAndListsManagers() throws IOException {
    Outcome outcome =
        new CommandRunner(
                folder,
                request ->
                    request.path().endsWith("/swarm/health")
                        ? FakeDaemon.error(503, "This node is not a swarm manager.")
                        : FakeDaemon.ok(
                            "{'Swarm':{'RemoteManagers':[{'Addr':'10.0.0.1:2377'},"
                                + "{'Addr':'10.0.0.2:2377'}]}}"))
            .run("health");
    assertEquals(3, outcome.code());
    assertTrue(outcome.err().contains("not a swarm manager"), outcome.err());
    assertTrue(outcome.err().contains("10.0.0.1:2377, 10.0.0.2:2377"), outcome.err());
  }

  @Test
  void unreachableDaemonExitsWithThree() throws IOException {
    Outcome outcome =
        new CommandRunner(folder, request -> FakeDaemon.ok("{}"))
            .run("--host", "unix:///nowhere.sock", "health");
    assertEquals(3, outcome.code());
  }
}
