package dev.swarm.cli.client.command.node;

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

class NodeReadmitCommandTest {
  private static final String SELF = "{'ID':'self1','ManagerStatus':{'Addr':'127.0.0.1:2377'}}";
  private static final String HEALTH =
      """
      {'Nodes':[{'ID':'self1'},
       {'ID':'valid','CertificateInvalid':false,'NeedsReadmission':false},
       {'ID':'docker','CertificateInvalid':true,'NeedsReadmission':true},
       {'ID':'manager','CertificateInvalid':true,'NeedsReadmission':false},
       {'ID':'w1','CertificateInvalid':true,'NeedsReadmission':true}]}
      """;
  private static final String WORKER =
      "{'ID':'w1','Description':{'Hostname':'a'},'Status':{'Addr':'-oBad'}}";

  @TempDir private Path folder;

  private static String answer(FakeDaemon.Request request) {
    return switch (request.path().replaceFirst("^/v[0-9.]+", "")) {
      case "/info" -> FakeDaemon.ok("{'Swarm':{'NodeID':'self1'}}");
      case "/swarm/health" -> FakeDaemon.ok(HEALTH);
      case "/nodes" ->
          FakeDaemon.ok(
              "[%s,{'ID':'valid'},{'ID':'docker'},{'ID':'manager','Spec':{'Role':'manager'}},%s]"
                  .formatted(SELF, WORKER));
      case "/nodes/self1" -> FakeDaemon.ok(SELF);
      case "/nodes/a" -> FakeDaemon.ok(WORKER);
      case "/nodes/a/readmit", "/nodes/w1/readmit" -> FakeDaemon.ok("{'Token':'T'}");
      case "/nodes/docker/readmit" -> FakeDaemon.error(400, "run docker swarm leave");
      default -> throw new AssertionError(request);
    };
  }

  private Outcome readmit(String arguments) throws IOException {
    return new CommandRunner(folder, NodeReadmitCommandTest::answer)
        .run(("node readmit " + arguments).strip().split(" "));
  }

  @Test
  void expiredPrintsTheCommandOfEachExpiredWorkerAndContinuesAfterARefusal() throws IOException {
    Outcome outcome = readmit("--expired");
    assertEquals(readmit("a").out(), outcome.out());
    assertTrue(
        outcome.out().contains("swarm join --rejoin --token T 127.0.0.1:2377"), outcome.out());
    assertTrue(outcome.err().contains("run docker swarm leave"), outcome.err());
    assertTrue(outcome.err().contains("run 'swarm node readmit manager'"), outcome.err());
    assertEquals(1, outcome.code());
  }

  @Test
  void addressThatIsNoHostNeverReachesSsh() throws IOException {
    Outcome outcome = readmit("--ssh a");
    assertTrue(outcome.err().contains("cannot readmit a: cannot connect to"), outcome.err());
    assertEquals(1, outcome.code());
  }

  @Test
  void contradictoryArgumentsSendNoRequest() throws IOException {
    for (String arguments :
        List.of(
            "",
            "--expired a",
            "-q --expired",
            "-q --ssh a",
            "--ssh-user u a",
            "--ssh --ssh-port 0 a")) {
      Outcome outcome = readmit(arguments);
      assertTrue(outcome.code() != 0, arguments);
      assertEquals(List.of(), outcome.requests(), arguments);
    }
    assertEquals("T\n", readmit("-q a").out());
  }
}
