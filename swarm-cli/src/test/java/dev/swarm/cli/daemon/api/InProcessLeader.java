package dev.swarm.cli.daemon.api;

import dev.swarm.cli.daemon.api.http.DaemonVersionAndHostInfo;
import dev.swarm.cli.daemon.api.http.HostFacts;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.report.alert.AlertDelivery;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.host.SystemClock;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.ca.ClusterKeys;
import dev.swarm.manager.ca.InvitationsService;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.operation.backup.BackupsService;
import dev.swarm.manager.operation.logs.LogBroker;
import dev.swarm.manager.operation.logs.LogsService;
import dev.swarm.manager.operation.proxy.NetworkProxyHost;
import dev.swarm.manager.operation.proxy.ProxyService;
import dev.swarm.manager.raft.MemoryLog;
import dev.swarm.manager.report.alert.AlertsService;
import dev.swarm.manager.rpc.api.ConfirmationsService;
import dev.swarm.manager.rpc.api.ConfirmedCalls;
import dev.swarm.manager.rpc.api.ControlService;
import dev.swarm.manager.rpc.api.ControlSettings;
import dev.swarm.manager.rpc.api.DeploysService;
import dev.swarm.manager.rpc.api.DrainService;
import dev.swarm.manager.rpc.api.EventsService;
import dev.swarm.manager.rpc.api.JobsService;
import dev.swarm.manager.rpc.api.PathInspection;
import dev.swarm.manager.rpc.api.PreviewsService;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.api.RevisionsService;
import dev.swarm.manager.rpc.api.TaskMovesService;
import dev.swarm.manager.rpc.api.UpdatesService;
import dev.swarm.manager.rpc.api.WatchService;
import dev.swarm.manager.rpc.api.WhatIfService;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumesGrpc;
import docker.swarmkit.v1.NodeSpec;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * An in-process swarm leader with the real gRPC services, control loop and controllers, and an
 * in-memory Raft log. Its cluster has one node, with no agent.
 */
final class InProcessLeader implements AutoCloseable {
  /** Exceptions that the control loop threw. Each is a bug, whatever the input. */
  final List<Throwable> faults = new CopyOnWriteArrayList<>();

  private final ThreadEventLoop events = new ThreadEventLoop("leader", faults::add);
  private final MemoryLog log =
      new MemoryLog(new ReplicatedLog.Peer("m1", "10.0.0.1:2377"), events::execute);
  private final ControlLoop control;
  private final Server server;
  private final ManagedChannel channel;
  private final String nodeId;

