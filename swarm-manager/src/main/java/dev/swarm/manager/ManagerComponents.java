package dev.swarm.manager;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.control.cluster.ClusterSecrets;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.loop.LeaderHeapController;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.orchestration.ScheduleController;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.Heap;
import dev.swarm.host.ManagedPlugins;
import dev.swarm.host.grpc.GrpcProviders;
import dev.swarm.manager.ca.ClusterKeys;
import dev.swarm.manager.ca.RootKeeper;
import dev.swarm.manager.dispatcher.Dispatcher;
import dev.swarm.manager.dispatcher.ReceiveBacklog;
import dev.swarm.manager.dispatcher.secret.PluginSecretProvider;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.loop.Faults;
import dev.swarm.manager.loop.FeatureContext;
import dev.swarm.manager.loop.HostTimeZones;
import dev.swarm.manager.metrics.Failovers;
import dev.swarm.manager.metrics.Measured;
import dev.swarm.manager.metrics.Measures;
import dev.swarm.manager.metrics.RestartCounts;
import dev.swarm.manager.operation.backup.BackupFeature;
import dev.swarm.manager.operation.exec.ExecBroker;
import dev.swarm.manager.operation.image.ImageFeature;
import dev.swarm.manager.operation.logs.LogBroker;
import dev.swarm.manager.operation.proxy.ProxyFeature;
import dev.swarm.manager.operation.volume.VolumeFeature;
import dev.swarm.manager.raft.members.LeaderChannel;
import dev.swarm.manager.raft.members.LeaderGate;
import dev.swarm.manager.raft.members.LogVoters;
import dev.swarm.manager.raft.members.MembershipFeature;
import dev.swarm.manager.raft.members.MissingManagers;
import dev.swarm.manager.raft.members.UnlockKeySync;
import dev.swarm.manager.report.alert.AlertFeature;
import dev.swarm.manager.report.health.HealthFeature;
import dev.swarm.manager.report.health.ProblemRecorder;
import dev.swarm.manager.rpc.api.HealthService;
import dev.swarm.manager.rpc.api.WatchService;
import dev.swarm.manager.rpc.tls.UserAuthenticator;
import dev.swarm.v1.ReadIndexRequest;
import dev.swarm.v1.RecoveryGrpc;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Creates the parts of a manager and connects them. Commit listeners run in the order in which they
 * are registered here. {@link ManagerLifecycle} starts and closes the parts.
 */
final class ManagerComponents {
  private static final int READ_SECONDS_MAX = 10;

  final ManagerOptions options;
  final ManagerThreads threads;
  final FeatureContext context;
  final ClusterSecrets secrets;
  final ManagerRaftLog log;
  final LogVoters voters;
  final ControlLoop control;
  final Dispatcher dispatcher;
  final LogBroker broker;
  final ExecBroker execs;
  final VolumeFeature volumes;
  final BackupFeature backups;
  final ProxyFeature proxy;
  final ImageFeature images;
  final StateConditionNotifier stateConditionNotifier;
  final LeaderChannel leader;
  final LeaderGate gate;
  final LeadershipHandler leadershipHandler;
  final LineageGuard lineage;
  final LeadershipConfirmer confirmer;
  final MembershipFeature membership;
  final UnlockKeySync keySync;
  final WatchService watch;
  final UserAuthenticator users;
  final HealthService health = new HealthService();
  final Measured measured;
  final RestartCounts restarts = new RestartCounts();
  final HealthFeature checkups;
  final AlertFeature alerts;
  final String localName;
  final ManagedChannel localChannel;
  private final Consumer<Throwable> onFatalError;

