package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.service.SpecChange.Origin;
import dev.swarm.core.control.volume.DataGate;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.model.spec.SystemService;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.progress.Rollouts;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.RollbackAccess;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.CreateServiceResponse;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.RemoveServiceResponse;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.UpdateServiceRequest.Rollback;
import docker.swarmkit.v1.UpdateServiceResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Handles requests to create, update, roll back and remove services. It ignores a request's
 * declaration and application version, which the declarations' handler evaluates.
 */
public final class ServiceControl {
  /** The size limit of a service spec. */
  public static final int SPEC_BYTES_MAX = ServiceSpecValidator.SPEC_BYTES_MAX;

  private static final String KIND = "service";

  private ServiceControl() {}

  /** Stores a new service with its ports allocated. The orchestrator creates its tasks. */
  public static Decision<CreateServiceResponse> create(CreateServiceRequest request) {
    return DataGate.guard(
        request.getKeepData(),
        create(request, Origin.REQUEST, RollbackAccess.ROLLBACK_ACCESS_REFUSE));
  }

  /** Creates a service of a stack's earlier revision again. */
  public static Decision<CreateServiceResponse> restore(ServiceSpec spec, RollbackAccess access) {
    return create(CreateServiceRequest.newBuilder().setSpec(spec).build(), Origin.REVISION, access);
  }

  private static Decision<CreateServiceResponse> create(
      CreateServiceRequest request, Origin origin, RollbackAccess access) {
    ServiceSpec spec = HostAddressValidator.withStoredAddresses(List.of(), request.getSpec());
    return Refuse.unless(
        ServiceSpecValidator.check(request.hasSpec(), spec),
        () ->
            (draft, context) -> {
              SpecChange change = new SpecChange(draft, context, origin, Optional.empty(), spec);
              change.setRollbackAccess(access);
              return create(change, _ -> List.of());
            });
  }

  /** Creates a service, and commits the changes that {@code related} returns for its ID with it. */
  public static Verdict<CreateServiceResponse> create(
      SpecChange change, Function<ServiceId, List<Change>> related) {
    return admit(
        change,
        related,
        (admitted, stored) ->
            CreateServiceResponse.newBuilder()
                .setRollout(admitted.service().specVersion())
                .setService(stored)
                .addAllWarnings(admitted.warnings())
                .build());
  }

  /**
   * Updates or rolls back a service. Rejected as stale unless the request has the current version.
   */
  public static Decision<UpdateServiceResponse> update(UpdateServiceRequest request) {
    return DataGate.guard(request.getKeepData(), update(request, Origin.REQUEST));
  }

  /** Like {@link #update(UpdateServiceRequest)}, as a step of another operation. */
  public static Decision<UpdateServiceResponse> update(
      UpdateServiceRequest request, Origin origin) {
    boolean rollback = request.getRollback() == Rollback.PREVIOUS;
    // Validation runs here, off the control loop. It is repeated against the stored spec only if it
    // fails, or if filling in host IPs changes the requested spec.
    boolean valid =
        rollback || ServiceSpecValidator.check(request.hasSpec(), request.getSpec()).isEmpty();
    return Refuse.unless(check(request), () -> update(request, valid, origin));
  }

  /** Checks an update request apart from its spec. */
  public static Optional<Rejection> check(UpdateServiceRequest request) {
    return Checks.refuseIf(
            !request.hasServiceVersion(),
            "the update request does not specify the service's current version")
        .or(() ->
            Checks.refuseIf(
                request.getRollback() == Rollback.UNRECOGNIZED,
                "the rollback option of a service update must be none or previous"));
  }

  /** Rejects an update unless its service exists with the request's version. */
  public static Optional<Rejection> checkVersion(
      UpdateServiceRequest request, Optional<Service> found) {
    if (found.isEmpty()) {
      return Optional.of(Refuse.notFound(KIND, request.getServiceId()));
    }
    return found.get().meta().version() == request.getServiceVersion().getIndex()
        ? Checks.OK
        : Optional.of(Rejection.stale());
  }

