package dev.swarm.core.auth.user;

import dev.swarm.core.auth.Grant;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.NameRules;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.User;
import dev.swarm.core.model.UserAccess;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.UserCertificate;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.CreateUserRequest;
import dev.swarm.v1.ListUsersResponse;
import dev.swarm.v1.RemoveUserRequest;
import dev.swarm.v1.RemoveUserResponse;
import dev.swarm.v1.RenewUserRequest;
import dev.swarm.v1.UpdateUserRequest;
import dev.swarm.v1.UserInfo;
import dev.swarm.v1.UserSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Creates, lists, changes, renews, removes and authenticates users. */
public final class UserControl {
  static final int USERS_MAX = 1000;
  private static final Duration DEFAULT_LIFETIME = Duration.ofDays(90);
  private static final Duration LIFETIME_MAX = Duration.ofDays(5 * 365);
  private static final Duration DEFAULT_OVERLAP = Duration.ofDays(1);
  private static final int REQUEST_ID_CHARS_MAX = 64;
  private static final String DISABLED =
      "user access is disabled: run 'swarm user enable' on a manager";

  private UserControl() {}

  /** A new or renewed user, and the CA that must sign the user's certificate. */
  public record Created(UserInfo user, UserAccess access) {}

  /**
   * Returns the stored permissions of a certificate's holder.
   *
   * @throws CredentialException if access is disabled, or the credential is revoked or expired
   */
  public static Principal authenticate(Snapshot state, UserCertificate certificate, Instant now)
      throws CredentialException {
    if (UserAccessControl.enabled(state).isEmpty()) {
      throw new CredentialException(DISABLED);
    }
    // A restore revokes all credentials, unless an earlier release has begun it.
    if (OrchestrationPause.of(state).equals(Optional.of(OrchestrationPause.RESTORE))) {
      throw new CredentialException(
          "users cannot connect until an administrator finishes the restore of this swarm with"
              + " 'swarm restore --finish' on a manager");
    }
    Optional<User> user = find(state, certificate.name());
    Optional<Instant> until = user.flatMap(one -> one.expiryOf(certificate.keyDigest()));
    if (until.filter(now::isBefore).isEmpty()) {
      throw new CredentialException(
          "the credential of user %s %s: ask an administrator for a new one"
              .formatted(
                  certificate.name(),
                  until
                      .filter(Instant.EPOCH::isBefore)
                      .map(end -> "expired at " + end)
                      .orElse("has been revoked")));
    }
    return Principal.of(user.orElseThrow().spec());
  }

  /**
   * Whether the user who had a name at a given time was removed, even if the name is in use again.
   */
  public static boolean isRemoved(Snapshot state, String name, Instant existedAt) {
    // The clients of a daemon's own sockets have names that no user can have, such as "user root".
    return NameRules.fileName("user", name).isEmpty()
        && find(state, name).filter(user -> !user.meta().createdAt().isAfter(existedAt)).isEmpty();
  }

  /** Creates a user whose certificate will contain the key with {@code keyDigest}. */
  public static Decision<Created> create(CreateUserRequest request, String keyDigest) {
    UserSpec spec = edited(request.getSpec(), UpdateUserRequest.getDefaultInstance());
    return Refuse.unless(
        UserSpecs.check(spec)
            .or(() -> checkCredential(request.getRequestId(), request.getExpiresAfter())),
        () ->
            (draft, context) ->
                create(
                    new User(
                        Meta.NONE,
                        spec,
                        expiry(request.getExpiresAfter(), context.now()),
                        keyDigest,
                        request.getRequestId()),
                    draft,
                    context.now()));
  }

  private static Verdict<Created> create(User user, Snapshot draft, Instant now) {
    Optional<UserAccess> access = UserAccessControl.enabled(draft);
    if (access.isEmpty()) {
      return Verdict.reject(Refuse.precondition("cannot create a user while " + DISABLED));
    }
    Optional<Rejection> wrong = UserSpecs.checkAdded(draft, user.spec(), "");
    if (wrong.isPresent()) {
      return Verdict.reject(wrong.get());
    }
    Optional<User> existing = find(draft, user.id());
    if (existing.isPresent()
        && (user.requestId().isEmpty() || !user.requestId().equals(existing.get().requestId()))) {
      return Verdict.reject(
          Refuse.exists(
              "user %s already exists: to replace its credential, run 'swarm user renew %1$s'"
                  .formatted(user.id())));
    }
    if (existing.isEmpty() && draft.table(StoredKinds.USERS).size() >= USERS_MAX) {
      return Verdict.reject(
          Refuse.precondition(
              "the swarm already has the maximum of %d users: remove some with 'swarm user rm'"
                  .formatted(USERS_MAX)));
    }
    // A later change in the same Raft entry may have removed the user again.
    Created created =
        new Created(
            info(user.withMeta(Meta.NONE.touched(0, now.toEpochMilli())), now), access.get());
    return put(user, created);
  }

  /**
   * Gives a user a new key. The current key stays valid for the overlap, and any older key ends.
   */
  public static Decision<Created> renew(RenewUserRequest request, String keyDigest) {
    return Refuse.unless(
        checkCredential(request.getRequestId(), request.getExpiresAfter())
            .or(() -> checkDuration(request.getOverlap(), "the overlap")),
        () -> (draft, context) -> renew(request, keyDigest, draft, context.now()));
  }

