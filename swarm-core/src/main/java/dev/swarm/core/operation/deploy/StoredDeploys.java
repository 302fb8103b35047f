package dev.swarm.core.operation.deploy;

import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.DeployPart;
import dev.swarm.core.model.Meta;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.StackSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads and writes the deploys, and the objects that they have yet to apply, in the store. */
final class StoredDeploys {
  private StoredDeploys() {}

  static Optional<Deployment> find(Snapshot snapshot, String stack) {
    return snapshot.table(StoredKinds.DEPLOYS).find(stack).map(Deploy::deployment);
  }

  static Optional<StackSpec> part(Snapshot snapshot, Deployment deploy, String key) {
    return snapshot
        .table(StoredKinds.DEPLOY_PARTS)
        .find(partId(deploy.getStack(), deploy.getId(), key))
        .map(DeployPart::object);
  }

  static String partId(String stack, String deploy, String key) {
    return stack + "/" + deploy + "/" + key;
  }

  static Change putPart(String stack, String deploy, String key, StackSpec object) {
    return new Change.Put<>(
        StoredKinds.DEPLOY_PARTS,
        new DeployPart(partId(stack, deploy, key), Meta.NONE, stack, object));
  }

  /** Returns the keys of the objects that the deploy's pending steps need. */
  static List<String> neededKeys(Deployment deploy) {
    return deploy.getPendingList().stream()
        .flatMap(step -> StackParts.keyOf(step).stream())
        .distinct()
        .toList();
  }

  static Set<String> neededIds(Deployment deploy) {
    return neededKeys(deploy).stream()
        .map(key -> partId(deploy.getStack(), deploy.getId(), key))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Stores a stack's deploy, or none, and removes the objects that only its old state needed. */
  static List<Change> replace(Snapshot snapshot, String stack, Optional<Deployment> next) {
    Set<String> unused =
        find(snapshot, stack).map(StoredDeploys::neededIds).orElseGet(HashSet::new);
    next.ifPresent(deploy -> unused.removeAll(neededIds(deploy)));
    List<Change> changes = new ArrayList<>();
    unused.forEach(id -> changes.add(new Change.Remove(StoredKinds.DEPLOY_PARTS, id)));
    changes.add(
        next.<Change>map(
                deploy -> new Change.Put<>(StoredKinds.DEPLOYS, new Deploy(Meta.NONE, deploy)))
            .orElseGet(() -> new Change.Remove(StoredKinds.DEPLOYS, stack)));
    return changes;
  }

  /** Returns a context for a run whose changes are discarded. */
  static Decision.Context trial(Snapshot snapshot, Instant now) {
    long[] drawn = {0};
    return new Decision.Context(
        now, snapshot.index() + 1, () -> "planned%018d".formatted(++drawn[0]));
  }
}
