package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.worker.network.NetworkStateFile.SavedState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NetworkStateFileTest {
  @TempDir Path directory;

  private static SavedState networks(long index, int count) {
    SortedMap<String, NetworkState> networks = new TreeMap<>();
    for (int number = 0; number < count; number++) {
      NetworkShape shape =
          new NetworkShape(
              "network" + number,
              "net" + number,
              List.of(Ipv4Prefix.of("10.0." + number + ".0/24")),
              4096 + number,
              OptionalInt.empty(),
              false,
              false);
      networks.put(shape.id(), NetworkState.of(shape));
    }
    return new SavedState(new NodeId("node"), 4789, new NetworkView(index, networks));
  }

  private SavedState next() {
    return new NetworkStateFile(directory.resolve("networks")).latest();
  }

  @Test
  void newNetworkIsSavedImmediatelyAndOtherChangesAreDeferred() {
    NetworkStateFile file = new NetworkStateFile(directory.resolve("networks"));

    assertFalse(file.remember(networks(1, 2)));
    assertEquals(1, next().view().index());
    assertEquals(2, next().view().networks().size());

    assertTrue(file.remember(networks(2, 2)));
    assertEquals(1, next().view().index());
    file.write();
    assertEquals(2, next().view().index());
  }

  @Test
  void pendingWriteDoesNotRecreateADeletedFile() {
    NetworkStateFile file = new NetworkStateFile(directory.resolve("networks"));
    file.remember(networks(1, 1));
    file.remember(networks(2, 1));

    file.delete();
    file.write();

    assertFalse(Files.exists(directory.resolve("networks")));
  }
}
