package dev.swarm.manager.operation.backup;

import dev.swarm.v1.VolumeBackup;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Saves a group so that a host path without a label fails alone. If the group fails, each such path
 * is tried by itself, and the group is saved again without those that fail. The last resort is to
 * save the other members as if these paths did not exist. A path's snapshot counts only if it is
 * from the same instant as the rest.
 *
 * @param requiredParts returns the groups that the members form without those paths
 * @param save returns each member of a group with its snapshot or its error
 */
record GroupAttempts(
    List<VolumeBackup> group,
    Supplier<List<List<VolumeBackup>>> requiredParts,
    Function<List<VolumeBackup>, CompletionStage<List<VolumeBackup>>> save) {

  CompletionStage<List<VolumeBackup>> run() {
    if (group.size() == 1 || defaultPaths(group).isEmpty()) {
      return save.apply(group);
    }
    if (hasFailed(group)) {
      return saveRequiredParts(group);
    }
    return save.apply(group)
        .thenCompose(results -> hasFailed(results) ? isolate(results) : done(results));
  }

  private CompletionStage<List<VolumeBackup>> isolate(List<VolumeBackup> failed) {
    return saveEach(defaultPaths(group).stream().map(List::of).toList())
        .thenApply(results -> results.stream().filter(one -> !one.getError().isEmpty()).toList())
        .thenCompose(
            culprits -> culprits.isEmpty() ? saveRequiredParts(failed) : saveWithout(culprits));
  }

  private CompletionStage<List<VolumeBackup>> saveWithout(List<VolumeBackup> culprits) {
    List<String> names = culprits.stream().map(VolumeBackup::getName).toList();
    List<VolumeBackup> rest = group.stream().filter(one -> !names.contains(one.getName())).toList();
    if (defaultPaths(rest).isEmpty()) {
      return saveRequiredParts(culprits);
    }
    return save.apply(rest)
        .thenCompose(results -> hasFailed(results) ? saveRequiredParts(results) : done(results))
        .thenApply(plus(culprits));
  }

  /**
   * Saves a failed group again without its host paths that have no backup label. Those paths keep
   * their errors.
   */
  private CompletionStage<List<VolumeBackup>> saveRequiredParts(List<VolumeBackup> failed) {
    return saveEach(requiredParts.get()).thenApply(plus(defaultPaths(failed)));
  }

  private CompletionStage<List<VolumeBackup>> saveEach(List<List<VolumeBackup>> groups) {
    CompletionStage<List<VolumeBackup>> all = done(List.of());
    for (List<VolumeBackup> next : groups) {
      all = all.thenCompose(earlier -> save.apply(next).thenApply(plus(earlier)));
    }
    return all;
  }

  private static UnaryOperator<List<VolumeBackup>> plus(List<VolumeBackup> others) {
    return results -> Stream.concat(results.stream(), others.stream()).toList();
  }

  private static List<VolumeBackup> defaultPaths(List<VolumeBackup> members) {
    return members.stream().filter(VolumeBackup::getByDefault).toList();
  }

  private static boolean hasFailed(List<VolumeBackup> results) {
    return results.stream().anyMatch(one -> !one.getError().isEmpty());
  }

  private static CompletionStage<List<VolumeBackup>> done(List<VolumeBackup> results) {
    return CompletableFuture.completedStage(results);
  }
}
