package dev.swarm.manager.adopt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.loop.Controllers;
import dev.swarm.core.loop.adopt.AdoptionCheck;
import dev.swarm.core.loop.adopt.AdoptionFacts;
import dev.swarm.core.loop.adopt.AdoptionReport;
import dev.swarm.core.loop.adopt.DockerImport;
import dev.swarm.core.loop.adopt.DockerState;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.testing.RecordedDockerDirectory;
import docker.swarmkit.v1.Certificate;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Imports the state that real Docker Engines stored. */
class RecordedStateImportTest {
  @ParameterizedTest
  @EnumSource(names = {"ENGINE_20_10", "ENGINE_28_5_LOCKED"})
  void stateIsSupportedAndNoControllerPlansAChange(
      RecordedDockerDirectory recorded, @TempDir Path dir) throws Exception {
    DockerState state = DockerDirectory.open(recorded.copyTo(dir)).readState(recorded.unlockKey());
    Instant now = DockerImport.convert(state).at();

    AdoptionReport report =
        AdoptionCheck.report(
            state, new AdoptionFacts("/swarm", true, false, true, Set.of(), List.of()), now);
    Snapshot held = DockerImport.begin(state, Certificate.getDefaultInstance(), true, now);
    Cluster cluster = held.cluster().orElseThrow();
    Change resume =
        new Change.PutCluster(
            cluster.withObject(cluster.object().toBuilder().clearHoldsStill().build()));
    Snapshot resumed = held.apply(held.index() + 1, now, List.of(resume)).snapshot();

    assertEquals(List.of(), report.blockers());
    assertEquals(List.of(), report.warnings());
    assertFalse(resumed.tasks().isEmpty());
    assertEquals(
        List.of(),
        Controllers.ALL
            .all(resumed)
            .flatMap(key -> Controllers.ALL.reconcile(resumed, key, now).commands().stream())
            .toList());
  }
}
