package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.VolumeRestore;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CopyUseTest extends VolumeScenario {
  @ParameterizedTest
  @EnumSource
  void eachStateSuitsExactlyItsPurposes(State state) {
    record("data", state);

    assertEquals(
        switch (state) {
          case CURRENT -> "START RUN MOVE BACK_UP EXPORT EDIT KEEP";
          case FOUND -> "START RUN BACK_UP EXPORT KEEP";
          case LEFT_BEHIND -> "START RUN EXPORT KEEP";
          case MISSING -> "RUN EXPORT EDIT KEEP";
          case INCOMPLETE -> "EXPORT";
        },
        purposes("data"));
  }

  @ParameterizedTest
  @EnumSource
  void halfRestoredCopyCanAtMostBeAccepted(State state) {
    record("data", state);
    VolumeRestore restore = VolumeRestore.newBuilder().setName("data").setNodeId(b.value()).build();
    cluster.apply(UnfinishedInstalls.begin(cluster.snapshot(), restore, List.of()));

    assertEquals(state == State.INCOMPLETE ? "" : "KEEP", purposes("data"));
  }

  @Test
  void onlyCopySuitsEveryPurposeBeforeAndAfterItIsFound() {
    assertEquals("START RUN MOVE BACK_UP EXPORT EDIT KEEP", purposes("other"));
    record("other", State.FOUND);
    assertEquals("START RUN MOVE BACK_UP EXPORT EDIT KEEP", purposes("other"));
  }

  private void record(String name, State state) {
    cluster.apply(new Change.Put<>(StoredKinds.VOLUMES, NodeVolume.of(name, b).withState(state)));
  }

  private String purposes(String name) {
    return Stream.of(CopyUse.values())
        .filter(use -> use.obstacle(cluster.snapshot(), name, b).isEmpty())
        .map(CopyUse::name)
        .collect(Collectors.joining(" "));
  }
}