  /**
   * @param shared replaces the manager's own event loops; the caller closes it
   * @param caughtUp signals when the gRPC port has processed all received heartbeats
   * @param onFatalError stops the manager
   */
  ManagerComponents(
      ManagerOptions options,
      ManagerRaftLog log,
      Measures measures,
      ManagedPlugins plugins,
      Clock clock,
      SecureRandom random,
      Optional<EventLoop> shared,
      ReceiveBacklog caughtUp,
      Consumer<Throwable> onFatalError) {
    this.options = options;
    this.log = log;
    this.onFatalError = onFatalError;
    IdSource ids = new RandomIds(random);
    secrets = new ClusterKeys(clock, random);
    threads = new ManagerThreads(shared, this::contain);
    measured = new Measured(measures, clock);
    voters = new LogVoters(log.log(), log.isShared());
    String self = options.identity().current().nodeId();
    control =
        new ControlLoop(
            measured.log(log.log()),
            threads.controlEvents,
            clock,
            ids,
            Controllers.ALL
                .with(new ScheduleController(new HostTimeZones()))
                .startingWith(new LeaderHeapController(new NodeId(self), Heap.MAX_BYTES)));
    control.runTurnsBy(measured.turns());
    dispatcher =
        new Dispatcher(
            control,
            threads.dispatchEvents,
            clock,
            ids,
            voters::weighted,
            caughtUp,
            new PluginSecretProvider(plugins, threads.blocking));

    broker = new LogBroker(threads.logEvents, clock, ids, control::snapshot, dispatcher.requests());
    control.listen(dispatcher);
    if (measured.isOn()) {
      control.listen(new Failovers(measures, clock, dispatcher.heard()::silence));
      control.listen(restarts);
    }
    control.listen(dispatcher.heard());
    control.listen(broker);
    execs = new ExecBroker(threads.logEvents, ids, control, dispatcher.requests());
    control.listen(execs);
    leader = new LeaderChannel(log.log(), self, log::dial, log::dialBulk);
    gate =
        new LeaderGate(
            () -> leads() || control.isStalled(),
            leader::get,
            leader::bulk,
            () ->
                MissingManagers.among(log.log().peers(), log.knownPositions(), control.snapshot()),
            threads.memberEvents);
    leadershipHandler =
        new LeadershipHandler(
            control,
            options,
            voters,
            health,
            leader,
            gate,
            threads.memberEvents,
            this::tokensRaised,
            onFatalError);
    control.listen(leadershipHandler);
    lineage = new LineageGuard(options, log, control::snapshot);
    confirmer = new LeadershipConfirmer(log.log()::leadership, control, clock);

    context =
        new FeatureContext(
            new NodeId(self),
            options.directory(),
            log.log(),
            control,
            threads.memberEvents,
            threads.logEvents,
            threads.blocking,
            clock,
            ids,
            random,
            plugins);
    images = new ImageFeature(context, dispatcher.requests(), log::dialBulk, this::upToDate);
    membership =
        new MembershipFeature(
            context,
            log::dial,
            log.levelFile(),
            dispatcher::managersChanged,
            images.storage()::requireCopiedFrom);
    keySync =
        new UnlockKeySync(
            threads.memberEvents, options.unlock(), key -> log.reencrypt(key, options.sealing()));
    control.listen(keySync);
    control.listen(new RootKeeper(control, threads.memberEvents, secrets));
    stateConditionNotifier = new StateConditionNotifier(control::snapshot, threads.blocking);
    control.listen(stateConditionNotifier);
    volumes = new VolumeFeature(context, dispatcher.requests(), stateConditionNotifier::when);
    backups = new BackupFeature(context, dispatcher, images.storage());
    proxy = new ProxyFeature(context, options.advertise().host());
    images.startPruning();
    watch = new WatchService(threads.blocking);
    control.listen(watch);
    users =
        new UserAuthenticator(
            control::snapshot,
            this::upToDate,
            new NodeId(self),
            options.advertise().host(),
            clock,
            random,
            threads.memberEvents,
            threads.blocking);
    control.listen(users);
    localName = "swarm-" + ids.next();
    GrpcProviders.registerMissing();
    localChannel = InProcessChannelBuilder.forName(localName).build();
    log.onDisk().ifPresent(own -> control.listen(new KeyRetirer(context, own, localChannel)));
    control.listen(new SecretDriverHandover(context));
    checkups =
        new HealthFeature(
            context, images.storage()::copies, log::knownPositions, log::dial, localChannel);
    alerts = new AlertFeature(context, checkups.cluster()::diagnose);
    // On the test kit's loop, a periodic check would run for each minute that a test skips.
    if (shared.isEmpty()) {
      control.listen(
          new ProblemRecorder(control, checkups.cluster()::diagnose, threads.memberEvents));
    }
  }

  boolean leads() {
    return leadershipHandler.serves();
  }

  /** Implements {@link Manager#upToDate}. */
  CompletionStage<Snapshot> upToDate() {
    try {
      return CompletableFuture.supplyAsync(this::readIndex, threads.blocking)
          .thenCompose(index -> stateConditionNotifier.when(state -> state.index() >= index));
    } catch (RejectedExecutionException e) {
      return stateConditionNotifier.when(_ -> false); // fails because the manager is closed
    }
  }

  private long readIndex() {
    return RecoveryGrpc.newBlockingStub(localChannel)
        .withDeadlineAfter(READ_SECONDS_MAX, TimeUnit.SECONDS)
        .readIndex(ReadIndexRequest.getDefaultInstance())
        .getIndex();
  }

  /** Implements {@link Manager#relocate}. */
  void relocate(Peer found) {
    if (log.relocate(found) && leader.leader().map(Peer::id).equals(Optional.of(found.id()))) {
      leader.close(); // reopens on the next call
    }
  }

  private CompletionStage<Void> tokensRaised() {
    return membership.coldStart().running();
  }

  /** Logs an exception from an event loop task, or stops the manager if it is fatal. */
  private void contain(String loop, Throwable failure) {
    if (Faults.endsTheManager(failure)) {
      onFatalError.accept(failure);
    } else {
      control.faults().contain("a callback on the event loop " + loop + " failed", failure);
    }
  }
}
