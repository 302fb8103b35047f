package dev.swarm.cli.sim;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.loop.whatif.RestoreForecast;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.health.ManagerHealth;
import dev.swarm.core.report.health.NodeHealth;
import dev.swarm.core.report.health.ObjectStates;
import dev.swarm.core.report.maintenance.MaintenanceFacts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.operation.backup.BackupRunner;
import dev.swarm.manager.operation.backup.BackupsService;
import dev.swarm.manager.operation.backup.RecoveryService;
import dev.swarm.manager.operation.proxy.ProxyHost;
import dev.swarm.manager.operation.proxy.ProxyService;
import dev.swarm.manager.report.alert.AlertsService;
import dev.swarm.manager.report.maintenance.MaintenanceService;
import dev.swarm.manager.rpc.api.ApplicationsService;
import dev.swarm.manager.rpc.api.ConfirmationsService;
import dev.swarm.manager.rpc.api.ConfirmedCalls;
import dev.swarm.manager.rpc.api.ControlService;
import dev.swarm.manager.rpc.api.ControlSettings;
import dev.swarm.manager.rpc.api.DeploysService;
import dev.swarm.manager.rpc.api.DrainService;
import dev.swarm.manager.rpc.api.JobsService;
import dev.swarm.manager.rpc.api.PreviewsService;
import dev.swarm.manager.rpc.api.RevisionsService;
import dev.swarm.manager.rpc.api.TaskMovesService;
import dev.swarm.manager.rpc.api.UpdatesService;
import dev.swarm.manager.rpc.api.WhatIfService;
import dev.swarm.v1.DescribeRestoreResponse;
import docker.swarmkit.v1.ManagerStatus;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The gRPC services of one manager process, called without a transport. */
final class SimApi {
  private final Simulation simulation;
  private final SimManager.Process process;
  private final Clock clock;
  private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();

  SimApi(
      Simulation simulation,
      SimManager.Process process,
      ReplicatedLog log,
      BackupRunner backups,
      ProxyHost proxy,
      Clock clock) {
    this.simulation = simulation;
    this.process = process;
    this.clock = clock;
    ControlLoop control = process.control();
    Executor direct = Runnable::run;
    WhatIfService whatIf = new WhatIfService(control::backlog, this::voterStatus, clock, direct);
    PreviewsService previews =
        new PreviewsService(whatIf, simulation.raft().asVoters(), clock, simulation.ids());
    ConfirmedCalls confirmed = new ConfirmedCalls(whatIf, previews);
    Stream.<BindableService>of(
            new ControlService(
                control,
                new ControlSettings(
                    _ -> Optional.empty(),
                    simulation.roots(),
                    simulation.raft().asVoters(),
                    control::setAside,
                    direct),
                _ -> CompletableFuture.completedStage(control.snapshot()),
                SimSecretDriver.PLUGINS,
                new SimHostPaths(simulation).agents()::ask),
            whatIf,
            previews,
            new ConfirmationsService(control, new SimHostPaths(simulation).agents()::ask),
            new DeploysService(
                control,
                whatIf,
                (_, _) -> CompletableFuture.completedStage(List.of()),
                (plan, _, _) -> CompletableFuture.completedStage(plan),
                new SimHostPaths(simulation).agents()::ask,
                SimSecretDriver.PLUGINS,
                state -> ObjectStates.of(state, clock.now()),
                clock,
                simulation.ids(),
                direct),
            new DrainService(control, whatIf, move -> move, clock, direct),
            new RevisionsService(control, direct),
            new UpdatesService(control),
            new ApplicationsService(control),
            new AlertsService(
                control,
                () -> CompletableFuture.completedStage(diagnose(_ -> true)),
                new SimWebhooks(simulation),
                clock),
            new SimPushedImagesService(control),
            new BackupsService(
                control, backups::withProgress, simulation.ids(), new ConstantRandom(), clock),
            new ProxyService(control, proxy, clock),
            new JobsService(control, direct),
            new TaskMovesService(control, clock, direct),
            new MaintenanceService(control, Facts::new, clock, simulation.ids(), direct),
            new RecoveryService(control, log, process.dispatcher()::returned, clock),
            new SimVolumesService(simulation, control))
        .flatMap(service -> ServerInterceptors.intercept(service, confirmed).getMethods().stream())
        .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
  }

  private Optional<ManagerStatus> voterStatus(NodeId node) {
    return simulation.managers().stream()
        .filter(one -> one.nodeId().equals(node) && simulation.raft().votes(one.index()))
        .findFirst()
        .map(one -> one.process().isPresent() ? Reachability.REACHABLE : Reachability.UNREACHABLE)
        .map(reachability -> ManagerStatus.newBuilder().setReachability(reachability).build());
  }

