package dev.swarm.core.control.revision;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.control.PayloadRules;
import dev.swarm.core.control.References;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.revision.PayloadType.Reference;
import dev.swarm.core.control.service.SpecChange.Origin;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.LabelScope;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.store.Lookups;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.ApplyDataResponse.Action;
import dev.swarm.v1.DataVersion;
import dev.swarm.v1.RotateDataRequest;
import dev.swarm.v1.RotateDataResponse;
import docker.swarmkit.v1.ServiceSpec;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Handles requests that create a new version of a secret or config. The new version takes over the
 * name, so every client that looks the name up finds it. Services refer to a version by ID, and
 * keep theirs until they are updated.
 */
public final class DataVersionControl {
  private final PayloadType type;
  private final String name;
  private final StagedChanges staged;

  private DataVersionControl(PayloadType type, String name, StagedChanges staged) {
    this.type = type;
    this.name = name;
    this.staged = staged;
  }

  /** Makes a stored secret or config match a spec from a Compose file. Updates no service. */
  public static Decision<ApplyDataResponse> apply(ApplyDataRequest request) {
    if (!request.hasSecret() && !request.hasConfig()) {
      return (snapshot, context) ->
          Verdict.reject(Refuse.invalid("the spec of the secret or config is missing"));
    }
    PayloadType type = request.hasSecret() ? PayloadType.SECRET : PayloadType.CONFIG;
    Payload<?> asked =
        request.hasSecret() ? Secret.of(request.getSecret()) : Config.of(request.getConfig());
    return Refuse.unless(
        PayloadRules.annotations(type.noun(), asked.annotations()),
        () ->
            (draft, context) ->
                new DataVersionControl(type, asked.name(), new StagedChanges(draft, context))
                    .apply(asked, request));
  }

  private Verdict<ApplyDataResponse> apply(Payload<?> asked, ApplyDataRequest request) {
    boolean dryRun = request.getDryRun();
    ApplyDataResponse.Builder reply = ApplyDataResponse.newBuilder();
    Optional<Payload<?>> old = type.current(staged.snapshot(), name);
    Optional<Rejection> refused;
    if (old.isPresent()) {
      refused = edit(old.get(), asked, reply);
    } else {
      reply.setAction(Action.CREATED);
      refused = create(asked, DataVersion.newBuilder().setNumber(1));
    }
    if (refused.isPresent()) {
      return Verdict.reject(refused.get());
    }
    recordBuild(request.getApplicationVersion(), reply.getAction());
    Payload<?> current = current();
    reply.setVersion(current.versionNumber());
    reply.addAllWarnings(
        LabelScope.SECRET_OR_CONFIG.warnings(name, asked.annotations().getLabelsMap()));
    if (!dryRun || old.filter(before -> before.id().equals(current.id())).isPresent()) {
      reply.setId(current.id());
    }
    return dryRun
        ? Verdict.accept(List.of(), snapshot -> reply.build())
        : staged.accept(reply.build());
  }

  /**
   * Records the embedding application's version on the current secret or config. With that number,
   * a declaration avoids rolling out a value that only an older build has set.
   */
  private void recordBuild(long build, Action action) {
    Payload<?> current = current();
    long recorded = current.dataVersion().getApplicationVersion();
    boolean created = action == Action.CREATED || action == Action.NEW_VERSION;
    if (build > recorded && (created || recorded != 0)) {
      staged.add(
          type.setVersion(current, current.dataVersion().toBuilder().setApplicationVersion(build)));
    }
  }

  private Optional<Rejection> edit(
      Payload<?> old, Payload<?> requested, ApplyDataResponse.Builder reply) {
    Payload<?> asked = requested;
    if (!asked.data().isEmpty()
        && !hasData(old, asked.data())
        && RevokedValueDigests.contains(old.dataVersion().getRevokedValues(), asked.data())) {
      reply.addWarnings(
          ("secret %s keeps its current value, because the supplied value was replaced by 'swarm"
                  + " secret rotate': update the secret's source")
              .formatted(name));
      asked = PayloadType.withData(asked, old.data());
    }
    Map<String, String> labels = asked.annotations().getLabelsMap();
    boolean sameTemplating = old.templating().getName().equals(asked.templating().getName());
    if (hasData(old, asked.data()) && sameTemplating && old.driver().equals(asked.driver())) {
      if (!old.annotations().getLabelsMap().equals(labels)) {
        reply.setAction(Action.LABELS_UPDATED);
        staged.add(PayloadType.relabel(old, labels));
      }
      return Optional.empty();
    }
    String stack = StackMembers.stackOf(asked.annotations());
    if (!StackMembers.stackOf(old.annotations()).equals(stack)) {
      return Optional.of(
          Refuse.precondition(
              ("%1$s %2$s has other content and does not belong to this stack: declare it as"
                      + " external, or change it with 'swarm %1$s rotate'")
                  .formatted(type.noun(), name)));
    }
    reply.setAction(Action.NEW_VERSION);
    usersOutside(stack).ifPresent(reply::addWarnings);
    Optional<Rejection> refused = supersede(old, asked);
    reply.addAllPruned(VersionPruner.ofName(staged, type, name));
    return refused;
  }

  private Optional<String> usersOutside(String stack) {
    Set<String> ids = versionIds();
    return References.inUse(
            type.noun(),
            name,
            Lookups.referringTo(staged.snapshot(), ids),
            spec -> !StackMembers.stackOf(spec.getAnnotations()).equals(stack) && uses(spec, ids))
        .map(users ->
            users
                + ". Services outside the stack keep their version until you redeploy them or"
                + " run 'swarm %s rotate'".formatted(type.noun()));
  }

