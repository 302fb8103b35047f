package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.HostPath;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.store.Table;
import dev.swarm.v1.HostPathState;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class OverlappingPathsProperties {
  @Property(tries = 200)
  void findsTheSameRecordsAsAScan(@ForAll long seed) {
    Random random = new Random(seed);
    Table.Builder<String, HostPath> edit = Table.<String, HostPath>empty().edit();
    for (int i = 0; i < 40; i++) {
      HostPathState state =
          HostPathState.newBuilder().setStack("s" + i).setPath(path(random)).build();
      edit.put(state.getStack(), new HostPath(Meta.NONE, state));
    }
    Table<String, HostPath> records = edit.build();
    HostPathMount mount = new HostPathMount(path(random), true, false);

    assertEquals(
        stacks(records.stream().map(HostPath::state).filter(one -> mount.overlaps(one.getPath()))),
        stacks(OverlappingPaths.of(records, mount)));
  }

  private static String path(Random random) {
    return Stream.generate(() -> random.nextInt(8) == 0 ? "ab" : "a")
        .limit(random.nextInt(12))
        .collect(Collectors.joining("/", "/", ""));
  }

  private static List<String> stacks(Stream<HostPathState> records) {
    return records.map(HostPathState::getStack).sorted().toList();
  }
}
