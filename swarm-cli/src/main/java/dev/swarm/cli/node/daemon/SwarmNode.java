package dev.swarm.cli.node.daemon;

import com.google.protobuf.ByteString;
import dev.swarm.cli.node.daemon.Membership.Beginning;
import dev.swarm.cli.node.engineapi.http.ApiRejection;
import dev.swarm.cli.node.engineapi.routes.InitRequest;
import dev.swarm.cli.node.engineapi.routes.JoinRequest;
import dev.swarm.cli.node.engineapi.routes.LocalBackup;
import dev.swarm.cli.node.engineapi.routes.LocalMembership;
import dev.swarm.cli.node.engineapi.routes.LocalNode;
import dev.swarm.cli.node.engineapi.routes.LocalPlace;
import dev.swarm.cli.node.engineapi.routes.PlaceRequest;
import dev.swarm.cli.node.engineapi.routes.RestoreRequest;
import dev.swarm.cli.node.metrics.NodeMetrics;
import dev.swarm.core.health.HealthReport;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.UnlockKeyText;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.Reason;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.Manager;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.ca.RestoredCluster;
import dev.swarm.manager.raft.storage.UnlockKey;
import docker.swarmkit.v1.CAGrpc;
import docker.swarmkit.v1.GetUnlockKeyRequest;
import docker.swarmkit.v1.JoinTokens;
import io.grpc.Channel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes this machine into a swarm and out of it. A step that fails leaves everything as it was:
 * files are written once the cluster has said yes, and removed if the start that follows fails.
 */
