package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Container;
import dev.swarm.v1.VolumeMark;
import dev.swarm.worker.data.volume.MarkStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The marks beside a simulated engine's volumes. */
record SimVolumeMarks(
    Map<String, Set<Container.Write>> volumes,
    Map<String, VolumeMark> marks,
    Map<String, Long> unfinished)
    implements MarkStore {
  @Override
  public List<Copy> list() {
    return volumes.keySet().stream().sorted().flatMap(name -> find(name).stream()).toList();
  }

  @Override
  public Optional<Copy> find(String name) {
    return Optional.ofNullable(volumes.get(name))
        .map(writes ->
            new Copy() {
              @Override
              public String name() {
                return name;
              }

              @Override
              public boolean isPlain() {
                return true;
              }

              @Override
              public boolean hasFiles() {
                return !writes.isEmpty();
              }

              @Override
              public Optional<VolumeMark> mark() {
                return Optional.ofNullable(marks.get(name));
              }

              @Override
              public long unfinished() {
                return unfinished.getOrDefault(name, 0L);
              }

              @Override
              public void storeUnfinished(long attempt) {
                unfinished.put(name, attempt);
              }

              @Override
              public void store(VolumeMark mark) {
                marks.put(name, mark);
              }
            });
  }
}
