package dev.swarm.core.control.service;

import dev.swarm.core.allocator.VirtualIps;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Networks;
import dev.swarm.core.control.References;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Rejection;
import dev.swarm.core.plan.Verdict;
import dev.swarm.core.schedule.JobRuns;
import dev.swarm.core.spec.ContainerOption;
import dev.swarm.core.spec.HostAddresses;
import dev.swarm.core.spec.ServiceMode;
import dev.swarm.core.spec.SystemService;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.wire.ToWire;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.CreateServiceResponse;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.RemoveServiceResponse;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.UpdateServiceRequest.Rollback;
import docker.swarmkit.v1.UpdateServiceResponse;
import docker.swarmkit.v1.UpdateStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Handles requests to create, update, roll back and remove services. */
public final class ServiceControl {
  /** The size limit of a service spec. */
  public static final int SPEC_BYTES_MAX = ServiceSpecValidator.SPEC_BYTES_MAX;

  private static final String KIND = "service";

  private ServiceControl() {}

  /** Returns the rejection of any update that keeps the values of the stored {@code spec}. */
  public static Optional<Rejection> refusalOfUnchanged(ServiceSpec spec) {
    return ServiceSpecValidator.check(true, spec, Optional.of(spec));
  }

  /** Stores a new service with its ports allocated. The orchestrator creates its tasks. */
  public static Decision<CreateServiceResponse> create(CreateServiceRequest request) {
    ServiceSpec spec = HostAddressValidator.withStoredAddresses(List.of(), request.getSpec());
    return Refuse.unless(
        ServiceSpecValidator.check(request.hasSpec(), spec),
        () -> (draft, context) -> create(spec, draft, context));
  }

  private static Verdict<CreateServiceResponse> create(
      ServiceSpec spec, Snapshot draft, Decision.Context context) {
    String name = spec.getAnnotations().getName();
    if (draft.serviceNamed(name).isPresent()) {
      return Verdict.reject(
          Refuse.exists(
              "name conflicts with an existing object: service %s already exists".formatted(name)));
    }
    PortAllocation portAllocation = allocatePorts(ServiceId.NONE, spec, List.of(), draft);
    if (portAllocation.refused().isPresent()) {
      return Verdict.reject(portAllocation.refused().get());
    }
    Endpoint endpoint =
        endpoint(spec, Endpoint.getDefaultInstance(), portAllocation.ports(), draft);
    Optional<Rejection> full = withoutAddress(spec, endpoint, draft);
    if (full.isPresent()) {
      return Verdict.reject(full.get());
    }
    Service made =
        Service.create(new ServiceId(context.ids().next()), spec, endpoint, context.index());
    return stored(
        made.mode().isJob()
            ? JobControl.changed(Optional.empty(), made, draft, context.now())
            : made,
        List.of(),
        context,
        service -> CreateServiceResponse.newBuilder().setService(ToWire.service(service)).build());
  }

  /**
   * Updates or rolls back a service. Rejected as stale unless the request has the current version.
   */
  public static Decision<UpdateServiceResponse> update(UpdateServiceRequest request) {
    return update(request, false);
  }

  /** Like {@link #update}, for a spec that has run before and therefore needs no canaries. */
  public static Decision<UpdateServiceResponse> restore(UpdateServiceRequest request) {
    return update(request, true);
  }

  private static Decision<UpdateServiceResponse> update(
      UpdateServiceRequest request, boolean restoring) {
    boolean rollback = request.getRollback() == Rollback.PREVIOUS;
    Optional<Rejection> wrong =
        Checks.refuseIf(
                !request.hasServiceVersion(),
                "the update request does not specify the service's current version")
            .or(
                () ->
                    Checks.refuseIf(
                        request.getRollback() == Rollback.UNRECOGNIZED,
                        "the rollback option of a service update must be none or previous"));
    // Validation runs here, off the control loop. It is repeated against the stored spec only if it
    // fails, or if filling in host IPs changes the requested spec.
    boolean valid =
        rollback || ServiceSpecValidator.check(request.hasSpec(), request.getSpec()).isEmpty();
    return Refuse.unless(wrong, () -> update(request, valid, restoring));
  }

  private static Decision<UpdateServiceResponse> update(
      UpdateServiceRequest request, boolean valid, boolean restoring) {
    return (draft, context) -> {
      Optional<ServiceSpec> stored =
          draft.services().find(new ServiceId(request.getServiceId())).map(Service::spec);
      ServiceSpec spec =
          HostAddressValidator.withStoredAddresses(
              stored.map(old -> old.getEndpoint().getPortsList()).orElse(List.of()),
              request.getSpec());
      boolean checked =
          valid && (request.getRollback() == Rollback.PREVIOUS || spec.equals(request.getSpec()));
      Optional<Rejection> wrong =
          checked ? Checks.OK : ServiceSpecValidator.check(request.hasSpec(), spec, stored);
      return wrong.isPresent()
          ? Verdict.reject(wrong.get())
          : update(request, spec, restoring, draft, context);
    };
  }

