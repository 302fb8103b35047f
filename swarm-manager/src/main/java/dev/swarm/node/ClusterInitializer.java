package dev.swarm.node;

import dev.swarm.core.api.Clock;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.ManagerOptions;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.ca.RestoredCluster;
import dev.swarm.manager.raft.storage.UnlockKey;
import dev.swarm.node.adopt.ManagerStarter;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.api.NodeStateException;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.lifecycle.AddressDefaults;
import dev.swarm.worker.lifecycle.ManagerRole;
import dev.swarm.worker.lifecycle.Membership;
import dev.swarm.worker.lifecycle.NodeLifecycle;
import dev.swarm.worker.lifecycle.Startup;
import dev.swarm.worker.lifecycle.address.AddressRules;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Makes a node the only manager of a cluster, for init, restore, adopt and force-new-cluster. */
final class ClusterInitializer {
  private final NodeLifecycle lifecycle;
  private final LocalManagerRunner.Settings managers;
  private final BackupCodec backupCodec;
  private final Clock clock;
  private final SecureRandom random;

  ClusterInitializer(
      NodeLifecycle lifecycle,
      LocalManagerRunner.Settings managers,
      BackupCodec backupCodec,
      Clock clock,
      SecureRandom random) {
    this.lifecycle = lifecycle;
    this.managers = managers;
    this.backupCodec = backupCodec;
    this.clock = clock;
    this.random = random;
  }

  String init(InitRequest request) {
    AddressRules.requirePool(request.defaultAddrPool(), request.subnetSize());
    AddressRules.requireDataPathPort(request.dataPathPort());
    return lifecycle.exclusively(() -> {
      if (lifecycle.phase() == NodePhase.INACTIVE) {
        return create(request);
      }
      if (!request.forceNewCluster()) {
        throw NodeLifecycle.alreadyMember();
      }
      return force(
          request,
          lifecycle.membership().filter(Membership::isManager).orElseThrow(lifecycle::notManager));
    });
  }

  private String create(InitRequest request) {
    NodeDirectory.State addresses =
        lifecycle
            .defaults()
            .resolve(request.listenAddr(), request.advertiseAddr(), request.dataPathAddr());
    ClusterBootstrap cluster =
        new InitSettingsApplier(request)
            .bootstrap(
                addresses.dataPath(),
                managers.certificateValidity(),
                new RandomIds(random),
                random,
                clock.now());
    return bootstrap(
        cluster.identity(),
        addresses,
        UnlockKey.of(cluster.cluster()),
        options -> options.withRestored(firstState(cluster)));
  }

  private Snapshot firstState(ClusterBootstrap created) {
    Instant now = clock.now();
    Generations.Start start = Generations.first(now);
    ClusterBootstrap numbered =
        new ClusterBootstrap(
            start.storedIn(created.cluster()),
            created.node(),
            created.identity(),
            created.networks());
    return Snapshot.EMPTY.apply(start.index(), now, numbered.changes()).snapshot();
  }

  String restore(RestoreRequest request) {
    return restore(
        request.listenAddr(),
        request.advertiseAddr(),
        request.dataPathAddr(),
        () -> backupCodec.open(request.backup(), request.key()));
  }

  String restore(
      String listen, String advertise, String dataPath, Supplier<RestoredCluster> backup) {
    return lifecycle.exclusively(() -> {
      if (lifecycle.phase() != NodePhase.INACTIVE) {
        throw new NodeStateException(
            "Cannot restore on a node that is already part of a swarm. Use \"docker swarm"
                + " leave\" first, which stops its tasks, or restore on another machine.");
      }
      NodeDirectory.State addresses = lifecycle.defaults().resolve(listen, advertise, dataPath);
      RestoredCluster restored = backup.get();
      return bootstrap(
          restored.identity(),
          addresses,
          restored.state().cluster().flatMap(UnlockKey::of),
          options -> options.withRestored(restored.state()));
    });
  }

  private String bootstrap(
      NodeIdentity identity,
      NodeDirectory.State addresses,
      Optional<UnlockKey> unlock,
      UnaryOperator<ManagerOptions> firstStart) {
    lifecycle
        .bootstrap(
            identity, addresses, startup(Startup.Kind.CREATE, unlock, managers.factory(firstStart)))
        .awaitRegistered();
    return identity.nodeId();
  }

  private static Startup startup(
      Startup.Kind kind, Optional<UnlockKey> unlock, ManagerRole.Factory manager) {
    return new Startup(kind, LocalManagerRunner.passphrase(unlock), manager);
  }

  /** Implements {@link ManagerStarter}. */
  void adopt(
      NodeIdentity identity,
      NodeDirectory.State addresses,
      Snapshot state,
      Runnable beforeLog,
      Runnable leading) {
    ManagerRole.Factory manager =
        managers.factory(
            options -> {
              beforeLog.run();
              return options.withRestored(state);
            },
            leading);
    var _ =
        lifecycle.bootstrap(
            identity,
            addresses,
            startup(Startup.Kind.BOOTSTRAP, state.cluster().flatMap(UnlockKey::of), manager));
  }

  private String force(InitRequest request, Membership now) {
    InitSettingsApplier settings = new InitSettingsApplier(request);
    // The request is validated before the manager is stopped.
    var _ =
        settings.spec(
            LocalManagerRunner.of(now)
                .running()
                .flatMap(manager -> manager.requests().snapshot().cluster())
                .map(cluster -> cluster.object().getSpec())
                .orElseGet(ClusterBootstrap::defaultSpec));
    // Otherwise the manager would restart for its new address just after this request.
    NodeDirectory.State present = AddressDefaults.followed(now.state());
    NodeDirectory.State addresses =
        AddressDefaults.change(
            present,
            AddressDefaults.listenOr(request.listenAddr(), present.listen()),
            request.advertiseAddr(),
            request.dataPathAddr());
    LocalManagerRunner.of(now)
        .running()
        .ifPresent(manager -> new OtherManagersDemoter(manager, now.nodeId()).demoteIfPossible());
    Membership alone =
        lifecycle.forceNewCluster(addresses, managers.factory(ManagerOptions::withForceNewCluster));
    LocalManagerRunner.of(alone)
        .running()
        .ifPresent(manager -> ForceNewClusterConfigurer.apply(manager, settings, alone.nodeId()));
    alone.awaitRegistered();
    return alone.nodeId();
  }
}
