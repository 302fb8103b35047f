package dev.swarm.core.control.revision;

import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.store.Lookups;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.PrunedVersion;
import docker.swarmkit.v1.TaskSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Removes the superseded versions that a deploy or rotation created and that no current spec,
 * previous spec, stored revision or live task uses.
 */
final class VersionPruner {
  private VersionPruner() {}

  static List<PrunedVersion> ofStack(StagedChanges staged, String stack) {
    List<PrunedVersion> pruned = new ArrayList<>();
    for (PayloadType type : PayloadType.values()) {
      pruned.addAll(prune(staged, type, type.ofStack(staged.snapshot(), stack)));
    }
    return pruned;
  }

  static List<PrunedVersion> ofName(StagedChanges staged, PayloadType type, String name) {
    return prune(staged, type, type.versions(staged.snapshot(), name).stream());
  }

  private static List<PrunedVersion> prune(
      StagedChanges staged, PayloadType type, Stream<Payload<?>> candidates) {
    Map<String, Payload<?>> unused = new HashMap<>();
    candidates
        .filter(each -> each.dataVersion().getSuperseded() && each.dataVersion().getPrunable())
        .forEach(version -> unused.put(version.id(), version));
    // The scans get more expensive in this order, and most requests need none.
    if (!unused.isEmpty()) {
      keepForServices(staged.snapshot(), type, unused);
    }
    if (!unused.isEmpty()) {
      keepForRevisions(staged.snapshot(), type, unused);
    }
    if (!unused.isEmpty()) {
      keepForTasks(staged.snapshot(), type, unused);
    }
    List<PrunedVersion> pruned = new ArrayList<>();
    for (Payload<?> version :
        unused.values().stream().sorted(Comparator.comparing(Payload::name)).toList()) {
      staged.add(type.remove(version));
      pruned.add(PrunedVersion.newBuilder().setKind(type.kind()).setName(version.name()).build());
    }
    return pruned;
  }

  private static void keepForServices(
      Snapshot snapshot, PayloadType type, Map<String, Payload<?>> unused) {
    for (Service service : Lookups.referringTo(snapshot, unused.keySet()).toList()) {
      keep(type, service.spec().getTask(), unused);
      service.previous().ifPresent(previous -> keep(type, previous.getTask(), unused));
    }
  }

  /**
   * Keeps the versions that stored revisions use, except revoked ones, which a rollback never
   * restores.
   */
  private static void keepForRevisions(
      Snapshot snapshot, PayloadType type, Map<String, Payload<?>> unused) {
    snapshot.stackRevisions().stream()
        .flatMap(List::stream)
        .flatMap(revision -> revision.getServicesList().stream())
        .flatMap(spec -> type.references(spec.getTask()).stream())
        .forEach(reference ->
            unused.computeIfPresent(
                reference.id(),
                (key, version) -> version.dataVersion().getRevoked() ? version : null));
  }

  private static void keepForTasks(
      Snapshot snapshot, PayloadType type, Map<String, Payload<?>> unused) {
    Set<TaskTemplate> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Task task : snapshot.tasks().values()) {
      if (!task.state().isTerminal() && seen.add(task.template())) {
        keep(type, task.template().spec(), unused);
      }
    }
  }

  private static void keep(PayloadType type, TaskSpec task, Map<String, Payload<?>> unused) {
    type.references(task).forEach(reference -> unused.remove(reference.id()));
  }
}
