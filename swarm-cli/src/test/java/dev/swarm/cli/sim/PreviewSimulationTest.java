package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.sim.outcome.PreviewCheck;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.testing.TestSuite;
import dev.swarm.v1.PreviewedOperation.RequestCase;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Previews requests in a quiet swarm, sends them, and compares the effects. */
@ExtendWith(QuietLog.class)
class PreviewSimulationTest {
  private static final int SEEDS = TestSuite.FULL ? 26 : 1;

  private static final String ROLES =
      """
      cluster --seed=1 --managers=3 --role-changes
      swarm node demote manager-2
      swarm node promote manager-2
      """;

  private static final String SERVICES =
      """
      cluster --seed=1 --workers=2 --networks
      swarm proxy enable
      swarm network create site
      swarm service create --detach --name=site --network=site --domain=site.test web:1 serve
      swarm service create --detach --name=shop --network=site --domain=shop.test web:1 serve
      swarm proxy renew site.test
      swarm proxy maintenance --message=soon site.test
      swarm service restart site
      swarm service rm shop
      swarm service update --update-canary=1 --replicas=3 site
      swarm service update --detach --image=web:2 site
      swarm service pause site
      swarm service resume site
      swarm service promote site
      swarm service create --name=report --mode=replicated-job --schedule='0 0 1 1 *' job:1 finish
      swarm service run report
      """;

  private static final String STACKS =
      """
      cluster --seed=1 --workers=2
      TAG=1 BUILD=1 CANARIES=1 swarm stack deploy --compose-file=web.yml --compose-file=api.yml shop
      TAG=2 BUILD=2 CANARIES=1 swarm stack deploy --compose-file=web.yml --compose-file=api.yml shop
      swarm stack promote shop
      swarm stack rollback shop
      TAG=3 BUILD=3 CANARIES=1 swarm stack deploy --compose-file=web.yml --compose-file=api.yml shop
      swarm stack cancel --rollback shop
      """;

  private static final String DATA =
      """
      cluster --seed=1 --workers=2
      swarm node update --availability=pause host-1
      swarm service create --name=db --mount=target=/data,source=data,volume-label=dev.swarm.volume.backup=stop db:0 serve
      swarm node update --availability=active host-1
      swarm backup enable s3:https://store/bucket
      swarm backup run
      swarm volume restore data
      swarm volume move --from=host-0 data host-1 &
      sleep 0.1s
      swarm volume move --cancel --from=host-0 data
      swarm volume move --from=host-0 data host-1
      swarm node drain --wait --deadline=30s --leave-volumes host-1
      swarm node update --availability=active host-1
      swarm volume resolve --keep=host-1 data
      swarm volume rm --force --node=host-0 data
      """;

  private static final String CLUSTER_VOLUMES =
      """
      cluster --seed=1 --managers=3 --workers=3 --manager-machines --cluster-volumes
      swarm volume create --driver=disks pg
      swarm service create --name=db --constraint=node.hostname==host-0 --mount=type=cluster,target=/data,source=pg db:0 serve
      swarm service update --constraint-rm=node.hostname==host-0 db
      swarm node drain --wait --deadline=30s host-0
      swarm service rm db
      swarm volume rm pg
      """;

  private static Script previewed(String text) {
    Script script = Script.of(text);
    List<ScriptLine> lines = new ArrayList<>(List.of(script.lines().getFirst()));
    lines.add(ScriptLine.of("idle"));
    lines.addAll(PreviewGenerator.around(script.steps()));
    return new Script(lines);
  }

  @Test
  void everyRequestWithAPreviewIsComparedWithItsOutcome() {
    Set<RequestCase> missing = EnumSet.complementOf(EnumSet.of(RequestCase.REQUEST_NOT_SET));
    for (String text : List.of(ROLES, SERVICES, STACKS, DATA, CLUSTER_VOLUMES)) {
      Script script = previewed(text);
      Simulation simulation = new Simulation(script.setup());
      simulation.simulate(script);
      missing.removeAll(new PreviewCheck(simulation.history()).judgedRequests());
    }

    assertEquals(Set.of(), missing, "add a command for each of these requests to a script");
  }

  @Test
  void previewThatIgnoresAnOptionIsDetected() {
    InjectedBug bug = InjectedBug.PREVIEW_IGNORES_OPTIONS;
    Script script =
        previewed(
            """
            cluster --seed=1 --workers=2
            swarm node update --availability=pause host-1
            swarm service create --name=db --mount=target=/data,source=data db:0 serve
            swarm node update --availability=active host-1
            swarm node drain --wait --deadline=30s --leave-volumes host-0
            """);

    SimulationFailure failure =
        assertThrows(
            SimulationFailure.class, () -> new Simulation(script.setup(), bug).simulate(script));

    assertTrue(failure.violation().contains(bug.violation()), failure::getMessage);
  }

  @Test
  @Timeout(value = 4, unit = TimeUnit.HOURS) // for -Dsim.seeds; each run limits its own events
  void generatedRequestsDoWhatTheirPreviewsShow() {
    new SeedRange(SEEDS).assertAllPass(PreviewSimulationTest::features);
  }

  private static Set<Feature> features(long seed) {
    Set<Feature> features = Feature.drawAll(seed);
    // A preview predicts neither faults nor schedules, and the others only take time.
    features.removeIf(Feature::isFault);
    features.removeAll(
        EnumSet.of(
            Feature.FLAKY_DRIVERS,
            Feature.BAD_VERSIONS,
            Feature.SCHEDULES,
            Feature.RESTORES,
            Feature.MAINTENANCE,
            Feature.PREDICTIONS,
            Feature.CA_ROTATIONS,
            Feature.HEARTBEAT_CHANGES,
            Feature.CLIENTS,
            Feature.ALERTS,
            Feature.RELEASES,
            Feature.DRILL));
    features.addAll(
        EnumSet.of(
            Feature.PREVIEWS,
            Feature.VOLUMES,
            Feature.NODE_UPDATES,
            Feature.DRAINS,
            Feature.VOLUME_COMMANDS));
    return features;
  }
}
