package dev.swarm.core.user;

import dev.swarm.core.access.Principal;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.User;
import dev.swarm.core.model.UserAccess;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.UserCertificate;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Rejection;
import dev.swarm.core.plan.Verdict;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.CreateUserRequest;
import dev.swarm.v1.ListUsersResponse;
import dev.swarm.v1.RemoveUserRequest;
import dev.swarm.v1.RemoveUserResponse;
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

/** Creates, lists, changes, removes and authenticates users. */
public final class UserControl {
  static final int USERS_MAX = 1000;
  private static final Duration DEFAULT_LIFETIME = Duration.ofDays(90);
  private static final Duration LIFETIME_MAX = Duration.ofDays(5 * 365);
  private static final int REQUEST_ID_CHARS_MAX = 64;
  private static final String DISABLED =
      "user access is disabled: run 'swarm user enable' on a manager";

  private UserControl() {}

  /** A new user, and the CA that must sign the user's certificate. */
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
    Optional<User> user =
        find(state, certificate.name())
            .filter(one -> one.keyDigest().equals(certificate.keyDigest()));
    if (user.isEmpty() || user.get().isExpired(now)) {
      throw new CredentialException(
          "the credential of user %s %s: ask an administrator for a new one"
              .formatted(
                  certificate.name(),
                  user.map(one -> "expired at " + one.until()).orElse("has been revoked")));
    }
    return UserSpecs.principal(user.get().spec());
  }

  /** Creates a user whose certificate will contain the key with {@code keyDigest}. */
  public static Decision<Created> create(CreateUserRequest request, String keyDigest) {
    UserSpec spec = edited(request.getSpec(), UpdateUserRequest.getDefaultInstance());
    Optional<Rejection> wrong =
        UserSpecs.check(spec)
            .or(
                () ->
                    Checks.range(
                        request.getRequestId().length(),
                        0,
                        REQUEST_ID_CHARS_MAX,
                        "the length of the request ID"))
            .or(
                () ->
                    Checks.durationAtLeast(
                        request.getExpiresAfter(),
                        Duration.ofSeconds(1),
                        "1s",
                        "the time until a user expires"))
            .or(
                () ->
                    Checks.refuseIf(
                        lifetime(request).compareTo(LIFETIME_MAX) > 0,
                        "the time until a user expires cannot be longer than %d days"
                            .formatted(LIFETIME_MAX.toDays())));
    return Refuse.unless(
        wrong,
        () ->
            (draft, context) -> {
              Instant until = context.now().plus(lifetime(request)).truncatedTo(ChronoUnit.SECONDS);
              return create(
                  new User(Meta.NONE, spec, until, keyDigest, request.getRequestId()),
                  draft,
                  context.now());
            });
  }

  private static Verdict<Created> create(User user, Snapshot draft, Instant now) {
    Optional<UserAccess> access = UserAccessControl.enabled(draft);
    if (access.isEmpty()) {
      return Verdict.reject(Refuse.precondition("cannot create a user while " + DISABLED));
    }
    Optional<User> existing = find(draft, user.id());
    if (existing.isPresent()
        && (user.requestId().isEmpty() || !user.requestId().equals(existing.get().requestId()))) {
      return Verdict.reject(
          Refuse.exists(
              "user %s already exists: to replace its credential, run 'swarm user rm %1$s' first"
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
    return Verdict.accept(List.of(new Change.Put<>(StoredKinds.USERS, user)), _ -> created);
  }

  private static Duration lifetime(CreateUserRequest request) {
    Duration given = Durations.toJava(request.getExpiresAfter());
    return given.isZero() ? DEFAULT_LIFETIME : given;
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

  /** Changes a deployer's stacks and networks. The credential stays valid. */
  public static Decision<UserInfo> update(UpdateUserRequest request) {
    return (draft, context) -> {
      Optional<User> found = find(draft, request.getName());
      if (found.isEmpty()) {
        return Verdict.reject(Refuse.notFound("user", request.getName()));
      }
      User user = found.get().withSpec(edited(found.get().spec(), request));
      Optional<Rejection> wrong = UserSpecs.check(user.spec());
      return wrong.isPresent()
          ? Verdict.reject(wrong.get())
          : Verdict.accept(
              List.of(new Change.Put<>(StoredKinds.USERS, user)), _ -> info(user, context.now()));
    };
  }

  /** Removes a user, which revokes the credential. */
  public static Decision<RemoveUserResponse> remove(RemoveUserRequest request) {
    return (draft, _) ->
        find(draft, request.getName()).isEmpty()
            ? Verdict.reject(Refuse.notFound("user", request.getName()))
            : Verdict.accept(
                List.of(new Change.Remove(StoredKinds.USERS, request.getName())),
                _ -> RemoveUserResponse.getDefaultInstance());
  }

  /** Applies {@code edit}, and drops duplicates and unknown fields. */
  private static UserSpec edited(UserSpec spec, UpdateUserRequest edit) {
    return UserSpec.newBuilder()
        .setName(spec.getName())
        .setRoleValue(spec.getRoleValue())
        .addAllStacks(
            edited(spec.getStacksList(), edit.getRemoveStacksList(), edit.getAddStacksList()))
        .addAllNetworks(
            edited(spec.getNetworksList(), edit.getRemoveNetworksList(), edit.getAddNetworksList()))
        .build();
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
    return UserInfo.newBuilder()
        .setSpec(user.spec())
        .setCreatedAt(Durations.toWire(user.meta().createdAt()))
        .setExpiresAt(Durations.toWire(user.until()))
        .setExpired(user.isExpired(now))
        .build();
  }
}
