package dev.swarm.core.control.declaration;

import static dev.swarm.core.control.declaration.DeclaredSpecs.difference;
import static dev.swarm.core.control.declaration.DeclaredSpecs.warning;

import dev.swarm.core.base.constraint.ApplicationVersion;
import dev.swarm.core.control.service.ChangedFields;
import dev.swarm.core.control.service.HostAddressValidator;
import dev.swarm.core.control.service.PushedImageResolver;
import dev.swarm.core.control.service.ServiceSpecValidator;
import dev.swarm.core.control.service.SpecChange;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.RoutePorts;
import dev.swarm.core.progress.LiveCopies;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.ServiceRollout;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The rule for every declaration, with or without a version: the service runs the declared spec and
 * the current values of its secrets and configs, or a warning says what differs and why. To get
 * there, a declaration repeats its own failed rollout, but undoes nothing that an operator did.
 */
final class DeclarationRule {
  private final Snapshot state;
  private final Service service;
  private final ServiceSpec declared;
  private final boolean failed;

  /**
   * @param declared has an ID only for a secret or config whose version is fixed
   */
  DeclarationRule(Snapshot state, Decision.Context context, Service service, ServiceSpec declared) {
    this.state = state;
    this.service = service;
    this.declared = asAdmitted(state, context, service, declared);
    failed = hasFailed(context);
  }

  static boolean isPausedByOperator(Service service) {
    return UpdateRules.status(service).getPausedOnRequest();
  }

  /**
   * Returns the service's spec with the values that an unchanged declaration may roll out.
   *
   * @param otherBuild whether the declaration takes over from that of another version
   */
  ServiceSpec withCurrentValues(boolean otherBuild) {
    ServiceSpec spec = service.spec();
    for (OutdatedValue value : OutdatedValue.in(state, service.spec(), declared)) {
      if (obstacle(value, otherBuild).isEmpty()) {
        spec = value.replaceIn(spec);
      }
    }
    return spec;
  }

  /**
   * Makes {@code next} start a new rollout if the declaration's last one failed. Resuming that one
   * would keep its failures and restart delays, and stop one more working task at each attempt.
   */
  ServiceSpec withRetry(ServiceSpec next) {
    if (!failed || !isOwnRollout() || !difference(tasks(next), tasks(service.spec())).isEmpty()) {
      return next;
    }
    ServiceSpec.Builder again = next.toBuilder();
    again.getTaskBuilder().setForceUpdate(service.spec().getTask().getForceUpdate() + 1);
    return again.build();
  }

  /**
   * Returns a warning for each way in which the service differs from the declaration.
   *
   * @param notInEffect why the declaration is not the one in effect; empty if it is
   */
  List<String> differences(Optional<String> notInEffect) {
    List<String> warnings = new ArrayList<>();
    difference(declared, byName(service.spec()))
        .ifPresent(what ->
            warnings.add(warning(service.name(), what, notInEffect.orElse(DeclaredSpecs.CHANGED))));
    for (OutdatedValue value : OutdatedValue.in(state, service.spec(), declared)) {
      String why =
          notInEffect.or(() -> obstacle(value, false)).orElse("the value has only just changed");
      warnings.add(warning(service.name(), value.describe(), why));
    }
    if (isPausedByOperator(service) || failed) {
      String why = hold().or(() -> notInEffect).orElse("its tasks have failed");
      warnings.add(warning(service.name(), "its rollout has not completed", why));
    }
    return warnings;
  }

  /** Returns why the service must not get a value now. */
  private Optional<String> obstacle(OutdatedValue value, boolean otherBuild) {
    if (hold().isPresent()) {
      return hold();
    }
    if (Declarations.isDeclined(state, service.id(), value.current().id())
        || service.previous().filter(spec -> value.isCurrentIn(state, spec)).isPresent()) {
      return Optional.of("an operator has rolled back the current value");
    }
    long build = value.current().dataVersion().getApplicationVersion();
    if (build != ApplicationVersion.NONE && LiveCopies.anyHas(state, live -> live > build)) {
      return Optional.of("an older build, version %d, has set the current value".formatted(build));
    }
    if (otherBuild) {
      return Optional.empty();
    }
    if (DeclarationChooser.runsOnce(service.spec())) {
      return Optional.of("a new value does not run a job again: rotate it with the option to do so")
          .filter(_ -> !failed);
    }
    return DeclarationControl.find(state, service.name())
        .map(set -> new LiveCopies(state, set))
        .filter(copies -> copies.versions().size() > 1)
        .map(copies -> "the copies differ: " + copies.describe());
  }

  /** Returns why any new rollout would continue an update that an operator must decide on. */
  private Optional<String> hold() {
    if (isPausedByOperator(service)) {
      return Optional.of("an operator has paused the update");
    }
    return failed && !isOwnRollout()
        ? Optional.of("an update that is not the declaration's has failed")
        : Optional.empty();
  }

  /** Whether a wait would fail at once. A service that fails after its rollout only restarts. */
  private boolean hasFailed(Decision.Context context) {
    var request =
        ServiceProgressRequest.newBuilder()
            .setServiceId(service.id().value())
            .setExpectsRollback(true)
            .build();
    ServiceProgress progress = ServiceConvergence.of(state, request, context.now()).orElseThrow();
    return progress.getProgress().getState() == Progress.State.FAILED
        && (service.mode().isJob()
            || UpdateRules.state(service) == UpdateState.PAUSED
            || progress.getRollout().getOutcome() != ServiceRollout.Outcome.COMPLETED);
  }

  /** Whether each setting of the tasks that the last update changed has its declared value. */
  private boolean isOwnRollout() {
    ServiceSpec wanted = tasks(declared);
    ServiceSpec before =
        service.previous().map(this::byName).map(DeclarationRule::tasks).orElse(wanted);
    ServiceSpec after = tasks(byName(service.spec()));
    return difference(wanted, ChangedFields.apply(before, after, wanted)).isEmpty();
  }

  private ServiceSpec byName(ServiceSpec spec) {
    return DeclaredReferences.byName(spec, declared);
  }

  /** Returns the part of a spec whose change replaces tasks. */
  private static ServiceSpec tasks(ServiceSpec spec) {
    return ServiceSpec.newBuilder()
        .setTask(ApplicationVersion.require(spec, ApplicationVersion.NONE).getTask())
        .setEndpoint(spec.getEndpoint())
        .build();
  }

  /** What the leader adds to a spec, such as a route's port, is no difference. */
  private static ServiceSpec asAdmitted(
      Snapshot state, Decision.Context context, Service service, ServiceSpec declared) {
    ServiceSpec stored = service.spec();
    if (ServiceSpecValidator.check(true, DeclaredSpecs.withPlaceholderIds(declared)).isPresent()) {
      return declared;
    }
    ServiceSpec spec =
        HostAddressValidator.withStoredAddresses(
            stored.getEndpoint().getPortsList(), RoutePorts.resolve(declared, stored, _ -> {}));
    var trial = SpecChange.ofDeclaration(state, context, Optional.of(service), spec);
    return PushedImageResolver.admit(trial).isPresent() ? spec : trial.spec();
  }
}
