package dev.swarm.cli.sim;

import dev.swarm.v1.VolumeMark;
import java.util.Map;

/** What the volumes of a machine look like when it joins a swarm that is being restored. */
enum MachinePast {
  /** The swarm's own data, which the run has made newer or older than the backup. */
  MEMBER,
  OTHER_SWARM,
  UNMARKED,
  EARLIER_RESTORE,
  HALF_RESTORED;

  void applyTo(SimEngine engine) {
    Map<String, VolumeMark> marks = engine.marks().marks();
    switch (this) {
      case MEMBER -> {}
      case OTHER_SWARM ->
          marks.replaceAll((_, mark) -> mark.toBuilder().setDataId(mark.getDataId() / 2).build());
      case UNMARKED -> marks.clear();
      case EARLIER_RESTORE ->
          marks.replaceAll((_, mark) ->
              mark.toBuilder()
                  .setGeneration(mark.getGeneration() + 1)
                  .setBranch(mark.getGeneration() + 1)
                  .build());
      case HALF_RESTORED ->
          marks.keySet().forEach(name -> engine.marks().unfinished().put(name, 1L));
    }
  }
}
