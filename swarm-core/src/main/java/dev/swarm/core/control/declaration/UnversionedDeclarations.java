package dev.swarm.core.control.declaration;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.service.HostAddressValidator;
import dev.swarm.core.control.service.ServiceAdmission;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.control.service.ServiceSpecValidator;
import dev.swarm.core.control.service.SpecChange;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.progress.Rollouts;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.Declaration;
import dev.swarm.v1.DeclareServiceRequest;
import dev.swarm.v1.DeclareServiceResponse;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.CreateServiceResponse;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.UpdateServiceResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Handles the declarations that accompany a request to create or update a service. */
record UnversionedDeclarations(
    Snapshot state, Decision.Context context, ServiceSpec spec, Declaration declared) {

  static Decision<CreateServiceResponse> create(CreateServiceRequest request) {
    Declaration declared = request.getDeclaration();
    ServiceSpec spec = HostAddressValidator.withStoredAddresses(List.of(), request.getSpec());
    return Refuse.unless(
        ServiceSpecValidator.check(request.hasSpec(), spec).or(() -> Declarations.check(declared)),
        () ->
            (draft, context) ->
                new UnversionedDeclarations(draft, context, spec, declared).create());
  }

  private Verdict<CreateServiceResponse> create() {
    if (isRetired()) {
      return createLater();
    }
    return ServiceControl.create(
        new SpecChange(state, context, SpecChange.Origin.REQUEST, Optional.empty(), spec),
        service -> Declarations.record(state, service, declared));
  }

  /** Whether a copy without a version declares a service that a live build has retired. */
  private boolean isRetired() {
    return !declared.getDigest().isEmpty()
        && !declared.getStandalone()
        && DeclarationControl.isRetired(state, spec.getAnnotations().getName());
  }

  /** Keeps the declaration of a retired service for a rollback. */
  private Verdict<CreateServiceResponse> createLater() {
    try {
      var accepted = declareAsOldestBuild(spec.getAnnotations().getName());
      return Verdict.accept(
          accepted.changes(),
          stored -> {
            DeclareServiceResponse declaration = accepted.reply().apply(stored);
            var reply = CreateServiceResponse.newBuilder();
            reply.getServiceBuilder().setSpec(spec);
            if (declaration.hasService()) {
              reply.setService(declaration.getService());
            }
            return reply.addAllWarnings(declaration.getWarningsList()).build();
          });
    } catch (RejectedException e) {
      return Verdict.reject(e.rejection());
    }
  }

  static Decision<UpdateServiceResponse> update(UpdateServiceRequest request) {
    // As for any update, the spec is validated off the control loop.
    boolean valid = ServiceSpecValidator.check(request.hasSpec(), request.getSpec()).isEmpty();
    return (draft, context) -> {
      try {
        Optional<Service> found = draft.services().find(new ServiceId(request.getServiceId()));
        Refuse.ifPresent(ServiceControl.checkVersion(request, found));
        Service old = found.orElseThrow();
        ServiceSpec spec =
            HostAddressValidator.withStoredAddresses(
                old.spec().getEndpoint().getPortsList(), request.getSpec());
        Declaration declared = request.getDeclaration();
        boolean checked = valid && spec.equals(request.getSpec());
        if (!checked && !Declarations.keepsSpec(draft, old, spec, declared)) {
          Refuse.ifPresent(
              ServiceSpecValidator.check(request.hasSpec(), spec, Optional.of(old.spec())));
        }
        return new UnversionedDeclarations(draft, context, spec, declared).update(old);
      } catch (RejectedException e) {
        return Verdict.reject(e.rejection());
      }
    };
  }

  private Verdict<UpdateServiceResponse> update(Service old) throws RejectedException {
    if (DeclarationControl.find(state, old.name()).isEmpty()) {
      return redeclare(old);
    }
    Refuse.ifPresent(ServiceSpecValidator.check(true, spec, Optional.of(old.spec())));
    var accepted = declareAsOldestBuild(old.name());
    return Verdict.accept(
        accepted.changes(),
        stored ->
            reply(stored.services().find(old.id()).orElse(old))
                .addAllWarnings(accepted.reply().apply(stored).getWarningsList())
                .build());
  }

  private Verdict<UpdateServiceResponse> redeclare(Service old) throws RejectedException {
    ServiceSpec named = DeclaredReferences.withoutIds(state, spec);
    Optional<String> ignored = Declarations.whyIgnored(state, old, declared);
    boolean kept = Declarations.keepsSpec(state, old, spec, declared);
    List<Change> changes = new ArrayList<>();
    List<String> warnings = new ArrayList<>(Declarations.warnings(state, old, declared));
    if (ignored.isEmpty()) {
      var rule = new DeclarationRule(state, context, old, named);
      ServiceSpec next =
          rule.withRetry(
              kept
                  ? rule.withCurrentValues(false)
                  : Declarations.withScaling(state, old.id(), declared.getDigest(), spec));
      if (!kept || !next.equals(old.spec())) {
        ServiceAdmission.Admitted admitted =
            ServiceAdmission.admit(
                SpecChange.ofDeclaration(state, context, Optional.of(old), next));
        changes.addAll(admitted.changes());
        warnings.addAll(admitted.warnings());
      }
      changes.addAll(Declarations.record(state, old.id(), declared));
    }
    return Verdict.accept(
        changes,
        stored -> {
          // A later request of the same batch may have removed the service.
          Optional<Service> service = stored.services().find(old.id());
          var reply = reply(service.orElse(old)).addAllWarnings(warnings);
          service
              .map(found -> new DeclarationRule(stored, context, found, named).differences(ignored))
              .ifPresent(reply::addAllWarnings);
          return reply.build();
        });
  }

  private Verdict.Accepted<DeclareServiceResponse> declareAsOldestBuild(String name)
      throws RejectedException {
    var request =
        DeclareServiceRequest.newBuilder().setName(name).setStandalone(declared.getStandalone());
    request.getDeclarationBuilder().setSpec(DeclaredReferences.withoutIds(state, spec));
    return DeclarationControl.declare(request.build(), state, context);
  }

  private static UpdateServiceResponse.Builder reply(Service service) {
    return UpdateServiceResponse.newBuilder()
        .setService(ToWire.service(service))
        .setRollout(Rollouts.idOf(service));
  }
}