  /** Sends one request. The call fails with UNAVAILABLE if the process dies first. */
  <Q, R> CompletionStage<R> call(MethodDescriptor<Q, R> method, Q request) {
    return call(method, request, new Metadata());
  }

  @SuppressWarnings("unchecked") // the name determines the types
  <Q, R> CompletionStage<R> call(MethodDescriptor<Q, R> method, Q request, Metadata headers) {
    Call<Q, R> call = new Call<>(method);
    var handler =
        (ServerCallHandler<Q, R>)
            Objects.requireNonNull(methods.get(method.getFullMethodName())).getServerCallHandler();
    process.atDeath(call);
    process.arrives(() -> {
      ServerCall.Listener<Q> listener = handler.startCall(call, headers);
      listener.onMessage(request);
      listener.onHalfClose();
    });
    return call.reply;
  }

  /** Returns the warnings of DescribeRestore, whose handler blocks. */
  CompletionStage<DescribeRestoreResponse> describeRestore() {
    return process
        .dispatcher()
        .returned()
        .exceptionally(_ -> List.of()) // finishing then fails too
        .thenApply(nodes ->
            DescribeRestoreResponse.newBuilder()
                .addAllWarnings(
                    process.control().snapshot().holdsStill()
                        ? RestoreForecast.conflicts(
                            process.control().snapshot(), nodes, clock.now())
                        : List.of())
                .build());
  }

  Diagnosis diagnose(Predicate<SimManager> reachable) {
    return SimHostReports.diagnose(health(reachable), process);
  }

  /** Returns the input of a health report. Certificates, disks and clocks are not simulated. */
  HealthFacts health(Predicate<SimManager> reachable) {
    Snapshot state = process.control().snapshot();
    ManagerHealth.Trial works = new ManagerHealth.Trial(Duration.ZERO, "");
    List<ManagerHealth> managers =
        simulation.managers().stream()
            .filter(one -> simulation.raft().votes(one.index()))
            .map(one ->
                new ManagerHealth(
                    one.nodeId().value(),
                    simulation.host(one.nodeId()).map(Object::toString).orElse(one.name()),
                    Simulation.address(one.index()),
                    simulation.raft().leads(one.index()),
                    one.process()
                        .filter(_ -> reachable.test(one))
                        .map(_ -> new ManagerHealth.Answer(works, works, ManagerHealth.Disk.NONE)),
                    ""))
            .toList();
    List<NodeHealth> nodes =
        NodeHealth.of(state, Map.of()).stream()
            .filter(node -> simulation.isHost(node.id()))
            .toList();
    return HealthFacts.of(clock.now(), state, managers, nodes, process.control().setAside(), true);
  }

  private final class Facts implements MaintenanceFacts {
    @Override
    public NodeId leader() {
      return new NodeId(simulation.raft().leaderId());
    }

    @Override
    public HealthFacts health() {
      return SimApi.this.health(_ -> true);
    }

    @Override
    public Optional<Duration> heartbeatAge(NodeId node) {
      return process.dispatcher().heard().silence(node);
    }

    @Override
    public long appliedIndex(NodeId manager) {
      return simulation
          .manager(manager.value())
          .flatMap(SimManager::process)
          .map(one -> one.control().snapshot().index())
          .orElse(0L);
    }
  }

  /** Runs when the process dies. */
  private final class Call<Q, R> extends ServerCall<Q, R> implements Runnable {
    private final MethodDescriptor<Q, R> method;
    private final CompletableFuture<R> reply = new CompletableFuture<>();

    Call(MethodDescriptor<Q, R> method) {
      this.method = method;
    }

    @Override
    public void run() {
      close(Status.UNAVAILABLE, new Metadata());
    }

    @Override
    public void sendMessage(R message) {
      simulation.time().execute(() -> reply.complete(message));
    }

    @Override
    public void close(Status status, Metadata trailers) {
      process.forgetAtDeath(this);
      if (!status.isOk()) {
        simulation.time().execute(() -> reply.completeExceptionally(status.asRuntimeException()));
      }
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
      return method;
    }
  }

  /** Keys are in the Raft log, which must be equal when a run is repeated. */
  private static final class ConstantRandom extends SecureRandom {
    private static final long serialVersionUID = 1;

    @Override
    public void nextBytes(byte[] bytes) {
      Arrays.fill(bytes, (byte) 1);
    }
  }
}
