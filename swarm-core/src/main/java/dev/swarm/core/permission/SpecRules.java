package dev.swarm.core.permission;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.Payload;
import dev.swarm.core.spec.AutoRebalance;
import dev.swarm.core.spec.CanaryPolicy;
import dev.swarm.core.spec.ContainerOption;
import dev.swarm.core.spec.HostAddresses;
import dev.swarm.core.spec.OnDisconnect;
import dev.swarm.core.spec.PlacementRules;
import dev.swarm.core.spec.RescheduleDelay;
import dev.swarm.core.spec.Schedule;
import dev.swarm.core.spec.StackLabel;
import dev.swarm.core.spec.VolumeKind;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The fields and values that a deployer may set, whatever the state of the cluster. Each method
 * describes the first setting that is not allowed. It quotes no value that could be secret.
 */
final class SpecRules {
  private static final FieldList ALLOWED =
      new FieldList(
          """
          ServiceSpec: annotations task replicated global replicated_job global_job update rollback
            endpoint;
          Annotations: name labels;
          ReplicatedService: replicas;
          ReplicatedJob: max_concurrent total_completions;
          UpdateConfig: parallelism delay failure_action monitor max_failure_ratio order;
          EndpointSpec: mode ports;
          PortConfig: name protocol target_port published_port publish_mode host_ip;
          TaskSpec: container resources restart placement log_driver networks force_update;
          ResourceRequirements: limits reservations swap_bytes memory_swappiness;
          Resources: nano_cpus memory_bytes;
          RestartPolicy: condition delay max_attempts window;
          Placement: constraints preferences platforms max_replicas;
          PlacementPreference: spread;
          SpreadOver: spread_descriptor;
          Platform: architecture os;
          NetworkAttachmentConfig: target aliases;
          ContainerSpec: image labels command args hostname env dir user groups privileges init tty
            open_stdin read_only stop_signal mounts stop_grace_period pull_options secrets configs
            hosts dns_config healthcheck pidsLimit capability_add capability_drop ulimits
            oom_score_adj;
          ContainerSpec.PullOptions: registry_auth;
          ContainerSpec.DNSConfig: nameservers search options;
          ContainerSpec.Ulimit: name soft hard;
          Privileges: no_new_privileges;
          HealthConfig: test interval timeout retries start_period start_interval;
          Mount: type source target readonly consistency volume_options tmpfs_options;
          Mount.VolumeOptions: nocopy labels driver_config subpath;
          Mount.TmpfsOptions: size_bytes mode;
          SecretReference: secret_id secret_name file;
          ConfigReference: config_id config_name file;
          FileTarget: name uid gid mode;
          NetworkSpec: annotations driver_config ipv6_enabled internal attachable ipam;
          IPAMOptions: driver;
          SecretSpec: annotations data templating;
          ConfigSpec: annotations data templating;
          Driver: name options;
          Duration: seconds nanos;
          BoolValue: value;
          Int64Value: value;
          """);

  private static final Set<String> SERVICE_LABELS =
      Set.of(
          ContainerOption.SHM_SIZE.label(),
          ContainerOption.SHM_SIZE.deferredLabel(),
          ContainerOption.SECURITY_OPT.label(),
          ContainerOption.SECURITY_OPT.deferredLabel(),
          HostAddresses.LABEL,
          PlacementRules.WITH_LABEL,
          PlacementRules.CONFLICTS_LABEL,
          OnDisconnect.LABEL,
          AutoRebalance.LABEL,
          CanaryPolicy.COUNT_LABEL,
          CanaryPolicy.PROMOTE_LABEL,
          Schedule.LABEL,
          Schedule.TIME_ZONE_LABEL,
          Schedule.OVERLAP_LABEL,
          Schedule.DEADLINE_LABEL,
          Schedule.TIME_LIMIT_LABEL,
          Schedule.SUSPENDED_LABEL,
          RescheduleDelay.LABEL);

  /** A container has these anyway, so a service can only add them back after dropping all. */
  private static final Set<String> CAPABILITIES =
      Set.of("CHOWN", "DAC_OVERRIDE", "FOWNER", "KILL", "NET_BIND_SERVICE", "SETGID", "SETUID");

  private static final Set<String> ULIMITS = Set.of("nofile", "nproc");

  private SpecRules() {}

