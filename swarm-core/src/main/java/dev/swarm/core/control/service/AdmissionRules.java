package dev.swarm.core.control.service;

import dev.swarm.core.base.constraint.ApplicationVersion;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.References;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.TaskLease;
import dev.swarm.core.progress.LiveCopies;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** The checks of a spec against the cluster state, which apply whatever the change's origin. */
final class AdmissionRules {
  /** In the order in which they run. A rule may also amend the spec, warn or add changes. */
  private static final List<Function<SpecChange, Optional<Rejection>>> RULES =
      List.of(
          AdmissionRules::identity,
          TaskLimitAdmission::check,
          RestrictionLabelAdmission::check,
          AdmissionRules::rollbackHasCopies,
          PushedImageResolver::admit,
          ClusterVolumeAdmission::check,
          amendment(KeptAccess::apply),
          RotatedSecrets::keepCurrent,
          amendment(AdmissionRules::applyOnDisconnect),
          change -> References.check(change.spec(), change.state()),
          change -> CanaryLabelValidator.check(change.oldId(), change.spec(), change.state()),
          change -> SchedulingLabelValidator.check(change.spec(), change.state()),
          ScheduleValidator::checkLevel,
          SidecarAdmission::check,
          LifecycleHookAdmission::check,
          DomainAdmission::check,
          AccessAdmission::check,
          HostPathAdmission::check,
          PathConstraintAdmission::check,
          HostPathAdmission::checkBackupLabel,
          amendment(JobLogin::inherit),
          amendment(ProjectControl::keepLeftTag),
          amendment(AddedVolumeAdmission::apply),
          VolumeDriverAdmission::check,
          SecondWriterAdmission::check,
          RenamedWriterAdmission::check,
          VolumeAdmission::check);

  private AdmissionRules() {}

  /** Runs the rules until one rejects the change. */
  static Optional<Rejection> check(SpecChange change) {
    return Checks.each(RULES, rule -> rule.apply(change));
  }

  /** Returns a rule for a step that only amends the change, and never rejects it. */
  private static Function<SpecChange, Optional<Rejection>> amendment(Consumer<SpecChange> step) {
    return change -> {
      step.accept(change);
      return Checks.OK;
    };
  }

  private static Optional<Rejection> identity(SpecChange change) {
    if (change.old().isPresent()) {
      return unchangeable(change.old().get().spec(), change.spec());
    }
    String name = change.spec().getAnnotations().getName();
    return change
        .state()
        .serviceNamed(name)
        .map(service ->
            Refuse.exists(
                "name conflicts with an existing object: service %s already exists"
                    .formatted(name)));
  }

  /**
   * A task keeps the labels that it was created with, so a change of this label needs new tasks.
   */
  private static void applyOnDisconnect(SpecChange change) {
    ServiceSpec spec = change.spec();
    ServiceSpec old = change.old().map(Service::spec).orElse(spec);
    long restarts = old.getTask().getForceUpdate();
    if (!change.origin().isRollback()
        && spec.getTask().getForceUpdate() == restarts
        && !stopAlike(spec.getAnnotations(), old.getAnnotations())) {
      change.amend(
          spec.toBuilder()
              .setTask(spec.getTask().toBuilder().setForceUpdate(restarts + 1))
              .build());
    }
  }

  private static boolean stopAlike(Annotations one, Annotations other) {
    return OnDisconnect.of(one).equals(OnDisconnect.of(other))
        && TaskLease.configured(one).equals(TaskLease.configured(other));
  }

  /** After an application's rollback, the previous spec belongs to the version that has gone. */
  private static Optional<Rejection> rollbackHasCopies(SpecChange change) {
    long required = ApplicationVersion.requiredBy(change.spec().getTask());
    if (!change.origin().isRollback()
        || required == ApplicationVersion.NONE
        || LiveCopies.anyHas(change.state(), version -> version >= required)) {
      return Checks.OK;
    }
    return Optional.of(
        Refuse.precondition(
            "the previous spec needs application version %d, which no live node has"
                .formatted(required)));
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
}
