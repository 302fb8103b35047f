package dev.swarm.manager.rpc.api;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.RetriedRequest;
import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.loop.Backlog;
import dev.swarm.core.loop.whatif.WhatIf;
import dev.swarm.core.model.Service;
import dev.swarm.core.operation.deploy.DeployCancellation;
import dev.swarm.core.operation.deploy.DeployControl;
import dev.swarm.core.operation.deploy.DeployRequests;
import dev.swarm.core.operation.deploy.HostPathPreparation;
import dev.swarm.core.operation.deploy.HostPathPreparation.Findings;
import dev.swarm.core.operation.deploy.HostPathPreparation.Prepared;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.report.health.ObjectStates;
import dev.swarm.core.report.preview.StackSummaries;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.host.ManagedPlugins;
import dev.swarm.manager.loop.Attribution;
import dev.swarm.manager.rpc.tls.RequestIds;
import dev.swarm.v1.CancelDeployRequest;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployResponse;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.DeploysGrpc;
import dev.swarm.v1.GetDeployRequest;
import dev.swarm.v1.ListStacksRequest;
import dev.swarm.v1.ListStacksResponse;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StateReport;
import dev.swarm.v1.UpdateProjectRequest;
import dev.swarm.v1.UpdateProjectResponse;
import docker.swarmkit.v1.ServiceSpec;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Implements the Deploys gRPC service: deploys, their plans, and the progress of services. */
public final class DeploysService extends DeploysGrpc.DeploysImplBase {
  /** Returns a warning for each service whose tasks run an older image than its tag names. */
  public interface ImageCheck {
    CompletionStage<List<String>> warnings(Snapshot snapshot, List<Service> services);
  }

  /** Adds the volumes of the services' images to a plan. */
  public interface ImageInspection {
    CompletionStage<StackPlan> addTo(StackPlan plan, Snapshot snapshot, DeployRequest request);
  }

  private final Requests requests;
  private final LinearizableReader reader;
  private final WhatIfService whatIf;
  private final ImageCheck images;
  private final ImageInspection inspection;
  private final PathInspection paths;
  private final SecretDriverCheck drivers;
  private final Function<Snapshot, StateReport> states;
  private final Clock clock;
  private final IdSource ids;
  private final Executor executor;

  /** Creates a service that has no secret drivers, and does not ask nodes about host paths. */
  public DeploysService(
      Requests requests,
      WhatIfService whatIf,
      ImageCheck images,
      ImageInspection inspection,
      Clock clock,
      IdSource ids,
      Executor executor) {
    this(
        requests,
        whatIf,
        images,
        inspection,
        PathInspection.NONE,
        ManagedPlugins.NONE,
        state -> ObjectStates.of(state, clock.now()),
        clock,
        ids,
        executor);
  }

  /**
   * Creates the service.
   *
   * @param executor runs dry runs and builds responses, off the control loop
   */
  public DeploysService(
      Requests requests,
      WhatIfService whatIf,
      ImageCheck images,
      ImageInspection inspection,
      PathInspection paths,
      ManagedPlugins plugins,
      Function<Snapshot, StateReport> states,
      Clock clock,
      IdSource ids,
      Executor executor) {
    this.requests = requests;
    this.reader = new LinearizableReader(requests, executor);
    this.whatIf = whatIf;
    this.images = images;
    this.inspection = inspection;
    this.paths = paths;
    this.drivers = new SecretDriverCheck(plugins);
    this.states = states;
    this.clock = clock;
    this.ids = ids;
    this.executor = executor;
  }

  @Override
  public StreamObserver<DeployRequest> deploy(StreamObserver<DeployResponse> observer) {
    RetriedRequest retried = RequestIds.current();
    Permissions caller = Replies.caller();
    return new Receiver<>(
        observer,
        request ->
            deploy(
                request.getId().isEmpty() ? request.toBuilder().setId(ids.next()).build() : request,
                caller,
                retried));
  }

  private CompletionStage<DeployResponse> deploy(
      DeployRequest request, Permissions caller, RetriedRequest retried) {
    Attribution attribution = Attribution.current();
    return findPaths(request, caller)
        .thenCompose(prepared ->
            upload(prepared.request(), caller, prepared.findings()).thenApply(_ -> prepared))
        .thenCompose(prepared ->
            requests.submit(
                attribution.of(
                    retried.whileExists(
                        state -> state.table(StoredKinds.DEPLOYS).contains(request.getStack()),
                        prepared
                            .findings()
                            .before(DeployControl.start(prepared.request(), caller))))))
        .thenComposeAsync(
            started ->
                images
                    .warnings(requests.snapshot(), started.kept())
                    .thenApply(warnings ->
                        started.response().toBuilder().addAllWarnings(warnings).build()),
            executor);
  }

  private CompletionStage<Prepared> findPaths(DeployRequest request, Permissions caller) {
    List<ServiceSpec> specs =
        request.getSpec().getServicesList().stream().map(service -> service.getSpec()).toList();
    return paths
        .findCopies(requests.snapshot(), specs)
        .thenCompose(copies -> findProjectPaths(request, caller, copies));
  }