  static Optional<String> of(ServiceSpec spec) {
    TaskSpec task = spec.getTask();
    ContainerSpec container = task.getContainer();
    String stack = StackLabel.of(spec.getAnnotations());
    Map<String, String> labels = spec.getAnnotations().getLabelsMap();
    // The type comes first, because it explains a bind mount better than its options do.
    return container.getMountsList().stream()
        .flatMap(mount -> of(mount, stack).stream())
        .findFirst()
        .or(() -> ALLOWED.firstOther(spec))
        .or(() -> labels("annotations", labels, stack, SERVICE_LABELS))
        .or(() -> labels("task.container", container.getLabelsMap(), stack, Set.of()))
        .or(
            () ->
                when(
                    !ContainerOption.privilegesIn(labels).isEmpty(),
                    "annotations.labels (" + ContainerOption.SECURITY_OPT.label() + ")"))
        .or(
            () ->
                other(
                    "task.container.capability_add",
                    container.getCapabilityAddList().stream()
                        .map(name -> name.toUpperCase(Locale.ROOT).replaceFirst("^CAP_", "")),
                    CAPABILITIES))
        .or(
            () ->
                other(
                    "task.container.ulimits",
                    container.getUlimitsList().stream().map(ContainerSpec.Ulimit::getName),
                    ULIMITS))
        .or(() -> when(container.getOomScoreAdj() < 0, "task.container.oom_score_adj (below 0)"))
        // The engine runs other log drivers in the node's network, with the node's credentials.
        .or(
            () ->
                driver(
                    "task.log_driver",
                    task.getLogDriver(),
                    Set.of("", "json-file", "local", "none"),
                    Set.of("max-size", "max-file", "compress", "mode", "labels", "tag")));
  }

  private static Optional<String> of(Mount mount, String stack) {
    String field = "task.container.mounts";
    Mount.VolumeOptions options = mount.getVolumeOptions();
    return other(field + ".type", Stream.of(mount.getType().name()), Set.of("VOLUME", "TMPFS"))
        .or(
            () ->
                labels(
                    field + ".volume_options",
                    options.getLabelsMap(),
                    stack,
                    Set.of(VolumeKind.LABEL)))
        .or(() -> volumeDriver(mount));
  }

  /** The options of the driver {@code local} can mount any host path or device. */
  static Optional<String> volumeDriver(Mount mount) {
    return driver(
        "task.container.mounts.volume_options.driver_config",
        mount.getVolumeOptions().getDriverConfig(),
        Set.of("", "local"),
        Set.of());
  }

  /** A chosen VXLAN ID or subnet could be another network's. */
  static Optional<String> of(NetworkSpec spec) {
    return ALLOWED
        .firstOther(spec)
        .or(() -> labels(spec.getAnnotations()))
        .or(
            () ->
                driver("ipam.driver", spec.getIpam().getDriver(), Set.of("", "default"), Set.of()))
        .or(
            () ->
                driver(
                    "driver_config",
                    spec.getDriverConfig(),
                    Set.of("", "overlay"),
                    Set.of("encrypted", Network.MTU_OPTION)));
  }

  /** Templates are allowed, because they read only their own task's secrets and configs. */
  static Optional<String> of(Payload<?> payload) {
    return ALLOWED
        .firstOther(
            switch (payload) {
              case dev.swarm.core.model.Secret secret -> secret.object().getSpec();
              case dev.swarm.core.model.Config config -> config.object().getSpec();
            })
        .or(() -> labels(payload.annotations()));
  }

  private static Optional<String> labels(Annotations object) {
    return labels("annotations", object.getLabelsMap(), StackLabel.of(object), Set.of());
  }

  private static Optional<String> labels(
      String owner, Map<String, String> labels, String stack, Set<String> allowed) {
    return other(
        owner + ".labels",
        labels.keySet().stream()
            .filter(
                key ->
                    key.startsWith("dev.swarm.")
                        || key.startsWith("com.docker.swarm.")
                        || (key.equals(StackLabel.KEY) && !stack.equals(labels.get(key)))),
        allowed);
  }

  private static Optional<String> driver(
      String field, Driver driver, Set<String> names, Set<String> options) {
    return other(field + ".name", Stream.of(driver.getName()), names)
        .or(() -> other(field + ".options", driver.getOptionsMap().keySet().stream(), options));
  }

  private static Optional<String> other(String field, Stream<String> values, Set<String> allowed) {
    return values
        .filter(value -> !allowed.contains(value))
        .findFirst()
        .map(value -> field + " (" + value + ")");
  }

  private static Optional<String> when(boolean condition, String setting) {
    return condition ? Optional.of(setting) : Optional.empty();
  }
}
