package dev.swarm.core.auth.user;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.UserAccess;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.UserAuthority;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.UserAccessSpec;
import java.util.List;
import java.util.Optional;

/** Reads and changes the setting that lets users connect to the managers. */
public final class UserAccessControl {
  /** Docker's port for the Engine API over TLS. */
  public static final int DEFAULT_PORT = 2376;

  private static final int PORT_MAX = 65535;
  private static final int NAMES_MAX = 32;

  private UserAccessControl() {}

  public static UserAccessSpec get(Snapshot state) {
    return stored(state)
        .map(UserAccess::spec)
        .orElseGet(() -> UserAccessSpec.newBuilder().setPort(DEFAULT_PORT).build());
  }

  /** Returns the setting and the users' CA; empty while user access is disabled. */
  public static Optional<UserAccess> enabled(Snapshot state) {
    return stored(state).filter(access -> access.spec().getEnabled());
  }

  public static UserAuthority authority(UserAccess access) {
    return UserAuthority.load(access.caCertificate().toByteArray(), access.caKey().toByteArray());
  }

  /**
   * Replaces the setting. Disabling access keeps the users and their CA. Without users it deletes
   * the CA, which is how an operator replaces one that a former manager knows.
   *
   * @param fresh becomes the users' CA if there is none
   */
  public static Decision<UserAccessSpec> set(UserAccessSpec request, UserAuthority fresh) {
    UserAccessSpec spec =
        UserAccessSpec.newBuilder()
            .setEnabled(request.getEnabled())
            .setPort(request.getPort() == 0 ? DEFAULT_PORT : request.getPort())
            .addAllNames(request.getNamesList().stream().distinct().toList())
            .build();
    return Refuse.unless(check(spec), () -> (draft, context) -> set(spec, fresh, draft));
  }

  private static Verdict<UserAccessSpec> set(
      UserAccessSpec spec, UserAuthority fresh, Snapshot draft) {
    Optional<UserAccess> stored = stored(draft);
    if (!spec.getEnabled() && draft.table(StoredKinds.USERS).isEmpty()) {
      return Verdict.accept(
          stored.stream()
              .<Change>map(old -> new Change.Remove(StoredKinds.USER_ACCESS, old.id()))
              .toList(),
          UserAccessControl::get);
    }
    UserAccess access =
        stored
            .map(old -> old.withSpec(spec))
            .orElseGet(() ->
                new UserAccess(
                    Meta.NONE,
                    spec,
                    ByteString.copyFrom(fresh.certificatePem()),
                    ByteString.copyFrom(fresh.keyPem())));
    return Verdict.accept(
        List.of(new Change.Put<>(StoredKinds.USER_ACCESS, access)), snapshot -> spec);
  }

  private static Optional<Rejection> check(UserAccessSpec spec) {
    return Checks.range(Integer.toUnsignedLong(spec.getPort()), 1, PORT_MAX, "the port for users")
        .or(() ->
            Checks.refuseIf(
                spec.getPort() == HostPort.SWARM_PORT,
                "the managers use port %d for nodes: choose another port for users"
                    .formatted(HostPort.SWARM_PORT)))
        .or(() -> Checks.range(spec.getNamesCount(), 0, NAMES_MAX, "the number of server names"))
        .or(() -> Checks.each(spec.getNamesList(), UserAccessControl::checkName));
  }

  private static Optional<Rejection> checkName(String name) {
    return Checks.refuseIf(
        !UserAuthority.isServerName(name),
        "'%s' is not a valid server name: use a host name or an IP address, without a port"
            .formatted(HostPort.excerpt(name)));
  }

  private static Optional<UserAccess> stored(Snapshot state) {
    return state.table(StoredKinds.USER_ACCESS).find(UserAccess.ID);
  }
}
