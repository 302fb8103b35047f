package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.remedy.Remedy;
import dev.swarm.cli.remedy.Repairs;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.spec.UpgradePin;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.store.Change;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Follows the advice about the swarm's settings. */
class SettingsRemedyTest extends NodeRemedyScenario {
  @Test
  @Repairs({ProblemKind.LOGS_UNLIMITED, ProblemKind.IMAGE_PRUNING_OFF})
  void limitsAreTurnedOn() throws Exception {
    editSwarm(swarm -> swarm.getSpecBuilder().getAnnotationsBuilder().clearLabels());

    repair(Remedy::run);
  }

  @Test
  @Repairs(ProblemKind.UPGRADE_UNFINISHED)
  void finishingTheUpgradeRemovesItsPin() throws Exception {
    int level = state().featureLevel();
    editSwarm(swarm ->
        swarm
            .setFeatureLevelMax(level)
            .getSpecBuilder()
            .getAnnotationsBuilder()
            .putLabels(UpgradePin.LABEL, new UpgradePin("0.4.0", level, 0).labelValue()));

    repair(Remedy::run);

    assertEquals(0, manager.cluster().getFeatureLevelMax());
  }

  private void editSwarm(Consumer<docker.swarmkit.v1.Cluster.Builder> edit) {
    store(state -> {
      Cluster swarm = state.cluster().orElseThrow();
      var object = swarm.object().toBuilder();
      edit.accept(object);
      return new Change.PutCluster(swarm.withObject(object.build()));
    });
  }
}
