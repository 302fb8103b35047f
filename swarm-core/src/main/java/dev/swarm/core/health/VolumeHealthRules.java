package dev.swarm.core.health;

import dev.swarm.core.store.Snapshot;
import dev.swarm.core.volume.StrayReader;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reports the volumes whose tasks started without their latest data, one message per name. */
final class VolumeHealthRules {
  private VolumeHealthRules() {}

  static void judge(List<MissingData> missing, ProblemList problems) {
    missing.stream()
        .collect(Collectors.groupingBy(MissingData::volume, TreeMap::new, Collectors.toList()))
        .values()
        .forEach(copies -> judge(copies.getFirst(), copies.size() - 1, problems));
  }

  private static void judge(MissingData copy, int others, ProblemList problems) {
    boolean known = !copy.dataLeftOn().isEmpty();
    problems.add(
        ProblemKind.VOLUME_DATA_MISSING,
        copy.volume(),
        "volume %s: a task of %s started on node %s %s%s%s"
            .formatted(
                copy.volume(),
                String.join(" or ", copy.services()),
                copy.node(),
                copy.outdated() ? "on an older copy of the data" : "without its earlier data",
                known ? ", and its latest data was left on node " + copy.dataLeftOn() : "",
                others == 0
                    ? ""
                    : " (likewise on %d more; see 'swarm volume ls')".formatted(others)),
        "; ",
        "to accept that, run 'swarm volume resolve %s'%s"
            .formatted(
                copy.volume(),
                copy.recoverable()
                    ? "; to return to that data, add '--keep %s'".formatted(copy.dataLeftOn())
                    : ""));
  }

  static void judgeReaders(Snapshot state, ProblemList problems) {
    for (StrayReader reader : StrayReader.of(state)) {
      String name = reader.service().name();
      problems.add(
          ProblemKind.VOLUME_READER_MISPLACED,
          name,
          "service %s reads another copy of volume %s than the one with the data, on node %s"
              .formatted(name, reader.data().name(), state.nodeName(reader.data().node())),
          "to move its tasks to the data, run 'swarm service restart %s'".formatted(name));
    }
  }
}
