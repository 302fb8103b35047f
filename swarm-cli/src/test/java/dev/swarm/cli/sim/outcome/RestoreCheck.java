package dev.swarm.cli.sim.outcome;

import java.util.Set;
import java.util.stream.Stream;

/**
 * After a whole restore succeeds, a task on a new node sees no earlier write that the backup lacks.
 */
record RestoreCheck(RunHistory history) {
  Stream<String> violations() {
    return history
        .operations()
        .filter(one -> one.is("swarm restore") && one.line().has("from"))
        .filter(one -> one.result() == Operation.Result.SUCCEEDED)
        .flatMap(this::violations);
  }

  private Stream<String> violations(Operation restore) {
    return history
        .containers()
        .filter(reader -> history.joinedDuring(restore, reader) && history.hadDaemon(reader))
        .filter(reader -> isStartedBy(restore, reader))
        .flatMap(reader ->
            reader.volumes().values().stream()
                .flatMap(Set::stream)
                .filter(write -> isLeftover(write, restore))
                .map(write ->
                    "a restored task uses its machine's old data: %s sees what %s wrote to %s"
                        .formatted(reader, write.by(), write.volume()))
                .sorted());
  }

  /** A later command may ask for other data, such as a volume that no restored service mounts. */
  private boolean isStartedBy(Operation restore, Container reader) {
    return history
        .events(restore.began().plusNanos(1), reader.started())
        .allMatch(event -> event.equals(restore) || event.line().isFault());
  }

  private boolean isLeftover(Container.Write write, Operation restore) {
    return write.at().compareTo(restore.began()) < 0
        && history
            .restores()
            .noneMatch(
                one -> one.at().compareTo(restore.began()) >= 0 && one.writes().contains(write));
  }
}
