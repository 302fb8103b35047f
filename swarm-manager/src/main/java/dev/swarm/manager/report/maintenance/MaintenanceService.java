package dev.swarm.manager.report.maintenance;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.report.maintenance.MaintenanceFacts;
import dev.swarm.core.report.maintenance.MaintenanceRecord;
import dev.swarm.core.report.maintenance.MaintenanceRules;
import dev.swarm.core.report.maintenance.MaintenanceStep;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.v1.AbortMaintenanceRequest;
import dev.swarm.v1.AdvanceMaintenanceRequest;
import dev.swarm.v1.GetMaintenanceRequest;
import dev.swarm.v1.MaintenanceGrpc;
import dev.swarm.v1.MaintenanceRun;
import dev.swarm.v1.MaintenanceStatus;
import dev.swarm.v1.ResumeMaintenanceRequest;
import dev.swarm.v1.StartMaintenanceRequest;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the Maintenance gRPC service. A decision may check the managers and simulate a drain,
 * so it runs off the control loop, and is committed only if the stored run has not changed since.
 */
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(MaintenanceService.class);

  private final Requests requests;
  private final Supplier<MaintenanceFacts> facts;
  private final Clock clock;
  private final IdSource ids;
  private final Executor executor;

  private interface Request {
    MaintenanceStep decide(MaintenanceRules rules) throws RejectedException;
  }

  /**
   * Creates the service.
   *
   * @param facts supplies fresh facts for each decision
   * @param executor runs decisions, which block and compute
   */
  public MaintenanceService(
      Requests requests,
      Supplier<MaintenanceFacts> facts,
      Clock clock,
      IdSource ids,
      Executor executor) {
    this.requests = requests;
    this.facts = facts;
    this.clock = clock;
    this.ids = ids;
    this.executor = executor;
  }

  @Override
  public void startMaintenance(
      StartMaintenanceRequest request, StreamObserver<MaintenanceStatus> observer) {
    Replies.answer(handle(rules -> rules.start(request, ids.next())), observer);
  }

  @Override
  public void advanceMaintenance(
      AdvanceMaintenanceRequest request, StreamObserver<MaintenanceStatus> observer) {
    Replies.answer(handle(rules -> rules.advance(request)), observer);
  }

  @Override
  public void resumeMaintenance(
      ResumeMaintenanceRequest request, StreamObserver<MaintenanceStatus> observer) {
    Replies.answer(handle(rules -> rules.resume(request, ids.next())), observer);
  }

  @Override
  public void abortMaintenance(
      AbortMaintenanceRequest request, StreamObserver<MaintenanceStatus> observer) {
    Replies.answer(
        handle(MaintenanceRules::abort)
            .thenApply(status -> status.toBuilder().clearClientId().build()),
        observer);
  }

  @Override
  public void getMaintenance(
      GetMaintenanceRequest request, StreamObserver<MaintenanceStatus> observer) {
    Replies.answer(
        requests
            .read()
            .thenApplyAsync(
                state ->
                    MaintenanceRecord.status(
                        state, MaintenanceRecord.of(state), facts.get().leader()),
                executor),
        observer);
  }

  private CompletionStage<MaintenanceStatus> handle(Request request) {
    // The context attributes the change to the caller.
    return requests
        .read()
        .thenComposeAsync(
            state -> handle(request, state), Context.currentContextExecutor(executor));
  }

  private CompletionStage<MaintenanceStatus> handle(Request request, Snapshot state) {
    MaintenanceFacts current = facts.get();
    MaintenanceStep step;
    try {
      step = request.decide(new MaintenanceRules(state, current, clock.now()));
    } catch (RejectedException e) {
      return CompletableFuture.failedStage(e);
    }
    MaintenanceStatus.Builder status =
        MaintenanceRecord.status(state, step.run(), current.leader()).toBuilder()
            .setClientId(step.run().getClientId());
    if (!step.waitingFor().isEmpty()) {
      status.setMessage(step.waitingFor());
    }
    MaintenanceRun before = MaintenanceRecord.of(state);
    if (step.run().equals(before)) {
      return CompletableFuture.completedStage(status.build());
    }
    return requests
        .submit(MaintenanceRecord.commit(before, step))
        .thenCompose(committed -> {
          if (!committed) {
            return handle(request);
          }
          log(before, status.build());
          return CompletableFuture.completedStage(status.build());
        });
  }

  private static void log(MaintenanceRun before, MaintenanceStatus now) {
    if (now.getState() != MaintenanceRun.State.RUNNING) {
      LOG.info("host maintenance is {}. {}", now.getState(), now.getMessage());
    } else if (now.getCurrent().getPhase() != before.getCurrent().getPhase()) {
      LOG.info(
          "host maintenance of node {}: {}", now.getCurrent().getId(), now.getCurrent().getPhase());
    }
  }
}
