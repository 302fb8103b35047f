package dev.swarm.core.health;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reports the volumes whose tasks started without their latest data, one message per name. */
final class VolumeHealthRules {
  private VolumeHealthRules() {}

  static void judge(List<MissingData> missing, List<String> problems) {
    missing.stream()
        .collect(Collectors.groupingBy(MissingData::volume, TreeMap::new, Collectors.toList()))
        .values()
        .forEach(copies -> problems.add(describe(copies.getFirst(), copies.size() - 1)));
  }

  private static String describe(MissingData copy, int others) {
    boolean known = !copy.dataLeftOn().isEmpty();
    return "volume %1$s: a task of %2$s started on node %3$s %4$s%5$s%6$s; to accept that, run 'swarm volume resolve %1$s'%7$s"
        .formatted(
            copy.volume(),
            String.join(" or ", copy.services()),
            copy.node(),
            copy.outdated() ? "on an older copy of the data" : "without its earlier data",
            known ? ", and its latest data was left on node " + copy.dataLeftOn() : "",
            others == 0 ? "" : " (likewise on %d more; see 'swarm volume ls')".formatted(others),
            copy.recoverable()
                ? "; to return to that data, add '--keep %s'".formatted(copy.dataLeftOn())
                : "");
  }
}