  /** Replaces the data of a secret or config, and updates every service that uses it. */
  public static Decision<RotateDataResponse> rotate(RotateDataRequest request) {
    return (draft, context) ->
        PayloadType.of(request.getKind())
            .map(type ->
                new DataVersionControl(type, request.getName(), new StagedChanges(draft, context))
                    .rotate(request.getData(), request.getRerunJobs(), context.ids()))
            .orElseGet(() -> Verdict.reject(Refuse.invalid("the kind must be secret or config")));
  }

  private Verdict<RotateDataResponse> rotate(ByteString data, boolean rerunJobs, IdSource ids) {
    Optional<Payload<?>> old = type.current(staged.snapshot(), name);
    if (old.isEmpty()) {
      return Verdict.reject(Refuse.notFound(type.noun(), name));
    }
    RotateDataResponse.Builder reply = RotateDataResponse.newBuilder();
    if (!hasData(old.get(), data)) {
      Optional<Rejection> refused = supersede(old.get(), PayloadType.withData(old.get(), data));
      if (refused.isPresent()) {
        return Verdict.reject(refused.get());
      }
      reply.setCreated(true);
    }
    if (type == PayloadType.SECRET) {
      revokeSuperseded(ids);
    }
    Optional<Rejection> refused = updateUsers(rerunJobs, reply);
    if (refused.isPresent()) {
      return Verdict.reject(refused.get());
    }
    Payload<?> current = current();
    reply.setId(current.id()).setVersion(current.versionNumber());
    return staged.accept(reply.addAllPruned(VersionPruner.ofName(staged, type, name)).build());
  }

  private void revokeSuperseded(IdSource ids) {
    List<Payload<?>> revoked =
        type.versions(staged.snapshot(), name).stream()
            .filter(each -> each.dataVersion().getSuperseded() && !each.dataVersion().getRevoked())
            .toList();
    if (revoked.isEmpty()) {
      return;
    }
    for (Payload<?> version : revoked) {
      staged.add(
          type.setVersion(
              version, version.dataVersion().toBuilder().setRevoked(true).clearRevokedValues()));
    }
    Payload<?> current = current();
    DataVersion.Builder version = current.dataVersion().toBuilder();
    List<ByteString> values = revoked.stream().map(Payload::data).toList();
    version.setRevokedValues(RevokedValueDigests.with(version.getRevokedValues(), values, ids));
    staged.add(type.setVersion(current, version));
  }

  private Optional<Rejection> updateUsers(boolean rerunJobs, RotateDataResponse.Builder reply) {
    Reference current = Reference.to(current());
    Set<String> older =
        versionIds().stream().filter(id -> !id.equals(current.id())).collect(Collectors.toSet());
    List<Service> users =
        Lookups.referringTo(staged.snapshot(), older)
            .filter(service -> uses(service.spec(), older))
            .sorted(Comparator.comparing(Service::name))
            .toList();
    for (Service service : users) {
      if (Schedule.runsOnChange(service.spec()) && !rerunJobs) {
        reply.addWarnings(
            ("job %s keeps an older version of %s %s, because updating a job runs it: rotate again"
                    + " with --rerun-jobs to update it")
                .formatted(service.name(), type.noun(), name));
        continue;
      }
      ServiceSpec spec =
          type.withReferences(service.spec(), each -> older.contains(each.id()) ? current : each);
      Optional<Rejection> refused =
          staged.update(StagedChanges.request(service, spec), Origin.ROTATION, reply::addWarnings);
      if (refused.isPresent()) {
        return Optional.of(
            Refuse.precondition(
                "cannot update service %s: %s".formatted(service.name(), refused.get().message())));
      }
      reply.addServices(staged.outcomeOfUpdate(service));
    }
    Lookups.referringTo(staged.snapshot(), older)
        .filter(
            service -> service.stable().filter(stable -> uses(stable.spec(), older)).isPresent())
        .map(Service::name)
        .sorted()
        .forEach(service ->
            reply.addWarnings(
                "service %s keeps an older version of %s %s until its canaries are promoted"
                    .formatted(service, type.noun(), name)));
    return Optional.empty();
  }

  private Optional<Rejection> supersede(Payload<?> old, Payload<?> asked) {
    int highest = type.versions(staged.snapshot(), name).getLast().versionNumber();
    DataVersion.Builder version = old.dataVersion().toBuilder();
    staged.add(
        type.setVersion(old, version.clone().setNumber(old.versionNumber()).setSuperseded(true)));
    return create(asked, version.setNumber(highest + 1).clearApplicationVersion());
  }

  private Optional<Rejection> create(Payload<?> asked, DataVersion.Builder version) {
    Optional<Rejection> refused = staged.run(PayloadType.create(asked));
    if (refused.isEmpty()) {
      staged.add(type.setVersion(current(), version.setPrunable(true)));
    }
    return refused;
  }

  private Payload<?> current() {
    return type.current(staged.snapshot(), name).orElseThrow();
  }

  private Set<String> versionIds() {
    return type.versions(staged.snapshot(), name).stream()
        .map(Payload::id)
        .collect(Collectors.toSet());
  }

  private boolean uses(ServiceSpec spec, Set<String> ids) {
    return type.references(spec.getTask()).stream().anyMatch(each -> ids.contains(each.id()));
  }

  private static boolean hasData(Payload<?> object, ByteString data) {
    return MessageDigest.isEqual(data.toByteArray(), object.data().toByteArray());
  }
}
