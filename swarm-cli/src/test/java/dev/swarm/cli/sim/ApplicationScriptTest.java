package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.Operation.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scripts of fixed bugs in declarations, with and without an application version. */
@ExtendWith(QuietLog.class)
class ApplicationScriptTest {
  /** Returns the result of each declaration. In the script, {@code $V} is the version. */
  private static List<Result> run(int version, String text) {
    Script script =
        Script.of(("cluster --applications --version=$V\n" + text).replace("$V", "" + version));
    Simulation simulation = new Simulation(script.setup());
    simulation.simulate(script);
    return simulation
        .history()
        .operations()
        .filter(one -> one.is("client declare"))
        .map(Operation::result)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void deployThatAFailurePausedIsRetried(int version) {
    assertEquals(
        List.of(Result.SUCCEEDED, Result.FAILED, Result.SUCCEEDED),
        run(
            version,
            """
            client declare app $V 1.0 3
            fault fail-tasks --for=5s app
            client declare app $V 1.1 3
            sleep 30s
            client declare app $V 1.1 3
            """));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void failedJobRunsAgain(int version) {
    assertEquals(
        List.of(Result.FAILED, Result.SUCCEEDED),
        run(
            version,
            """
            fault fail-tasks --for=5s migrate
            client declare --job migrate $V 1 1
            sleep 30s
            client declare --job migrate $V 1 1
            """));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void restartWithTheSameBuildDeliversANewPassword(int version) {
    assertEquals(
        List.of(Result.SUCCEEDED, Result.SUCCEEDED),
        run(
            version,
            """
            client declare --secret=old app $V 1 3
            idle
            fault shut-down --for=1s host-0
            client declare --on=host-0 --secret=new app $V 1 3
            """));
  }

  @Test
  void rollbackOfTheBuildKeepsACustomersService() {
    assertEquals(
        List.of(Result.SUCCEEDED),
        run(
            2,
            """
            client declare --customer tenant 2 1 2
            fault shut-down --version=1 --for=1s host-0 host-1
            """));
  }
}