final class SwarmNode implements LocalMembership, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmNode.class);
  private static final int CALL_SECONDS_MAX = 5;
  private static final Duration SEEN_WITHIN = Duration.ofSeconds(20);
  private static final String NO_SWARM = "This node is not part of a swarm";
  private static final String ALREADY_MEMBER =
      "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and"
          + " join another one.";

  private volatile DaemonOptions options;
  private final NodeDirectory directory;
  private final Optional<OwnNetworks> networks;
  private final Clock clock = new SystemClock();
  private final SecureRandom random = new SecureRandom();
  private final Backups backups = new Backups(clock, random);
  private final ExecutorService blocking = Executors.newVirtualThreadPerTaskExecutor();
  private final ReentrantLock changing = new ReentrantLock();
  private volatile LocalNodeState standing = new LocalNodeState.Outside();
  private volatile boolean pending; // about to be in a swarm of its own

  SwarmNode(DaemonOptions options, Optional<OwnNetworks> networks) {
    this.options = options;
    this.networks = networks;
    directory = new NodeDirectory(options.dataDir(), random);
  }

  /** From now on init and join take these where they are not told others. */
  void useAddresses(String listen, String advertise) {
    options = options.withAddresses(listen, advertise);
  }

  /**
   * Takes up the swarm that this node was in when it stopped, or on its way into, if there is one.
   * A membership that cannot be taken up leaves the node in the error state, where {@code leave
   * --force} is possible.
   */
  void restore() throws IOException {
    if (directory.identity().isLocked()) {
      standing = new LocalNodeState.Locked();
      LOG.info("this manager is locked: run 'swarm unlock' on this node");
      return;
    }
    restore(Optional.empty());
  }

  private void restore(Optional<UnlockKey> unlock) throws IOException {
    Optional<NodeIdentity> identity;
    try {
      identity = directory.identity().load();
    } catch (CredentialException e) {
      failed("this node's certificate cannot be used: " + e.getMessage());
      return;
    }
    Optional<NodeDirectory.State> state = directory.state();
    if (identity.isEmpty() || state.isEmpty()) {
      directory.join().ifPresent(this::attempt);
      return;
    }
    directory.forgetJoin();
    try {
      identity.get().requireValidAt(clock.now());
      standing =
          new LocalNodeState.Member(
              Membership.start(
                  options,
                  directory,
                  identity.get(),
                  state.get(),
                  networks,
                  new Beginning.Resume(unlock)));
    } catch (CredentialException e) {
      String why =
          "this node's certificate cannot be used now (%s): run 'swarm node readmit %s' on a manager"
                  .formatted(e.getMessage(), identity.get().nodeId())
              + ", then run the printed command on this node, or leave the swarm with"
              + " --force";
      standing = new LocalNodeState.Expired(identity.get(), state.get(), unlock, why);
      LOG.error(why);
    } catch (IOException | RuntimeException e) {
      failed("this node cannot resume its swarm membership: " + Reason.of(e));
    }
  }

  private void failed(String why) {
    standing = new LocalNodeState.Failed(why);
    LOG.error(why);
  }

  @Override
  public LocalNode status() {
    return switch (standing) {
      case LocalNodeState.Member(Membership membership) -> membership.status();
      case LocalNodeState.Locked() -> LocalNode.locked();
      case LocalNodeState.Failed(String why) -> LocalNode.failed(why);
      case LocalNodeState.Expired expired -> LocalNode.failed(expired.why());
      case LocalNodeState.Attempting(JoinAttempt attempt) ->
          attempt.isRefused()
              ? LocalNode.failed(attempt.lastError())
              : LocalNode.pending(attempt.lastError());
      case LocalNodeState.Outside() -> pending ? LocalNode.pending("") : LocalNode.inactive();
    };
  }

  @Override
  public LocalNode managerStatus() {
    membership().ifPresent(Membership::awaitStarting);
    return status();
  }

  @Override
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    networks.ifPresent(own -> warnings.addAll(own.warnings()));
    try {
      Manager.dropped(directory.manager()).ifPresent(warnings::add);
    } catch (IOException e) {
      warnings.add(
          "cannot check whether this manager discarded damaged Raft log entries: " + Reason.of(e));
    }
    return warnings;
  }

  @Override
  public HealthReport health() {
    try {
      Optional<Membership> member = membership();
      Optional<HealthReport> report = member.isEmpty() ? Optional.empty() : member.get().health();
      return report.orElseThrow(() -> ApiRejection.unavailable(status().whyNoManager()));
    } catch (IOException e) {
      throw ApiRejection.unavailable(Reason.of(e));
    }
  }

  @Override
  public LocalBackup backup(String key) {
    Membership member =
        membership().orElseThrow(() -> ApiRejection.unavailable(status().whyNoManager()));
    try {
      Snapshot state =
          member.upToDate().orElseThrow(() -> ApiRejection.unavailable(status().whyNoManager()));
      return backups.of(state, key);
    } catch (IOException e) {
      throw ApiRejection.unavailable(
          "cannot create a backup without a leader, because only the leader has the latest state"
              + " (run 'swarm health' for advice): "
              + Reason.of(e));
    }
  }

  /** Where this node stands, for who measures it. */
  NodeMetrics.Place place() {
    return membership().map(Membership::place).orElse(NodeMetrics.Place.NOWHERE);
  }

  LocalNodeState standing() {
    return standing;
  }

  /** What others join this node's swarm with, if it runs a manager. */
  Optional<JoinTokens> joinTokens() {
    return membership().flatMap(Membership::joinTokens);
  }

  private Optional<Membership> membership() {
    return standing instanceof LocalNodeState.Member(Membership membership)
        ? Optional.of(membership)
        : Optional.empty();
  }

  /** The leader's services, for as long as this node is a manager. */
  Channel leader() {
    return membership()
        .flatMap(Membership::leader)
        .orElseThrow(() -> ApiRejection.unavailable(status().whyNoManager()));
  }

  @Override
  public String init(InitRequest request) {
    begin();
    try {
      return switch (standing) {
        case LocalNodeState.Outside() -> found(request);
        case LocalNodeState.Member(Membership now) when request.forceNewCluster() ->
            forceNewCluster(request, now);
        case LocalNodeState.Locked(),
            LocalNodeState.Failed _,
            LocalNodeState.Expired _,
            LocalNodeState.Attempting _
            when request.forceNewCluster() ->
            throw ApiRejection.unavailable(status().whyNoManager());
        case LocalNodeState.Locked(),
            LocalNodeState.Failed _,
            LocalNodeState.Expired _,
            LocalNodeState.Attempting _,
            LocalNodeState.Member _ ->
            throw ApiRejection.unavailable(ALREADY_MEMBER);
      };
    } finally {
      end();
    }
  }

  private String found(InitRequest request) {
    String listenText = listen(request.listenAddr(), options.listenAddr());
    InetSocketAddress listen = NodeAddresses.listen(listenText);
    String advertise = NodeAddresses.advertise(advertiseText(request.advertiseAddr()), listen);
    ClusterBootstrap founding =
        new NewCluster(request).founding(new RandomIds(random), random, clock.now());
    String id = founding.node().id().value();
    NodeDirectory.State state =
        new NodeDirectory.State(
            listenText,
            advertise,
            NodeAddresses.dataPath(request.dataPathAddr(), advertise),
            List.of(new LocalNode.Peer(id, advertise)));
    pending = true;
    enter(founding.identity(), state, new Beginning.Found(founding)).awaitSeen(SEEN_WITHIN);
    return id;
  }

  @Override
  public String restore(RestoreRequest request) {
    begin();
    try {
      if (!(standing instanceof LocalNodeState.Outside)) {
        throw ApiRejection.unavailable(
            "Cannot restore on a node that is already part of a swarm. Use \"docker swarm leave\""
                + " first, which stops its tasks, or restore on another machine.");
      }
      String listenText = listen(request.listenAddr(), options.listenAddr());
      InetSocketAddress listen = NodeAddresses.listen(listenText);
      String advertise = NodeAddresses.advertise(advertiseText(request.advertiseAddr()), listen);
      String dataPath = NodeAddresses.dataPath(request.dataPathAddr(), advertise);
      RestoredCluster restored = backups.open(request.backup(), request.key());
      String id = restored.identity().nodeId();
      pending = true;
      enter(
              restored.identity(),
              new NodeDirectory.State(
                  listenText, advertise, dataPath, List.of(new LocalNode.Peer(id, advertise))),
              new Beginning.Restore(restored.state()))
          .awaitSeen(SEEN_WITHIN);
      return id;
    } finally {
      end();
    }
  }

  /** Clients always name the usual place, whether or not their user did. */
  private static String listen(String asked, String otherwise) {
    return asked.isEmpty() || asked.equals(DaemonOptions.LISTEN_DEFAULT) ? otherwise : asked;
  }

  private String advertiseText(String asked) {
    return asked.isEmpty() ? options.defaultAdvertiseAddr() : asked;
  }

  private String forceNewCluster(InitRequest request, Membership now) {
    if (!now.isManager()) {
      throw ApiRejection.unavailable(now.status().whyNoManager());
    }
    NewCluster cluster = new NewCluster(request);
    // What is wrong with the request is said before anything is given up.
    var _ = cluster.spec(now.clusterSpec().orElseGet(ClusterBootstrap::defaultSpec));
    NodeIdentity identity = now.identity();
    NodeDirectory.State before = now.state();
    NodeDirectory.State moved =
        moved(
            before,
            listen(request.listenAddr(), before.listen()),
            request.advertiseAddr(),
            request.dataPathAddr());
    NodeDirectory.State after =
        moved.withManagers(List.of(new LocalNode.Peer(identity.nodeId(), moved.advertise())));
    try {
      directory.store(after);
    } catch (IOException e) {
      throw new ApiRejection(
          500, "cannot save this node's new address to the data directory: " + e.getMessage());
    }
    now.close();
    // Only now does nobody seal anything anew any more.
    Optional<UnlockKey> unlock = now.sealedWith();
    Membership alone;
    try {
      alone =
          Membership.start(
              options, directory, identity, after, networks, new Beginning.ForceNewCluster(unlock));
    } catch (IOException | RuntimeException e) {
      resume(identity, before, unlock);
      throw e instanceof ApiRejection rejection
          ? rejection
          : new ApiRejection(500, "cannot force a new cluster on this manager: " + Reason.of(e));
    }
    standing = new LocalNodeState.Member(alone);
    alone.reform(cluster);
    alone.awaitSeen(SEEN_WITHIN);
    return identity.nodeId();
  }

  /** As before, but for the addresses that are not empty. */
  private static NodeDirectory.State moved(
      NodeDirectory.State before, String listenText, String advertiseAddr, String dataPathAddr) {
    InetSocketAddress listen = NodeAddresses.listen(listenText);
    String advertise =
        advertiseAddr.isEmpty()
            ? before.advertise()
            : NodeAddresses.advertise(advertiseAddr, listen);
    return new NodeDirectory.State(
        listenText,
        advertise,
        dataPathAddr.isEmpty() && advertise.equals(before.advertise())
            ? before.dataPath()
            : NodeAddresses.dataPath(dataPathAddr, advertise),
        before.managers());
  }

  @Override
  public void move(String advertise, String listen) {
    begin();
    try {
      Membership now = membership().orElseThrow(() -> ApiRejection.unavailable(NO_SWARM));
      NodeDirectory.State before = now.state();
      move(now, moved(before, listen.isEmpty() ? before.listen() : listen, advertise, ""));
    } finally {
      end();
    }
  }

  private void move(Membership now, NodeDirectory.State asked) {
    NodeDirectory.State before = now.state();
    NodeIdentity identity = now.identity();
    // Nobody answers any more where this one was.
    List<LocalNode.Peer> others =
        before.managers().stream()
            .filter(peer -> !peer.nodeId().equals(identity.nodeId()))
            .toList();
    NodeDirectory.State after =
        asked.withManagers(
            others.isEmpty()
                ? List.of(new LocalNode.Peer(identity.nodeId(), asked.advertise()))
                : others);
    now.close();
    resume(identity, after, now.sealedWith());
    Membership moved = membership().orElseThrow(() -> new ApiRejection(500, status().error()));
    try {
      moved.awaitEntered(SEEN_WITHIN);
    } catch (IOException e) {
      throw ApiRejection.unavailable(
          "This node now advertises %s, but %s. This node keeps retrying: run 'swarm health' on another manager to check."
              .formatted(after.advertise(), Reason.of(e)));
    }
    moved.awaitSeen(SEEN_WITHIN);
  }

  /** Takes up this node's membership where it was closed. */
  private void resume(
      NodeIdentity identity, NodeDirectory.State state, Optional<UnlockKey> unlock) {
    try {
      directory.store(state);
      standing =
          new LocalNodeState.Member(
              Membership.start(
                  options, directory, identity, state, networks, new Beginning.Resume(unlock)));
    } catch (IOException | RuntimeException e) {
      failed("this node cannot resume its swarm membership: " + Reason.of(e));
    }
  }

  @Override
  public void join(JoinRequest request) {
    long startNanos = clock.nanoTime();
    JoinAttempt attempt;
    begin();
    try {
      if (!(standing instanceof LocalNodeState.Outside)) {
        throw ApiRejection.unavailable(ALREADY_MEMBER);
      }
      // What is wrong with the request is said before a manager is asked for anything.
      InetSocketAddress listen =
          NodeAddresses.listen(listen(request.listenAddr(), options.listenAddr()));
      String advertise = advertiseText(request.advertiseAddr());
      if (!advertise.isEmpty()) {
        var _ = NodeAddresses.advertise(advertise, listen);
      }
      var _ = NodeAddresses.dataPath(request.dataPathAddr(), "");
      var _ = Joining.token(request.joinToken());
      directory.create();
      directory.storeJoin(request);
      attempt = attempt(request);
    } catch (IOException e) {
      throw new ApiRejection(
          500, "cannot save the join request to the data directory: " + e.getMessage());
    } finally {
      end();
    }
    awaitJoined(attempt, startNanos);
  }

  @Override
  public void rejoin(List<String> addresses, String token) {
    begin();
    try {
      if (!token.isEmpty()) {
        comeBack(addresses, token);
        return;
      }
      Membership member =
          membership()
              .orElseThrow(
                  () ->
                      ApiRejection.unavailable(
                          "Cannot rejoin: this node is not an active member of a swarm. Use"
                              + " \"docker swarm join\" with a token."));
      if (member.isManager()) {
        throw ApiRejection.unavailable(
            "Cannot rejoin: this node was a manager, and its copy of the swarm state may differ"
                + " from the state restored from the backup. Use \"docker swarm leave --force\" and"
                + " \"docker swarm join\" with a token.");
      }
      member.rejoin(addresses.stream().map(text -> manager(text).toString()).toList(), SEEN_WITHIN);
    } catch (IOException e) {
      throw ApiRejection.unavailable(Reason.of(e));
    } finally {
      end();
    }
  }

  /** Goes on as the node that it is, with a new certificate. Until there is one nothing changes. */
  private void comeBack(List<String> addresses, String token) {
    LocalNodeState.Expired before =
        switch (standing) {
          case LocalNodeState.Expired expired -> expired;
          case LocalNodeState.Member(Membership now) ->
              new LocalNodeState.Expired(now.identity(), now.state(), now.sealedWith(), "");
          case LocalNodeState.Outside(),
              LocalNodeState.Locked(),
              LocalNodeState.Attempting _,
              LocalNodeState.Failed _ ->
              throw ApiRejection.unavailable(
                  "Cannot rejoin: this node must be part of a swarm and able to read its own state"
                      + " files.");
        };
    Joining.Granted granted =
        Joining.back(before.identity(), addresses, token, clock, random, blocking);
    Optional<UnlockKey> clusterKey = Joining.unlockKey(granted, clock, blocking);
    membership().ifPresent(Membership::close);
    Optional<UnlockKey> unlock = membership().map(Membership::sealedWith).orElse(before.unlock());
    try (MembershipFiles files = new MembershipFiles(directory, before.identity(), unlock)) {
      files.storeRenewed(granted.identity(), _ -> clusterKey);
      unlock = files.unlockKey();
    } catch (IOException e) {
      throw new ApiRejection(
          500, "cannot save this node's new certificate to the data directory: " + e.getMessage());
    }
    resume(granted.identity(), before.place().knowing(granted.manager()), unlock);
    Membership back = membership().orElseThrow(() -> new ApiRejection(500, status().error()));
    back.awaitSeen(SEEN_WITHIN);
  }

  private static HostPort manager(String text) {
    try {
      return HostPort.manager(text);
    } catch (IllegalArgumentException e) {
      throw ApiRejection.badRequest(Reason.of(e));
    }
  }

  private void awaitJoined(JoinAttempt attempt, long startNanos) {
    boolean joined;
    try {
      joined = attempt.await(SEEN_WITHIN);
    } catch (ApiRejection refusal) {
      giveUp(attempt);
      throw refusal;
    }
    Duration left = SEEN_WITHIN.minusNanos(clock.nanoTime() - startNanos);
    joined = joined && membership().map(now -> now.awaitSeen(left)).orElse(false);
    if (!joined) {
      throw new ApiRejection(
          503,
          "Timeout was reached before node joined. The attempt to join the swarm will continue in"
              + " the background. Use the \"docker info\" command to see the current swarm status"
              + " of your node.");
    }
  }

  private JoinAttempt attempt(JoinRequest request) {
    JoinAttempt attempt =
        new JoinAttempt(
            () -> Joining.at(request, clock, random, blocking),
            granted -> enter(request, granted),
            Membership::sleep);
    standing = new LocalNodeState.Attempting(attempt);
    attempt.start(blocking);
    return attempt;
  }

  private void enter(JoinRequest request, Joining.Granted granted) throws InterruptedException {
    String listen = listen(request.listenAddr(), options.listenAddr());
    int port = NodeAddresses.listen(listen).getPort();
    String asked = advertiseText(request.advertiseAddr());
    String advertise =
        asked.isEmpty()
            ? LocalAddress.towards(granted.manager(), port)
            : NodeAddresses.advertise(asked, NodeAddresses.listen(listen));
    Optional<UnlockKey> unlock = Joining.unlockKey(granted, clock, blocking);
    changing.lockInterruptibly();
    try {
      var _ =
          enter(
              granted.identity(),
              new NodeDirectory.State(
                  listen,
                  advertise,
                  NodeAddresses.dataPath(request.dataPathAddr(), advertise),
                  List.of(new LocalNode.Peer("", granted.manager().toString()))),
              new Beginning.Join(unlock));
      directory.forgetJoin();
    } catch (IOException e) {
      LOG.warn(
          "this node joined the swarm, but the saved join request could not be deleted from the"
              + " data directory: {}",
          e.getMessage());
    } finally {
      changing.unlock();
    }
  }

  private Membership enter(NodeIdentity identity, NodeDirectory.State state, Beginning beginning) {
    try {
      directory.create();
      directory.store(state);
      directory.storeIdentity(identity, beginning.unlock());
      Membership entered =
          Membership.start(options, directory, identity, state, networks, beginning);
      standing = new LocalNodeState.Member(entered);
      return entered;
    } catch (IOException | RuntimeException e) {
      forget();
      throw e instanceof ApiRejection rejection
          ? rejection
          : new ApiRejection(500, String.valueOf(e.getMessage()));
    }
  }

  private void forget() {
    try {
      directory.delete();
    } catch (IOException e) {
      failed("cannot remove this node's swarm state files: " + e.getMessage());
    }
  }

  private void forgetAll() {
    standing = new LocalNodeState.Outside();
    networks.ifPresent(OwnNetworks::leave);
    forget();
  }

  /** Ends an attempt to join, and forgets it unless it made this node a member after all. */
  private void giveUp(JoinAttempt attempt) {
    attempt.giveUp();
    changing.lock();
    try {
      if (standing.equals(new LocalNodeState.Attempting(attempt))) {
        forgetAll();
      }
    } finally {
      changing.unlock();
    }
  }

  @Override
  public void leave(boolean force) {
    if (standing instanceof LocalNodeState.Attempting(JoinAttempt attempt)) {
      giveUp(attempt);
      if (standing instanceof LocalNodeState.Outside) {
        return;
      }
    }
    begin();
    try {
      switch (standing) {
        case LocalNodeState.Outside() -> throw ApiRejection.unavailable(NO_SWARM);
        case LocalNodeState.Attempting _ -> forgetAll();
        case LocalNodeState.Locked() -> {
          if (!force) {
            throw ApiRejection.unavailable(
                "Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore"
                    + " this message.");
          }
          forgetAll();
        }
        case LocalNodeState.Failed(String why) -> leaveBroken(why, force);
        case LocalNodeState.Expired expired -> leaveBroken(expired.why(), force);
        case LocalNodeState.Member(Membership now) -> leave(now, force);
      }
    } finally {
      end();
    }
  }

  private void leaveBroken(String why, boolean force) {
    if (!force) {
      throw ApiRejection.unavailable(why + " (use --force to leave anyway)");
    }
    forgetAll();
  }

  private void leave(Membership now, boolean force) {
    if (now.isManager() && !force) {
      throw ApiRejection.unavailable(LeaveWarning.of(now.leader().flatMap(ManagerCount::ask)));
    }
    now.leaveLog();
    try {
      now.removeTasks();
    } catch (IOException e) {
      if (!force) {
        throw new ApiRejection(500, e.getMessage() + "; use --force to leave anyway");
      }
      LOG.warn("leaving the swarm because of --force, despite this error: {}", e.getMessage());
    }
    now.close();
    forgetAll();
  }

  @Override
  public Optional<LocalPlace> takePlace(PlaceRequest request) {
    return membership().flatMap(now -> now.takePlace(request));
  }

  @Override
  public void returnPlace(LocalPlace place) {
    membership().ifPresent(now -> now.returnPlace(place));
  }

  @Override
  public String unlockKey() {
    ByteString key =
        CAGrpc.newBlockingStub(leader())
            .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
            .getUnlockKey(GetUnlockKeyRequest.getDefaultInstance())
            .getUnlockKey();
    return key.isEmpty() ? "" : UnlockKeyText.of(key.toByteArray());
  }

  @Override
  public void awaitKeysStored(long clusterVersion) {
    Optional<Membership> member = membership();
    try {
      if (member.isPresent()) {
        member.get().awaitKeysStored(clusterVersion);
      }
    } catch (IOException e) {
      throw new ApiRejection(
          500,
          "the swarm was updated, but %s. The manager keeps retrying: keep the previous unlock key, and run 'swarm unlock-key' to show the current key"
              .formatted(e.getMessage()));
    }
  }

  @Override
  public void unlock(String text) {
    begin();
    try {
      switch (standing) {
        case LocalNodeState.Locked() -> unlockWith(UnlockKeyText.parse(text));
        case LocalNodeState.Member(Membership now) when now.isManager() ->
            throw ApiRejection.conflict("swarm is not locked");
        case LocalNodeState.Outside(),
            LocalNodeState.Failed _,
            LocalNodeState.Expired _,
            LocalNodeState.Attempting _,
            LocalNodeState.Member _ ->
            throw ApiRejection.unavailable(status().whyNoManager());
      }
    } catch (CredentialException e) {
      throw ApiRejection.badRequest(e.getMessage());
    } catch (IOException e) {
      throw new ApiRejection(500, "swarm could not be unlocked: " + e.getMessage());
    } finally {
      end();
    }
  }

  private void unlockWith(byte[] key) throws IOException {
    directory.identity().lock(Optional.of(UnlockKeyText.of(key)));
    if (!opens()) {
      directory.identity().lock(Optional.empty());
      throw new ApiRejection(401, "swarm could not be unlocked: invalid key provided");
    }
    restore(Optional.of(new UnlockKey(key)));
    membership().ifPresent(now -> now.awaitSeen(SEEN_WITHIN));
  }

  private boolean opens() throws IOException {
    try {
      return directory.identity().load().isPresent();
    } catch (CredentialException e) {
      return false;
    }
  }

  private void begin() {
    if (!changing.tryLock()) {
      throw ApiRejection.unavailable(
          "This node is currently joining or leaving a swarm; try again when the join or leave has"
              + " finished");
    }
  }

  private void end() {
    pending = false;
    changing.unlock();
  }

  @Override
  public void close() {
    if (standing instanceof LocalNodeState.Attempting(JoinAttempt attempt)) {
      attempt.giveUp();
    }
    Optional<Membership> last = membership();
    standing = new LocalNodeState.Outside();
    last.ifPresent(Membership::takeBreak);
    last.ifPresent(Membership::close);
    blocking.shutdownNow();
  }
}