  private static Verdict<Created> renew(
      RenewUserRequest request, String keyDigest, Snapshot draft, Instant now) {
    Optional<UserAccess> access = UserAccessControl.enabled(draft);
    if (access.isEmpty()) {
      return Verdict.reject(Refuse.precondition("cannot renew a credential while " + DISABLED));
    }
    User old = draft.table(StoredKinds.USERS).get(request.getName());
    if (old == null) {
      return Verdict.reject(Refuse.notFound("user", request.getName()));
    }
    Duration overlap =
        request.hasOverlap() ? Durations.toJava(request.getOverlap()) : DEFAULT_OVERLAP;
    // Without an overlap, no manager may accept the old key, even if its clock is behind.
    Instant end =
        overlap.isZero() ? Instant.EPOCH : now.plus(overlap).truncatedTo(ChronoUnit.SECONDS);
    boolean repeated = !old.requestId().isEmpty() && old.requestId().equals(request.getRequestId());
    User user =
        new User(
            old.meta(),
            old.spec(),
            expiry(request.getExpiresAfter(), now),
            keyDigest,
            request.getRequestId(),
            repeated
                ? old.renewal()
                : Optional.of(
                    new User.Renewal(
                        now.truncatedTo(ChronoUnit.MILLIS),
                        old.keyDigest(),
                        old.isExpired(end) ? old.until() : end)));
    return put(user, new Created(info(user, now), access.get()));
  }

  private static <R> Verdict<R> put(User user, R reply) {
    return Verdict.accept(List.of(new Change.Put<>(StoredKinds.USERS, user)), snapshot -> reply);
  }

  private static Optional<Rejection> checkCredential(
      String requestId, com.google.protobuf.Duration lifetime) {
    return Checks.range(requestId.length(), 0, REQUEST_ID_CHARS_MAX, "the length of the request ID")
        .or(() -> checkDuration(lifetime, "the time until a user expires"));
  }

  private static Optional<Rejection> checkDuration(
      com.google.protobuf.Duration given, String what) {
    return Checks.durationAtLeast(given, Duration.ofSeconds(1), "1s", what)
        .or(() ->
            Checks.refuseIf(
                Durations.toJava(given).compareTo(LIFETIME_MAX) > 0,
                "%s cannot be longer than %d days".formatted(what, LIFETIME_MAX.toDays())));
  }

  private static Instant expiry(com.google.protobuf.Duration lifetime, Instant now) {
    Duration given = Durations.toJava(lifetime);
    return now.plus(given.isZero() ? DEFAULT_LIFETIME : given).truncatedTo(ChronoUnit.SECONDS);
  }

  public static ListUsersResponse list(Snapshot state, Instant now) {
    return ListUsersResponse.newBuilder()
        .addAllUsers(
            state.table(StoredKinds.USERS).stream()
                .sorted(Comparator.comparing(User::id))
                .map(user -> info(user, now))
                .toList())
        .build();
  }

  /** Changes a deployer's grants. The credential stays valid. */
  public static Decision<UserInfo> update(UpdateUserRequest request) {
    return (draft, context) -> {
      Optional<User> found = find(draft, request.getName());
      if (found.isEmpty()) {
        return Verdict.reject(Refuse.notFound("user", request.getName()));
      }
      User user = found.get().withSpec(edited(found.get().spec(), request));
      Optional<Rejection> wrong =
          Checks.each(
                  List.of(Grant.values()), kind -> checkRemovals(kind, found.get().spec(), request))
              .or(() -> UserSpecs.check(user.spec()))
              .or(() -> UserSpecs.checkAdded(draft, request, "add_"));
      return wrong.isPresent() ? Verdict.reject(wrong.get()) : put(user, info(user, context.now()));
    };
  }

  private static Optional<Rejection> checkRemovals(
      Grant kind, UserSpec spec, UpdateUserRequest edit) {
    List<String> granted = kind.get(spec, "");
    return Checks.each(
        kind.get(edit, "remove_"),
        name ->
            Checks.refuseIf(
                !granted.contains(name),
                "cannot remove %s %s from user %s, who has no such grant; granted %1$ss: %s"
                    .formatted(
                        kind.noun(),
                        name,
                        spec.getName(),
                        granted.isEmpty() ? "none" : String.join(", ", granted))));
  }

  /** Removes a user, which revokes the credential. */
  public static Decision<RemoveUserResponse> remove(RemoveUserRequest request) {
    return (draft, context) ->
        find(draft, request.getName()).isEmpty()
            ? Verdict.reject(Refuse.notFound("user", request.getName()))
            : Verdict.accept(
                List.of(new Change.Remove(StoredKinds.USERS, request.getName())),
                snapshot -> RemoveUserResponse.getDefaultInstance());
  }

  /** Applies {@code edit}, and drops duplicates and unknown fields. */
  private static UserSpec edited(UserSpec spec, UpdateUserRequest edit) {
    UserSpec.Builder next =
        UserSpec.newBuilder().setName(spec.getName()).setRoleValue(spec.getRoleValue());
    for (Grant kind : Grant.values()) {
      kind.set(
          next, "", edited(kind.get(spec, ""), kind.get(edit, "remove_"), kind.get(edit, "add_")));
    }
    return next.build();
  }

  private static List<String> edited(List<String> old, List<String> removed, List<String> added) {
    return Stream.concat(old.stream().filter(one -> !removed.contains(one)), added.stream())
        .distinct()
        .toList();
  }

  private static Optional<User> find(Snapshot state, String name) {
    return state.table(StoredKinds.USERS).find(name);
  }

  private static UserInfo info(User user, Instant now) {
    UserInfo.Builder info = UserInfo.newBuilder();
    user.renewal()
        .map(User.Renewal::previousUntil)
        .filter(now::isBefore)
        .ifPresent(end -> info.setPreviousExpiresAt(Durations.toWire(end)));
    return info.setSpec(user.spec())
        .setCreatedAt(Durations.toWire(user.meta().createdAt()))
        .setExpiresAt(Durations.toWire(user.until()))
        .setExpired(user.isExpired(now))
        .build();
  }
}
