package dev.swarm.manager.rpc.tls;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.auth.user.UserAccessControl;
import dev.swarm.core.auth.user.UserControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.UserAccess;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.UserCertificate;
import dev.swarm.core.pki.UserServerKeys;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.host.Timeouts;
import dev.swarm.manager.loop.CommitListener;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates users against this manager's cluster state, and reports when they lose access. A
 * follower's state may lag, so the leader checks the user of each gRPC call again. Thread-safe.
 */
public final class UserAuthenticator implements CommitListener {
  /** Expiry is polled, because the wall clock may jump. */
  private static final Duration CHECK_PERIOD = Duration.ofSeconds(1);

  private static final int CATCH_UP_SECONDS_MAX = 2;
  private static final Duration SERVER_KEYS_REUSE = Duration.ofDays(1);

  private final Supplier<Snapshot> state;
  private final Supplier<CompletionStage<Snapshot>> upToDate;
  private final NodeId self;
  private final String advertisedHost;
  private final Clock clock;
  private final EventLoop timers;
  private final Executor callbacks;
  private final SecureRandom random;
  private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
  private @Nullable Issued issued; // guarded by this
  private boolean polling; // guarded by this

  /** The HTTPS port for users, and the keys for their connections. */
  public record Endpoint(int port, UserServerKeys keys) {}

  /**
   * Why a user's open streams must end.
   *
   * @param retry whether the user is still valid, with other permissions
   */
  public record Ended(String message, boolean retry) {}

  private record Issued(UserAccess access, List<String> names, Instant at, Endpoint endpoint) {}

  private static final class Watch {
    final AuthenticatedUser user;
    final Consumer<Ended> ended;

    Watch(AuthenticatedUser user, Consumer<Ended> ended) {
      this.user = user;
      this.ended = ended;
    }
  }

  /** Creates the authenticator of manager {@code self}. Listeners run on {@code callbacks}. */
  public UserAuthenticator(
      Supplier<Snapshot> state,
      Supplier<CompletionStage<Snapshot>> upToDate,
      NodeId self,
      String advertisedHost,
      Clock clock,
      SecureRandom random,
      EventLoop timers,
      Executor callbacks) {
    this.state = state;
    this.upToDate = upToDate;
    this.random = random;
    this.self = self;
    this.advertisedHost = advertisedHost;
    this.clock = clock;
    this.timers = timers;
    this.callbacks = callbacks;
  }

  NodeId self() {
    return self;
  }

  /**
   * Returns where and with which keys this manager serves users; empty while access is disabled.
   * Call it for each connection, because the keys are replaced daily and when a name changes.
   */
  public Optional<Endpoint> endpoint() {
    Snapshot now = state.get();
    return UserAccessControl.enabled(now).map(access -> endpoint(access, serverNames(now, access)));
  }

  private synchronized Endpoint endpoint(UserAccess access, List<String> names) {
    Instant now = clock.now();
    if (issued == null
        || !issued.access().equals(access)
        || !issued.names().equals(names)
        || Duration.between(issued.at(), now).abs().compareTo(SERVER_KEYS_REUSE) >= 0) {
      UserServerKeys keys = UserAccessControl.authority(access).issueServer(names, now, random);
      issued = new Issued(access, names, now, new Endpoint(access.spec().getPort(), keys));
    }
    return issued.endpoint();
  }

  private List<String> serverNames(Snapshot now, UserAccess access) {
    List<String> names = new ArrayList<>(List.of(advertisedHost, "localhost", "127.0.0.1", "::1"));
    Node node = now.nodes().get(self);
    if (node != null) {
      names.add(node.address());
      names.add(node.hostname());
    }
    names.addAll(access.spec().getNamesList());
    return names;
  }

  /**
   * Looks up the holder of a certificate whose key a TLS handshake has proven. Before it rejects
   * one, it blocks for up to 2 s to catch up with the leader, because the user may be new.
   *
   * @throws CredentialException with a user-facing message if access is disabled, or the credential
   *     is revoked or expired
   */
  public AuthenticatedUser authenticate(UserCertificate certificate) throws CredentialException {
    if (!accepts(certificate)) {
      var _ =
          Timeouts.completeAfter(
                  upToDate.get().handle((snapshot, error) -> true).toCompletableFuture(),
                  false,
                  CATCH_UP_SECONDS_MAX,
                  TimeUnit.SECONDS)
              .join();
    }
    return lookUp(certificate);
  }

  /** Like {@link #authenticate}, but never blocks. */
  AuthenticatedUser lookUp(UserCertificate certificate) throws CredentialException {
    return new AuthenticatedUser(
        certificate, UserControl.authenticate(state.get(), certificate, clock.now()));
  }

  /** Whether this manager's state has a valid user with this certificate. Never blocks. */
  public boolean accepts(UserCertificate certificate) {
    try {
      var _ = lookUp(certificate);
      return true;
    } catch (CredentialException e) {
      return false;
    }
  }

  /**
   * Calls {@code ended} once when the user is removed, changed or expired, or access is disabled,
   * even if that has already happened. Cancel the watch when the user's stream closes.
   */
  public Cancellable watch(AuthenticatedUser user, Consumer<Ended> ended) {
    Watch watch = new Watch(user, ended);
    watches.add(watch);
    check(watch);
    startPolling();
    return () -> watches.remove(watch);
  }

  private synchronized void startPolling() {
    if (!polling && !watches.isEmpty()) {
      polling = true;
      var _ = timers.schedule(CHECK_PERIOD, this::poll);
    }
  }

  private void poll() {
    synchronized (this) {
      polling = false;
    }
    startPolling();
    watches.forEach(this::check);
  }

  private void check(Watch watch) {
    try {
      if (!lookUp(watch.user.certificate()).equals(watch.user)) {
        String name = watch.user.principal().name();
        end(watch, new Ended("the permissions of user " + name + " have changed; try again", true));
      }
    } catch (CredentialException e) {
      end(watch, new Ended(e.getMessage(), false));
    }
  }

  private void end(Watch watch, Ended why) {
    if (watches.remove(watch)) {
      callbacks.execute(() -> watch.ended.accept(why));
    }
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    for (Delta delta : deltas) {
      if (!delta.of(StoredKinds.USER_ACCESS).isEmpty() || !delta.of(StoredKinds.USERS).isEmpty()) {
        restored(snapshot);
      }
    }
  }

  @Override
  public void restored(Snapshot snapshot) {
    timers.execute(() -> watches.forEach(this::check));
  }
}
