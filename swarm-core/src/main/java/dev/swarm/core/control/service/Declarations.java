package dev.swarm.core.control.service;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.Checks;
import dev.swarm.core.feature.internal.ClusterFeature;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceDeclaration;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.plan.Rejection;
import dev.swarm.core.rollout.Rollouts;
import dev.swarm.core.spec.SpecDigest;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.Declaration;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Decides whether the spec that an application declares at each start replaces the stored one. */
final class Declarations {
  private static final int DIGEST_BYTES = 32;

  private Declarations() {}

  static Optional<Rejection> check(Declaration declared) {
    return Checks.refuseIf(
        !declared.equals(Declaration.getDefaultInstance())
            && (declared.getDigest().size() != DIGEST_BYTES || declared.getVersion() < 0),
        "a declaration needs a SHA-256 digest, and a version that is not negative");
  }

  /** Whether the service keeps its spec, including what an operator has changed since. */
  static boolean keepsSpec(
      Snapshot state, Service service, ServiceSpec spec, Declaration declared) {
    Declaration stored = stored(state, service.id());
    return !declared.getDigest().isEmpty()
        && (declared.getDigest().equals(stored.getDigest())
            || whyIgnored(state, service, declared).isPresent()
            || spec.equals(service.spec()));
  }

  /** Returns why a declaration must change nothing, not even a secret's version. */
  static Optional<String> whyIgnored(Snapshot state, Service service, Declaration declared) {
    Declaration stored = stored(state, service.id());
    if (isOutdated(declared, stored)) {
      return Optional.of("version %d has been applied".formatted(stored.getVersion()));
    }
    return DeclarationRule.isPausedByOperator(service)
            && declared.getDigest().equals(stored.getRolledBackDigest())
        ? Optional.of("it was rolled back, and an operator has paused the update")
        : Optional.empty();
  }

  /** Returns the change that records the declaration, if it is news. */
  static List<Change> record(Snapshot state, ServiceId service, Declaration declared) {
    Declaration stored = stored(state, service);
    boolean repeated = declared.getDigest().equals(stored.getDigest());
    Declaration next =
        (repeated ? stored.toBuilder() : Declaration.newBuilder())
            .setDigest(declared.getDigest())
            .setVersion(Math.max(declared.getVersion(), stored.getVersion()))
            .build();
    return declared.getDigest().isEmpty()
            || isOutdated(declared, stored)
            || next.equals(stored)
        ? List.of()
        : List.of(put(service, next));
  }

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
        byOperator ? OutdatedValue.givenUp(state, old.spec(), change.spec()) : List.of();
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
            .filter(id -> OutdatedValue.isCurrent(state, id))
            .distinct()
            .toList();
    return known.toBuilder().setOverruled(true).clearDeclinedIds().addAllDeclinedIds(ids).build();
  }

  /** Keeps the scaling of a service whose declaration is deployed again after a rollback. */
  static ServiceSpec withScaling(
      Snapshot state, ServiceId service, ByteString digest, ServiceSpec spec) {
    Declaration stored = stored(state, service);
    if (!spec.hasReplicated() || !digest.equals(stored.getRolledBackDigest())) {
      return spec;
    }
    return spec.toBuilder()
        .setReplicated(spec.getReplicated().toBuilder().setReplicas(stored.getReplicas()))
        .build();
  }

  /** Whether an operator has replaced this version of a secret or config with an earlier one. */
  static boolean isDeclined(Snapshot state, ServiceId service, String versionId) {
    return stored(state, service).getDeclinedIdsList().contains(versionId);
  }

  /** Returns the change that records the start of a declared spec's rollout. */
  static Change deployed(ServiceId service, ServiceSpec declared) {
    return put(service, Declaration.newBuilder().setDigest(SpecDigest.of(declared)).build());
  }

  /** Whether the rollout of the last declaration was rolled back before it completed. */
  static boolean wasRolledBack(Snapshot state, ServiceId service) {
    return stored(state, service).getDigest().isEmpty();
  }

  static boolean isLast(Snapshot state, ServiceId service, ServiceSpec declared) {
    return stored(state, service).getDigest().equals(SpecDigest.of(declared));
  }

  /** Returns a warning if the declaration is ignored because of its version. */
  static List<String> warnings(Snapshot state, Service service, Declaration declared) {
    Declaration stored = stored(state, service.id());
    if (!isOutdated(declared, stored) || declared.getDigest().equals(stored.getDigest())) {
      return List.of();
    }
    return List.of(
        ("version %d's declaration of service %s was ignored, because version %d has been applied:"
                + " to allow rollbacks, set SwarmNode.Builder.version in every copy")
            .formatted(declared.getVersion(), service.name(), stored.getVersion()));
  }

  private static Change put(ServiceId service, Declaration declaration) {
    return new Change.Put<>(
        StoredKinds.DECLARATIONS, new ServiceDeclaration(service.value(), Meta.NONE, declaration));
  }

  private static boolean isOutdated(Declaration declared, Declaration stored) {
    return declared.getVersion() != 0 && declared.getVersion() < stored.getVersion();
  }

  /** A declaration that never took effect has no digest, so that repeating it is a change. */
  private static Declaration stored(Snapshot state, ServiceId service) {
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
