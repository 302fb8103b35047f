package dev.swarm.core.control;

import com.google.protobuf.ByteString;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.WireMarker;
import dev.swarm.core.store.Indexes;
import dev.swarm.core.store.Lookups;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Version;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Handles API requests for Docker secrets and configs. Only labels can be updated, and an object
 * that a service uses cannot be removed.
 *
 * @param kind selects secrets or configs
 */
public record PayloadControl<T extends Payload<T>>(PayloadKind<T> kind) {

  /** Validates and creates a secret or config. {@code asked} has no ID yet. */
  public <R> Decision<R> create(boolean hasSpec, T asked, Function<T, R> reply) {
    String noun = kind.noun();
    Optional<Rejection> wrong =
        Checks.refuseIf(!hasSpec, "the spec of the " + noun + " is missing")
            .or(() -> PayloadRules.annotations(noun, asked.annotations()))
            .or(() -> PayloadRules.templating(noun, asked.templating()))
            .or(() -> kind.data().apply(asked));
    return Refuse.unless(wrong, () -> (draft, context) -> create(asked, draft, context, reply));
  }

  private <R> Verdict<R> create(
      T asked, Snapshot draft, Decision.Context context, Function<T, R> reply) {
    String name = asked.name();
    if (kind.names().apply(draft).contains(name)) {
      return Verdict.reject(Refuse.exists("%s %s already exists".formatted(kind.noun(), name)));
    }
    return stored(asked.withId(context.ids().next()), context, reply);
  }

  /**
   * Updates the labels of a secret or config, and rejects a change to its name or data.
   *
   * @param version empty if the request has none
   * @param data the data in the request; empty means unchanged
   */
  public <R> Decision<R> update(
      String id,
      Optional<Version> version,
      Annotations annotations,
      ByteString data,
      Function<T, R> reply) {
    Optional<Rejection> wrong =
        Checks.refuseIf(version.isEmpty(), "the version of the " + kind.noun() + " is missing")
            .or(() -> PayloadRules.labels(kind.noun(), annotations));
    return Refuse.unless(
        wrong,
        () ->
            (draft, context) -> {
              Optional<T> found = find(draft, id);
              if (found.isEmpty()) {
                return Verdict.reject(Refuse.notFound(kind.noun(), id));
              }
              T old = found.get();
              if (version.filter(v -> v.getIndex() == old.meta().version()).isEmpty()) {
                return Verdict.reject(Rejection.stale());
              }
              if (changesMore(old, annotations, data)) {
                return Verdict.reject(Refuse.invalid("only updates to Labels are allowed"));
              }
              return stored(old.withLabels(annotations.getLabelsMap()), context, reply);
            });
  }

  private boolean changesMore(T old, Annotations annotations, ByteString data) {
    return !old.name().equals(annotations.getName())
        || (!data.isEmpty()
            && !MessageDigest.isEqual(data.toByteArray(), old.data().toByteArray()));
  }

  /** Removes a secret or config. Removing the current version also removes the superseded ones. */
  public <R> Decision<R> remove(String id, R done) {
    return (draft, context) -> {
      Optional<T> found = find(draft, id);
      if (found.isEmpty()) {
        return Verdict.reject(Refuse.notFound(kind.noun(), id));
      }
      List<String> ids = removedWith(found.get(), draft);
      return References.inUse(
              kind.noun(),
              found.get().name(),
              Lookups.referringTo(draft, ids),
              service -> ids.stream().anyMatch(each -> kind.uses().test(service, each)))
          .or(() -> usedByVolume(found.get(), draft))
          .map(users -> Verdict.<R>reject(Refuse.invalid(users)))
          .orElseGet(
              () -> Verdict.accept(ids.stream().map(kind.remove()).toList(), snapshot -> done));
    };
  }

  private Optional<String> usedByVolume(T removed, Snapshot draft) {
    return removed instanceof Secret secret
        ? ClusterVolumes.usingSecret(draft, secret.name())
            .map(volume ->
                "secret '%s' %s %s"
                    .formatted(
                        secret.name(), WireMarker.SECRET_USED_BY_VOLUME.text(), volume.name()))
        : Optional.empty();
  }

  private List<String> removedWith(T removed, Snapshot draft) {
    if (removed.dataVersion().getNumber() == 0 || removed.dataVersion().getSuperseded()) {
      return List.of(removed.id());
    }
    return Lookups.versions(kind.table().apply(draft), removed.name())
        .filter(version -> version.originalName().equals(removed.name()))
        .map(Payload::id)
        .sorted()
        .toList();
  }

  public <R> Verdict<R> get(Snapshot snapshot, String id, Function<T, R> reply) {
    return find(snapshot, id)
        .map(reply)
        .map(response -> Verdict.accept(List.of(), same -> response))
        .orElseGet(() -> Verdict.reject(Refuse.notFound(kind.noun(), id)));
  }

  /** Returns the objects that match the filters of a list request, sorted by ID. */
  public Stream<T> list(
      Snapshot snapshot,
      List<String> names,
      List<String> namePrefixes,
      List<String> idPrefixes,
      Map<String, String> labels) {
    Table<String, T> table = kind.table().apply(snapshot);
    Stream<T> candidates =
        !names.isEmpty() && namePrefixes.isEmpty() && idPrefixes.isEmpty()
            ? names.stream()
                .distinct()
                .flatMap(name ->
                    Lookups.versions(table, name).filter(version -> version.name().equals(name)))
            : ListFilters.candidates(table, Indexes.PAYLOADS_BY_STACK, labels);
    return candidates
        .filter(object -> ListFilters.isListed(object, names, namePrefixes, idPrefixes))
        .filter(object ->
            ListFilters.any(
                names, namePrefixes, idPrefixes, labels, object.id(), object.annotations()))
        .sorted(Comparator.comparing(Payload::id));
  }

  private Optional<T> find(Snapshot snapshot, String id) {
    return kind.table().apply(snapshot).find(id);
  }

  private <R> Verdict<R> stored(T made, Decision.Context context, Function<T, R> reply) {
    Meta touched = made.meta().touched(context.index(), context.now().toEpochMilli());
    return Verdict.accept(
        List.of(kind.put().apply(made)),
        snapshot -> reply.apply(find(snapshot, made.id()).orElseGet(() -> made.withMeta(touched))));
  }
}