  InProcessLeader(String name) throws IOException {
    RandomIds ids = new RandomIds(new SecureRandom());
    SystemClock clock = new SystemClock();
    control = new ControlLoop(log, events, clock, ids, Controllers.ALL);
    WatchService watch = new WatchService(Runnable::run);
    CompletableFuture<Void> leads = new CompletableFuture<>();
    control.listen(watch);
    control.listen(
        new CommitListener() {
          @Override
          public void committed(Snapshot snapshot, List<Delta> deltas) {}

          @Override
          public void leading(boolean leading) {
            leads.complete(null);
          }
        });
    log.start(control.stateMachine());
    leads.join();
    ClusterBootstrap bootstrap =
        ClusterBootstrap.create(
            ClusterBootstrap.defaultSpec(),
            NodeSpec.Availability.ACTIVE,
            ids,
            new SecureRandom(),
            clock.now());
    nodeId = bootstrap.node().id().value();
    control
        .submit((snapshot, context) -> Verdict.accept(bootstrap.changes(), _ -> true))
        .toCompletableFuture()
        .join();
    WhatIfService whatIf =
        new WhatIfService(control::backlog, _ -> Optional.empty(), clock, Runnable::run);
    PreviewsService previews =
        new PreviewsService(whatIf, new SoleVoter(bootstrap.node().id()), clock, ids);
    server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .addService(
                new ControlService(
                    control,
                    new ControlSettings(
                        _ -> Optional.empty(),
                        new ClusterKeys(new SystemClock(), new SecureRandom()),
                        new SoleVoter(bootstrap.node().id()),
                        List::of,
                        Runnable::run)))
            .addService(watch)
            .addService(new TaskMovesService(control, clock, Runnable::run))
            .addService(new UpdatesService(control))
            .addService(new EventsService(control, clock, Runnable::run))
            .addService(new RevisionsService(control, Runnable::run))
            .addService(
                new DeploysService(
                    control,
                    whatIf,
                    (_, _) -> CompletableFuture.completedStage(List.of()),
                    (plan, _, _) -> CompletableFuture.completedStage(plan),
                    clock,
                    new RandomIds(new SecureRandom()),
                    Runnable::run))
            .addService(whatIf)
            .addService(previews)
            .addService(new ConfirmationsService(control, PathInspection.NONE))
            .addService(new JobsService(control, Runnable::run))
            .intercept(new ConfirmedCalls(whatIf, previews))
            .addService(new NoVolumes())
            .addService(
                new ProxyService(
                    control,
                    new NetworkProxyHost("", new SecureRandom(), clock, Runnable::run),
                    clock))
            .addService(
                new BackupsService(control, operation -> operation, ids, new SecureRandom(), clock))
            .addService(
                new AlertsService(
                    control,
                    CompletableFuture::new,
                    (_, _, _) ->
                        CompletableFuture.completedStage(
                            AlertDelivery.Response.of(200, Duration.ZERO)),
                    clock))
            .addService(new DrainService(control, whatIf, move -> move, clock, Runnable::run))
            .addService(
                new InvitationsService(
                    control,
                    new ClusterKeys(new SystemClock(), new SecureRandom()),
                    new SystemClock()))
            .addService(
                new LogsService(
                    new LogBroker(events, clock, ids, control::snapshot), Replies::status))
            .build()
            .start();
    channel = InProcessChannelBuilder.forName(name).directExecutor().build();
  }

  Channel channel() {
    return channel;
  }

  void apply(Change change) {
    control
        .submit((_, _) -> Verdict.accept(List.of(change), _ -> true))
        .toCompletableFuture()
        .join();
  }

  void setFeatureLevel(int level) {
    Cluster cluster = control.snapshot().cluster().orElseThrow();
    apply(
        new Change.PutCluster(
            new Cluster(
                cluster.id(),
                cluster.meta(),
                cluster.object().toBuilder().setFeatureLevel(level).build())));
  }

  String nodeId() {
    return nodeId;
  }

  /** Starts an Engine API server without an engine, for API versions up to 1.{@code apiMinor}. */
  EngineApiServer serveApi(Path socket, FakeNode node, int apiMinor) throws IOException {
    return EngineApiServer.start(
        new EngineApiServer.ListenAddresses(List.of(socket), List.of()),
        new DaemonVersionAndHostInfo(
            "0.1.0", 24, apiMinor, "amd64", () -> new HostFacts("host", 2, 1 << 30)),
        node,
        this::channel,
        () -> "abcdefghijklmnopqrstuvwxy",
        new SystemClock(),
        Optional.empty());
  }

  @Override
  public void close() {
    var _ = channel.shutdownNow();
    var _ = server.shutdownNow();
    log.close();
    events.close();
  }

  private record SoleVoter(NodeId self) implements Voters {
    @Override
    public boolean couldVote(dev.swarm.core.model.Node node) {
      return false;
    }

    @Override
    public boolean votes(NodeId node) {
      return node.equals(self);
    }

    @Override
    public boolean canDoWithout(NodeId node) {
      return false;
    }
  }

  /** Without an agent, no engine has a volume. */
  private static final class NoVolumes extends VolumesGrpc.VolumesImplBase {
    @Override
    public void listVolumes(ListVolumesRequest request, StreamObserver<ListVolumesResponse> out) {
      out.onNext(ListVolumesResponse.getDefaultInstance());
      out.onCompleted();
    }
  }
}