  private CompletionStage<Prepared> findProjectPaths(
      DeployRequest request, Permissions caller, Findings copies) {
    CompletionStage<Prepared> none =
        CompletableFuture.completedStage(new Prepared(request, copies));
    if (!HostPathPreparation.concerns(request)) {
      return none;
    }
    return reader
        .read(snapshot ->
            HostPathPreparation.of(copies.applyTo(snapshot), request, now(snapshot), caller))
        .thenCompose(valid ->
            valid
                .map(deploy ->
                    paths
                        .ask(deploy.survey())
                        .thenApplyAsync(
                            answers ->
                                deploy
                                    .complete(answers, now(requests.snapshot()), caller)
                                    .after(copies),
                            executor))
                .orElse(none));
  }

  private CompletionStage<Boolean> upload(
      DeployRequest request, Permissions caller, Findings findings) {
    CompletionStage<Boolean> nothing = CompletableFuture.completedStage(true);
    if (!DeployControl.isLarge(request)) {
      return nothing;
    }
    return reader
        .read(snapshot ->
            DeployControl.uploads(findings.applyTo(snapshot), request, now(snapshot), caller))
        .thenCompose(uploads ->
            uploads.stream()
                .map(requests::submit)
                .reduce(nothing, (all, next) -> all.thenCompose(_ -> next)));
  }

  @Override
  public StreamObserver<DeployRequest> planDeploy(StreamObserver<StackPlan> observer) {
    Permissions caller = Replies.caller();
    return new Receiver<>(
        observer,
        request ->
            findPaths(request, caller)
                .thenCompose(prepared -> plan(prepared.request(), caller, prepared.findings())));
  }

  private CompletionStage<StackPlan> plan(
      DeployRequest request, Permissions caller, Findings findings) {
    return whatIf
        .simulate((stored, timedOut) -> {
          Backlog backlog = stored.after(findings.changes(stored.snapshot()));
          Snapshot snapshot = backlog.snapshot();
          DeployControl.Preview preview =
              DeployControl.preview(snapshot, request, now(snapshot), caller);
          CompletionStage<List<String>> outdated =
              images.warnings(snapshot, preview.run().keptServices());
          StackPlan plan = WhatIf.deploy(backlog, preview, now(snapshot), timedOut);
          return outdated.thenCombine(
              inspection.addTo(plan, snapshot, request),
              (warnings, inspected) -> inspected.toBuilder().addAllWarnings(warnings).build());
        })
        .thenCompose(plan -> plan);
  }

  @Override
  public void cancelDeploy(CancelDeployRequest request, StreamObserver<DeployStatus> observer) {
    Replies.submit(requests, DeployCancellation.cancel(request), observer);
  }

  @Override
  public void updateProject(
      UpdateProjectRequest request, StreamObserver<UpdateProjectResponse> observer) {
    Replies.submit(requests, ProjectControl.update(request), observer);
  }

  @Override
  public void getDeploy(GetDeployRequest request, StreamObserver<DeployStatus> observer) {
    Replies.answer(
        reader.read(snapshot -> DeployControl.status(snapshot, request, now(snapshot))), observer);
  }

  @Override
  public void getServiceProgress(
      ServiceProgressRequest request, StreamObserver<ServiceProgress> observer) {
    Replies.answer(
        reader.read(snapshot ->
            ServiceConvergence.of(snapshot, request, now(snapshot))
                .orElseThrow(() ->
                    new RejectedException(Refuse.notFound("service", request.getServiceId())))),
        observer);
  }

  @Override
  public void listStacks(ListStacksRequest request, StreamObserver<ListStacksResponse> observer) {
    reader.list(
        snapshot -> StackSummaries.list(snapshot, states.apply(snapshot), now(snapshot)), observer);
  }

  /** The times in the state never move backwards, even if this manager's clock is behind. */
  private Instant now(Snapshot snapshot) {
    Instant now = clock.now();
    return now.isBefore(snapshot.at()) ? snapshot.at() : now;
  }

  /** Merges the messages of a call into one request of limited size. */
  private final class Receiver<R> implements StreamObserver<DeployRequest> {
    private final StreamObserver<R> observer;
    private final Function<DeployRequest, CompletionStage<R>> handler;
    private final DeployRequest.Builder request = DeployRequest.newBuilder();
    private long bytes;

    Receiver(StreamObserver<R> observer, Function<DeployRequest, CompletionStage<R>> handler) {
      this.observer = observer;
      this.handler = handler;
    }

    @Override
    public void onNext(DeployRequest part) {
      bytes += part.getSerializedSize();
      if (isTooLarge()) {
        request.clear();
      } else {
        request.mergeFrom(part);
      }
    }

    /** Allows for the framing of the parts. The exact limit is checked later. */
    private boolean isTooLarge() {
      return bytes > DeployRequests.BYTES_MAX + (1 << 20);
    }

    @Override
    public void onError(Throwable cancelled) {
      request.clear();
    }

    @Override
    public void onCompleted() {
      if (isTooLarge()) {
        observer.onError(Replies.status(DeployRequests.tooLarge()).asRuntimeException());
        return;
      }
      Optional<Rejection> refusal = drivers.refusal(request.getSpec().getSecretsList());
      if (refusal.isPresent()) {
        observer.onError(Replies.status(refusal.get()).asRuntimeException());
        return;
      }
      Replies.answer(handler.apply(request.build()), observer);
    }
  }
}