  private static Decision<UpdateServiceResponse> update(
      UpdateServiceRequest request, boolean valid, Origin origin) {
    return (draft, context) -> {
      Optional<Service> found = draft.services().find(new ServiceId(request.getServiceId()));
      Optional<ServiceSpec> stored = found.map(Service::spec);
      ServiceSpec spec =
          HostAddressValidator.withStoredAddresses(
              stored.map(old -> old.getEndpoint().getPortsList()).orElse(List.of()),
              request.getSpec());
      boolean checked =
          valid && (request.getRollback() == Rollback.PREVIOUS || spec.equals(request.getSpec()));
      Optional<Rejection> wrong =
          (checked ? Checks.OK : ServiceSpecValidator.check(request.hasSpec(), spec, stored))
              .or(() -> checkVersion(request, found));
      return wrong.isPresent()
          ? Verdict.reject(wrong.get())
          : update(request, found.orElseThrow(), spec, origin, draft, context);
    };
  }

  private static Verdict<UpdateServiceResponse> update(
      UpdateServiceRequest request,
      Service old,
      ServiceSpec spec,
      Origin origin,
      Snapshot draft,
      Decision.Context context) {
    Optional<Service> found = Optional.of(old);
    boolean rollback = request.getRollback() == Rollback.PREVIOUS;
    boolean keepsSpec =
        rollback && request.getDockerClient() && Resubmissions.of(draft, old).isPresent();
    if (rollback && !keepsSpec && old.previous().isEmpty()) {
      return Verdict.reject(
          Refuse.precondition("service %s does not have a previous spec".formatted(old.name())));
    }
    SpecChange change;
    if (keepsSpec) {
      change = new SpecChange(draft, context, Origin.REQUEST, found, old.spec());
      change.setSender(Resubmissions.Sender.DOCKER_ROLLBACK);
    } else if (rollback) {
      ServiceSpec previous =
          StoppedServices.withoutEarlierStop(old.previous().orElseThrow(), Optional.of(old.spec()));
      change = new SpecChange(draft, context, Origin.ROLLBACK, found, previous);
    } else if (request.hasPreviousSpec()) {
      change = new SpecChange(draft, context, Origin.ADOPTION, found, spec);
      adoptPrevious(change, request.getPreviousSpec());
    } else {
      change = new SpecChange(draft, context, origin, found, spec);
      if (request.getDockerClient()) {
        change.setSender(Resubmissions.Sender.DOCKER_UPDATE);
      }
    }
    change.setRollbackAccess(request.getRollbackAccess());
    return admit(
        change,
        _ -> List.of(),
        (admitted, stored) ->
            UpdateServiceResponse.newBuilder()
                .setService(stored)
                .addAllWarnings(admitted.warnings())
                .setRollout(Rollouts.idOf(admitted.service()))
                .build());
  }

  /** An unsupported previous spec must not keep an adoption from ending. */
  private static void adoptPrevious(SpecChange change, ServiceSpec previous) {
    if (previous.hasTask()) {
      ServiceSpecValidator.check(true, previous, Optional.of(change.spec()))
          .ifPresentOrElse(
              wrong -> change.warn("the previous spec is dropped: " + wrong.message()),
              () -> change.adoptPrevious(previous));
    }
  }

  /** Removes a service immediately; its tasks are shut down afterwards. */
  public static Decision<RemoveServiceResponse> remove(RemoveServiceRequest request) {
    ServiceId id = new ServiceId(request.getServiceId());
    return (draft, context) -> {
      Service service = draft.services().get(id);
      if (service == null) {
        return Verdict.reject(Refuse.notFound(KIND, id.value()));
      }
      if (service.isSystem() && !request.getForce()) {
        return Verdict.reject(Refuse.precondition(SystemService.removalRefusal(service.name())));
      }
      List<Change> changes = ProjectControl.remove(draft, service);
      List<String> warnings = ServiceWarnings.ofRemoval(draft, service);
      return Verdict.accept(
          changes, snapshot -> RemoveServiceResponse.newBuilder().addAllWarnings(warnings).build());
    };
  }

  private static <R> Verdict<R> admit(
      SpecChange change,
      Function<ServiceId, List<Change>> related,
      BiFunction<ServiceAdmission.Admitted, docker.swarmkit.v1.Service, R> reply) {
    try {
      ServiceAdmission.Admitted admitted = ServiceAdmission.admit(change);
      Service made = admitted.service();
      Meta touched =
          made.meta().touched(change.context().index(), change.context().now().toEpochMilli());
      return Verdict.accept(
          Stream.concat(admitted.changes().stream(), related.apply(made.id()).stream()).toList(),
          // A later request of the same batch may have removed it again.
          snapshot ->
              reply.apply(
                  admitted,
                  ToWire.service(
                      snapshot
                          .services()
                          .find(made.id())
                          .orElseGet(() -> made.withMeta(touched)))));
    } catch (RejectedException e) {
      return Verdict.reject(e.rejection());
    }
  }
}