  private static Verdict<UpdateServiceResponse> update(
      UpdateServiceRequest request,
      ServiceSpec spec,
      boolean restoring,
      Snapshot draft,
      Decision.Context context) {
    Optional<Service> found = draft.services().find(new ServiceId(request.getServiceId()));
    if (found.isEmpty()) {
      return Verdict.reject(Refuse.notFound(KIND, request.getServiceId()));
    }
    Service old = found.get();
    if (old.meta().version() != request.getServiceVersion().getIndex()) {
      return Verdict.reject(Rejection.stale());
    }
    if (request.getRollback() == Rollback.PREVIOUS) {
      return rollBack(old, draft, context);
    }
    Optional<Rejection> fixed = unchangeable(old.spec(), spec);
    if (fixed.isPresent()) {
      return Verdict.reject(fixed.get());
    }
    if (spec.equals(old.spec()) && old.updateStatus().isEmpty() && !runsOnUpdate(old)) {
      return Verdict.accept(List.of(), snapshot -> updated(old));
    }
    // Resubmitting the same spec resumes a paused update and keeps the rollback target.
    Optional<ServiceSpec> previous =
        spec.equals(old.spec()) ? old.previous() : Optional.of(old.spec());
    return respecify(old, spec, previous, Optional.empty(), restoring, draft, context);
  }

  private static Verdict<UpdateServiceResponse> rollBack(
      Service old, Snapshot draft, Decision.Context context) {
    if (old.previous().isEmpty()) {
      return Verdict.reject(
          Refuse.precondition("service %s does not have a previous spec".formatted(old.name())));
    }
    UpdateStatus.Builder started =
        UpdateRules.startingRollback(draft, old, "manually requested rollback", context.now());
    started.setPausedOnRequest(started.getState() == UpdateStatus.UpdateState.ROLLBACK_PAUSED);
    return respecify(
        old,
        old.previous().get(),
        // A second rollback must not roll out a version that was never promoted.
        Optional.of(old.spec()).filter(_ -> old.stable().isEmpty()),
        Optional.of(started.build()),
        true,
        draft,
        context);
  }

  private static Verdict<UpdateServiceResponse> respecify(
      Service old,
      ServiceSpec spec,
      Optional<ServiceSpec> previous,
      Optional<UpdateStatus> status,
      boolean restoring,
      Snapshot draft,
      Decision.Context context) {
    PortAllocation portAllocation =
        allocatePorts(old.id(), spec, old.endpoint().getPortsList(), draft);
    if (portAllocation.refused().isPresent()) {
      return Verdict.reject(portAllocation.refused().get());
    }
    Endpoint endpoint = endpoint(spec, old.endpoint(), portAllocation.ports(), draft);
    Optional<Rejection> full = withoutAddress(spec, endpoint, draft);
    if (full.isPresent()) {
      return Verdict.reject(full.get());
    }
    boolean sameTasks =
        !runsOnUpdate(old)
            && spec.getTask().equals(old.spec().getTask())
            && ContainerOption.replacingTasks(spec.getAnnotations().getLabelsMap())
                .equals(ContainerOption.replacingTasks(old.spec().getAnnotations().getLabelsMap()))
            && endpoint.equals(old.endpoint());
    Service made =
        old.withSpec(spec, endpoint, sameTasks ? old.specVersion() : context.index(), previous);
    if (old.job().isPresent()) {
      made = JobControl.changed(Optional.of(old), made, draft, context.now());
    }
    boolean rollsOut = JobRuns.of(made).isEmpty();
    // Scaling, or a change of labels, does not undo a user's pause.
    Optional<UpdateStatus> pause =
        old.updateStatus()
            .filter(UpdateStatus::getPausedOnRequest)
            .filter(_ -> sameTasks && !spec.equals(old.spec()) && old.stable().isEmpty());
    var split =
        new CanarySplit(
            draft,
            old,
            status.filter(_ -> rollsOut).or(() -> pause).map(made::withUpdateStatus).orElse(made),
            context.now());
    boolean onTrial = split.applies(restoring);
    Optional<Rejection> refused = onTrial ? split.refusal() : Checks.OK;
    if (refused.isPresent()) {
      return Verdict.reject(refused.get());
    }
    CanarySplit.Outcome outcome = onTrial ? split.start() : split.end();
    return stored(outcome.service(), outcome.removals(), context, ServiceControl::updated);
  }

  private static boolean runsOnUpdate(Service service) {
    return service.mode().isJob() && !JobRuns.isScheduled(service);
  }

