package dev.swarm.core.control.service;

import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.template.TaskContext;
import dev.swarm.core.base.template.TemplateError;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.HealthConfig;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.SecretReference;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Validates a container spec. */
final class ContainerSpecValidator {
  private static final Duration HEALTH_DURATION_MIN = Duration.ofMillis(1);
  private static final Pattern ABSOLUTE = Pattern.compile("(?s)/.*|[a-zA-Z]:[\\\\/].*|\\\\\\\\.*");

  private static final Pattern REPLICA_TEMPLATE =
      Pattern.compile("\\{\\{ *\\.(Service\\.Name|Task\\.Slot) *}}");

  private ContainerSpecValidator() {}

  static Optional<Rejection> check(SpecFieldChange<ContainerSpec> container) {
    return container
        .check(ContainerSpec::getImage, image -> ImageReference.flaw(image).map(Refuse::invalid))
        .or(() ->
            container.check(
                ContainerSpec::getStopGracePeriod,
                period -> Checks.duration(period, "stop-grace-period")))
        .or(() -> container.checkEach(ContainerSpec::getEnvList, ContainerSpecValidator::env))
        .or(() -> container.checkEach(ContainerSpec::getMountsList, ContainerSpecValidator::mount))
        .or(() ->
            container.check(ContainerSpec::getMountsList, ContainerSpecValidator::distinctMounts))
        .or(() -> container.check(ContainerSpec::getHealthcheck, ContainerSpecValidator::health))
        .or(() -> container.check(ContainerSpec::getSecretsList, ContainerSpecValidator::secrets))
        .or(() -> container.check(ContainerSpec::getConfigsList, ContainerSpecValidator::configs))
        .or(() -> credentialSpec(container.requested()));
  }

  /** Checks that the spec's templates can be rendered for a task of {@code service}. */
  static Optional<Rejection> templates(ContainerSpec container, Annotations service) {
    try {
      TaskContext.sample(service).expand(container);
      return Checks.OK;
    } catch (TemplateError e) {
      return Checks.refuseIf(true, String.valueOf(e.getMessage()));
    }
  }

  private static Optional<Rejection> env(String entry) {
    return Checks.refuseIf(
        entry.isEmpty() || entry.startsWith("="),
        "an environment entry has no name: write NAME=value");
  }

  private static Optional<Rejection> mount(Mount mount) {
    String target = mount.getTarget();
    return Checks.refuseIf(target.isEmpty(), "a mount needs a target")
        .or(
            () -> // a template is only expanded on the node
            Checks.refuseIf(
                    !target.contains("{{") && !ABSOLUTE.matcher(target).matches(),
                    "mount target '" + target + "' must be an absolute path"))
        .or(() -> source(mount));
  }

  private static Optional<Rejection> source(Mount mount) {
    return switch (mount.getType()) {
      case BIND, NPIPE ->
          Checks.refuseIf(
              mount.getSource().isEmpty(),
              "the mount at '" + mount.getTarget() + "' needs a source");
      case VOLUME -> Checks.OK;
      case TMPFS ->
          Checks.refuseIf(
              !mount.getSource().isEmpty(),
              "the tmpfs mount at '" + mount.getTarget() + "' cannot have a source");
      case IMAGE ->
          ImageReference.flaw(mount.getSource())
              .map(problem ->
                  Refuse.invalid("the image mount at '" + mount.getTarget() + "': " + problem));
      case CLUSTER -> clusterSource(mount);
      case UNRECOGNIZED ->
          Checks.refuseIf(
              true, "a mount must be of type bind, volume, tmpfs, image, npipe or cluster");
    };
  }

  /** The scheduler needs the volume's name before the task has a node. */
  private static Optional<Rejection> clusterSource(Mount mount) {
    String what = "the cluster mount at '" + mount.getTarget() + "'";
    return Checks.refuseIf(mount.getSource().isEmpty(), what + " needs a source")
        .or(() ->
            Checks.refuseIf(
                REPLICA_TEMPLATE.matcher(mount.getSource()).replaceAll("").contains("{{"),
                what + " can use only the templates {{.Service.Name}} and {{.Task.Slot}}"))
        .or(() ->
            Checks.refuseIf(
                mount.hasVolumeOptions() || mount.hasBindOptions() || mount.hasTmpfsOptions(),
                what + " cannot have volume, bind or tmpfs options"));
  }

  private static Optional<Rejection> distinctMounts(List<Mount> mounts) {
    return Checks.distinct(
        mounts.stream().map(Mount::getTarget).toList(),
        target -> "two mounts have the target '" + target + "'");
  }

  private static Optional<Rejection> health(HealthConfig health) {
    return period(health.getInterval(), "health-interval")
        .or(() -> period(health.getTimeout(), "health-timeout"))
        .or(() -> period(health.getStartPeriod(), "health-start-period"))
        .or(() -> period(health.getStartInterval(), "health-start-interval"))
        .or(() -> Checks.refuseIf(health.getRetries() < 0, "health-retries cannot be negative"));
  }

  private static Optional<Rejection> period(com.google.protobuf.Duration period, String what) {
    return Checks.durationAtLeast(period, HEALTH_DURATION_MIN, "1ms", what);
  }

  static Optional<Rejection> secrets(List<SecretReference> secrets) {
    return Checks.each(secrets, ContainerSpecValidator::secret)
        .or(() ->
            Checks.distinct(
                secrets.stream().map(s -> s.getFile().getName()).toList(),
                target -> "two secrets have the target '" + target + "'"));
  }

  private static Optional<Rejection> secret(SecretReference secret) {
    return reference(
        "secret",
        secret.getSecretId(),
        secret.getSecretName(),
        secret.hasFile() && !secret.getFile().getName().isEmpty());
  }

  static Optional<Rejection> configs(List<ConfigReference> configs) {
    return Checks.each(configs, ContainerSpecValidator::config)
        .or(() ->
            Checks.distinct(
                configs.stream()
                    .filter(ConfigReference::hasFile)
                    .map(c -> c.getFile().getName())
                    .toList(),
                target -> "two configs have the target '" + target + "'"));
  }

  private static Optional<Rejection> config(ConfigReference config) {
    return reference(
        "config",
        config.getConfigId(),
        config.getConfigName(),
        config.hasRuntime() || (config.hasFile() && !config.getFile().getName().isEmpty()));
  }

  private static Optional<Rejection> reference(
      String what, String id, String name, boolean target) {
    return Checks.refuseIf(
            id.isEmpty() || name.isEmpty(), "a " + what + " reference needs both an ID and a name")
        .or(() -> Checks.refuseIf(!target, "%s '%s' needs a target".formatted(what, name)));
  }

  private static Optional<Rejection> credentialSpec(ContainerSpec container) {
    String config = container.getPrivileges().getCredentialSpec().getConfig();
    return Checks.refuseIf(
        !config.isEmpty()
            && container.getConfigsList().stream()
                .noneMatch(c -> c.hasRuntime() && c.getConfigId().equals(config)),
        "the credential spec uses config '%s': add that config to the service's configs with a Runtime target instead of a file"
            .formatted(config));
  }
}
