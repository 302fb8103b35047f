package dev.swarm.node;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.constraint.ApplicationVersion;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.Manager;
import dev.swarm.manager.RandomIds;
import dev.swarm.node.adopt.AdoptionWorkflow;
import dev.swarm.node.bootstrap.AutomaticSwarmBootstrapper;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.node.client.ApplicationCopy;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.lifecycle.NodeLifecycle;
import dev.swarm.worker.runtime.host.EngineHost;
import io.grpc.Channel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Creates the parts of a {@link SwarmNode}, connects them, and starts and stops them in order. */
final class NodeComponents {
  final NodeLifecycle lifecycle;
  final NodeReadiness readiness;
  final LocalManagerAccess manager;
  final ClusterInitializer initializer;
  final NodeBackups backups;
  final UnlockKeyControl unlockKeys;
  final AdoptionWorkflow adoption;
  final SwarmClient client;
  final RoleListeners roleListeners;
  final NodeReconcilers reconcilers;
  private final SwarmNode node;
  private final Optional<Bootstrap> bootstrap;
  private final Path dataDir;
  private final List<Supplier<Workload>> workloads;
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private volatile Optional<AutomaticSwarmBootstrapper> bootstrapper = Optional.empty();

  /**
   * @param node the facade, which is not used before this constructor has returned
   */
  NodeComponents(SwarmNode node, NodeSettings settings) throws IOException {
    this.node = node;
    reconcilers = new NodeReconcilers(node);
    bootstrap = settings.bootstrap;
    dataDir = settings.dataDir;
    workloads = List.copyOf(settings.workloads);
    long version = settings.config.version();
    roleListeners = new RoleListeners(node, version != ApplicationVersion.NONE);
    List<Supplier<List<NodeCondition>>> conditions =
        List.of(settings.conditions, reconcilers::conditions, roleListeners::conditions);
    settings.config.setConditions(
        () -> conditions.stream().flatMap(each -> each.get().stream()).toList());
    Clock clock = new SystemClock();
    SecureRandom random = new SecureRandom();
    var managers =
        new LocalManagerRunner.Settings(
            settings.measures, settings.certificateValidity, clock, random);
    lifecycle = new NodeLifecycle(settings.config, managers.factory(UnaryOperator.identity()));
    readiness = new NodeReadiness(lifecycle, bootstrap.isPresent(), () -> bootstrapper);
    manager = new LocalManagerAccess(lifecycle, readiness::status);
    Supplier<Channel> channel = manager::clientChannel;
    client =
        SwarmClient.of(
                version == ApplicationVersion.NONE
                    ? channel
                    : new ApplicationCopy(version, channel))
            .withMeasures(settings.measures);
    unlockKeys = new UnlockKeyControl(manager, client);
    BackupCodec backupCodec = new BackupCodec(clock, random);
    EngineHost engine = EngineHost.of(settings.docker.options(), NodeThreads::start);
    var repositories =
        new RepositoryStateReader(engine.socket(), dataDir.resolve("restoring"), clock, random);
    initializer = new ClusterInitializer(lifecycle, managers, backupCodec, clock, random);
    backups =
        new NodeBackups(
            manager, backupCodec, repositories, initializer, () -> readiness.status().nodeId());
    var host =
        new AdoptionWorkflow.Host(
            settings.dataDir,
            lifecycle,
            manager::running,
            initializer::adopt,
            engine,
            List.copyOf(settings.engines),
            settings.adoptionCheckpoint);
    adoption = new AdoptionWorkflow(host, clock, random, NodeThreads.factory("swarm-adopt"));
  }

  void resume() throws IOException {
    var declarer = new WorkloadDeclarer(node, workloads.stream().map(Supplier::get).toList());
    adoption.recover();
    lifecycle.resume();
    if (!workloads.isEmpty()) {
      var _ = roleListeners.add(declarer, true);
    }
    if (bootstrap.isPresent()) {
      SecureRandom random = new SecureRandom();
      bootstrapper =
          Optional.of(
              AutomaticSwarmBootstrapper.start(
                  bootstrap.get(),
                  dataDir.resolve("bootstrap"),
                  new RandomIds(random).next(),
                  new SwarmNodeBootstrapAdapter(
                      node,
                      lifecycle,
                      lifecycle.defaults().advertise(),
                      bootstrap.get().isEmbedded()),
                  NodeThreads.executor("swarm-bootstrap"),
                  Thread::sleep,
                  random));
      if (bootstrap.get().isEmbedded()) {
        // A manager's threads keep the JVM alive, and a copy cannot know which role it will get.
        Thread.ofPlatform().daemon(false).name("swarm-keep-alive").start(stopped::join);
      }
    }
  }

  List<String> warnings() {
    List<String> warnings = new ArrayList<>(lifecycle.networkWarnings());
    try {
      Manager.dropped(lifecycle.directory().manager()).ifPresent(warnings::add);
    } catch (IOException e) {
      warnings.add(
          "cannot check whether this manager discarded damaged Raft log entries: " + Reason.of(e));
    }
    adoption.reminder().ifPresent(warnings::add);
    bootstrapper.flatMap(AutomaticSwarmBootstrapper::warning).ifPresent(warnings::add);
    Path quarantined = lifecycle.directory().quarantined();
    if (Files.isDirectory(quarantined)) {
      warnings.add(
          "the files of a swarm that this node has given up are in %s: delete that directory when you no longer need them; embedded copies can also return to a swarm that had started"
              .formatted(quarantined));
    }
    return warnings;
  }

  void close() {
    stop(lifecycle::close);
  }

  void shutdown() {
    stop(lifecycle::shutdown);
  }

  private void stop(Runnable stopLifecycle) {
    try {
      reconcilers.close();
      bootstrapper.ifPresent(AutomaticSwarmBootstrapper::close);
      adoption.close();
      stopLifecycle.run();
    } finally {
      stopped.complete(null);
    }
  }
}