  /** Rejects changes to the service's name or mode. */
  private static Optional<Rejection> unchangeable(ServiceSpec old, ServiceSpec spec) {
    if (!old.getAnnotations().getName().equals(spec.getAnnotations().getName())) {
      return Optional.of(
          Refuse.unimplemented(
              "renaming services is not supported: remove the service and create it again"));
    }
    return ServiceMode.parse(old).isLike(ServiceMode.parse(spec))
        ? Checks.OK
        : Optional.of(
            Refuse.unimplemented(
                "service mode change is not allowed: remove the service and create it again"));
  }

  /** Removes a service immediately; its tasks are shut down afterwards. */
  public static Decision<RemoveServiceResponse> remove(RemoveServiceRequest request) {
    ServiceId id = new ServiceId(request.getServiceId());
    return (draft, context) -> {
      Service service = draft.services().get(id);
      if (service == null) {
        return Verdict.reject(Refuse.notFound(KIND, id.value()));
      }
      return service.isSystem() && !request.getForce()
          ? Verdict.reject(Refuse.precondition(SystemService.removalRefusal(service.name())))
          : Verdict.accept(
              List.of(new Change.RemoveService(id)),
              snapshot -> RemoveServiceResponse.getDefaultInstance());
    };
  }

  /** The ports allocated for a spec, or the rejection if it conflicts with the cluster state. */
  private record PortAllocation(List<PortConfig> ports, Optional<Rejection> refused) {}

  private static PortAllocation allocatePorts(
      ServiceId self, ServiceSpec spec, List<PortConfig> before, Snapshot draft) {
    Optional<Rejection> refused =
        References.check(spec, draft)
            .or(() -> withoutIngress(spec, draft))
            .or(() -> MaintenanceLabelValidator.supported(self, spec, draft))
            .or(() -> CanaryLabelValidator.check(self, spec, draft))
            .or(() -> ScheduleValidator.supported(self, spec, draft))
            .or(() -> SchedulingLabelValidator.check(spec, draft));
    if (refused.isPresent() || spec.getEndpoint().getPortsCount() == 0) {
      return new PortAllocation(List.of(), refused);
    }
    PublishedPortAllocator taken = PublishedPortAllocator.besides(self, draft);
    List<PortConfig> wanted = HostAddresses.ports(spec);
    Optional<List<PortConfig>> ports = taken.assign(wanted, before);
    return new PortAllocation(
        ports.orElse(List.of()),
        HostAddressValidator.supported(wanted, draft)
            .or(() -> HostAddressValidator.notOnHostNetwork(spec, draft))
            .or(() -> taken.conflict(spec.getEndpoint()))
            .or(
                () ->
                    ports.isPresent()
                        ? Checks.OK
                        : Optional.of(
                            Refuse.precondition(
                                "every port from %d to %d is in use: specify the published port"
                                    .formatted(
                                        PublishedPortAllocator.DYNAMIC_MIN,
                                        PublishedPortAllocator.DYNAMIC_MAX)))));
  }

  private static Optional<Rejection> withoutIngress(ServiceSpec spec, Snapshot draft) {
    return Networks.publishesToIngress(spec) && Networks.ingress(draft).isEmpty()
        ? Optional.of(
            Refuse.precondition(
                "service needs ingress network, but no ingress network is present: create one with"
                    + " \"network create --driver overlay --ingress NAME\""))
        : Checks.OK;
  }

  private static Endpoint endpoint(
      ServiceSpec spec, Endpoint old, List<PortConfig> ports, Snapshot draft) {
    Endpoint.Builder endpoint = old.toBuilder().clearSpec().clearPorts().addAllPorts(ports);
    if (spec.hasEndpoint()) {
      endpoint.setSpec(spec.getEndpoint());
    }
    return VirtualIps.assign(draft, spec, endpoint.build());
  }

  private static Optional<Rejection> withoutAddress(
      ServiceSpec spec, Endpoint endpoint, Snapshot draft) {
    return VirtualIps.missing(draft, spec, endpoint)
        .map(
            network ->
                Refuse.precondition(
                    "network %s has no address left for the service".formatted(network)));
  }

  private static <R> Verdict<R> stored(
      Service made, List<Change> others, Decision.Context context, Function<Service, R> reply) {
    long now = context.now().toEpochMilli();
    Meta touched = made.meta().touched(context.index(), now);
    return Verdict.accept(
        Stream.concat(Stream.of(new Change.PutService(made)), others.stream()).toList(),
        // A later request of the same batch may have removed it again.
        snapshot ->
            reply.apply(
                snapshot.services().find(made.id()).orElseGet(() -> made.withMeta(touched))));
  }

  private static UpdateServiceResponse updated(Service service) {
    return UpdateServiceResponse.newBuilder().setService(ToWire.service(service)).build();
  }
}
