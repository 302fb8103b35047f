package dev.swarm.core.control.service;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceDeclaration;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.progress.Rollouts;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.Declaration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Reads the record of a service's last declaration, and keeps it in step with every update. */
public final class StoredDeclarations {
  private StoredDeclarations() {}

  /**
   * Returns the change that records what a service's next spec does to its declaration. It must
   * accompany that spec, after which nothing shows that there was a rollback. A declaration that is
   * rolled back before it completes is forgotten, unless an operator has rejected its canaries.
   *
   * @param returns whether that next spec itself returns to the previous version
   */
  static Optional<Change> afterUpdate(
      Rollouts rollouts, SpecChange change, BooleanSupplier returns) {
    Snapshot state = rollouts.state();
    Service old = rollouts.service();
    ServiceDeclaration last = find(state, old.id()).orElse(null);
    if (last == null) {
      return Optional.empty();
    }
    Declaration known = stored(state, old.id());
    if (known.getDigest().isEmpty()) {
      return Optional.of(afterScaling(known, old, change))
          .filter(next -> !next.equals(last.declaration()))
          .map(next -> put(old.id(), next));
    }
    boolean byOperator = change.origin() != SpecChange.Origin.AUTOMATIC_ROLLBACK;
    boolean rejectsCanaries = byOperator && old.stable().isPresent() && returns.getAsBoolean();
    if (!rejectsCanaries
        && !known.getOverruled()
        && returns.getAsBoolean()
        && rollouts.isUnfinishedSince(last.meta().version())) {
      return Optional.of(put(old.id(), rolledBack(known, old)));
    }
    List<String> declined =
        byOperator ? PayloadVersions.givenUp(state, old.spec(), change.spec()) : List.of();
    return rejectsCanaries || !declined.isEmpty()
        ? Optional.of(put(old.id(), overruled(state, known, declined)))
        : Optional.empty();
  }

  private static Declaration rolledBack(Declaration known, Service old) {
    return known.toBuilder()
        .clearDigest()
        .setRolledBackDigest(known.getDigest())
        .setReplicas(old.spec().getReplicated().getReplicas())
        .build();
  }

  private static Declaration afterScaling(Declaration rolledBack, Service old, SpecChange change) {
    long replicas = change.spec().getReplicated().getReplicas();
    boolean scales =
        !change.origin().restores() && replicas != old.spec().getReplicated().getReplicas();
    return scales && !rolledBack.getRolledBackDigest().isEmpty()
        ? rolledBack.toBuilder().setReplicas(replicas).build()
        : rolledBack;
  }

  private static Declaration overruled(Snapshot state, Declaration known, List<String> declined) {
    List<String> ids =
        Stream.concat(known.getDeclinedIdsList().stream(), declined.stream())
            .filter(id -> PayloadVersions.isCurrent(state, id))
            .distinct()
            .toList();
    return known.toBuilder().setOverruled(true).clearDeclinedIds().addAllDeclinedIds(ids).build();
  }

  public static Change put(ServiceId service, Declaration declaration) {
    return new Change.Put<>(
        StoredKinds.DECLARATIONS, new ServiceDeclaration(service.value(), Meta.NONE, declaration));
  }

  /** A declaration that never took effect has no digest, so that repeating it is a change. */
  public static Declaration stored(Snapshot state, ServiceId service) {
    return find(state, service)
        .map(last ->
            isRolledBack(state, last)
                ? last.declaration().toBuilder().clearDigest().build()
                : last.declaration())
        .orElse(Declaration.getDefaultInstance());
  }

  private static boolean isRolledBack(Snapshot state, ServiceDeclaration last) {
    Service service = state.services().get(new ServiceId(last.id()));
    return service != null
        && !last.declaration().getOverruled()
        && new Rollouts(state, service, state.at()).undoesUnfinished(last.meta().version());
  }

  private static Optional<ServiceDeclaration> find(Snapshot state, ServiceId service) {
    return state.table(StoredKinds.DECLARATIONS).find(service.value());
  }
}
