package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScriptShrinkerTest {
  @Test
  void keepsOnlyTheLinesAndFlagsThatTheFailureNeeds() {
    Script script =
        Script.of(
            """
            cluster --seed=3 --managers=3 --slow-disks
            swarm service create --name=a --replicas=2 --schedule='* * * * *' image:0 finish &
            sleep 2s
            fault partition --for=4s host-0
            TAG=2 BUILD=7 swarm stack deploy --prune shop
            swarm rebalance
            """);

    Script shrunk =
        ScriptShrinker.shrink(
            script,
            candidate ->
                Stream.of("--managers", "--schedule", "TAG")
                    .allMatch(candidate.toString()::contains));

    assertEquals(
        """
        cluster --seed=3 --managers=3
        swarm service create --name=a --schedule='* * * * *' image:0 finish
        TAG=2 swarm stack deploy shop
        """
            .indent(4),
        shrunk.toString());
  }
}
