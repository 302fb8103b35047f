package dev.swarm.core.auth.permission;

import com.google.protobuf.Message;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.AutoRebalance;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.model.spec.LabelScope;
import dev.swarm.core.model.spec.MultipleWriters;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.VolumeBackupLabel;
import dev.swarm.core.model.spec.VolumeKind;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.VolumeAccessMode;
import docker.swarmkit.v1.VolumeSpec;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The fields and values that a deployer may set, whatever the state of the cluster. Each method
 * returns the settings that need a grant. It quotes no value that could be secret.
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
          NetworkAttachmentConfig: target aliases driver_attachment_opts;
          ContainerSpec: image labels command args hostname env dir user groups privileges init tty
            open_stdin read_only stop_signal mounts stop_grace_period pull_options secrets configs
            hosts dns_config healthcheck pidsLimit capability_add capability_drop ulimits oom_score_adj sysctls;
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
          VolumeSpec: annotations group driver access_mode secrets AccessibilityRequirements
            capacity_range availability disk_name;
          VolumeAccessMode: scope sharing mount;
          VolumeAccessMode.MountVolume: fs_type mount_flags;
          VolumeSecret: key secret;
          TopologyRequirement: requisite preferred;
          Topology: segments;
          CapacityRange: required_bytes limit_bytes;
          SecretSpec: annotations data templating driver;
          ConfigSpec: annotations data templating;
          Driver: name options;
          Duration: seconds nanos;
          BoolValue: value;
          Int64Value: value;
          """);

  private static final Set<String> SERVICE_LABELS =
      Stream.concat(
              Stream.of(ContainerOption.values())
                  .flatMap(option -> Stream.of(option.label(), option.deferredLabel())),
              Stream.of(
                  HostAddresses.LABEL,
                  DomainRoute.LABEL,
                  PlacementRules.WITH_LABEL,
                  PlacementRules.CONFLICTS_LABEL,
                  Sidecar.OWNER_LABEL,
                  Sidecar.SHARES_LABEL,
                  OnDisconnect.LABEL,
                  AnonymousVolumePolicy.LABEL,
                  AutoRebalance.LABEL,
                  CanaryPolicy.COUNT_LABEL,
                  CanaryPolicy.PROMOTE_LABEL,
                  Schedule.LABEL,
                  Schedule.TIME_ZONE_LABEL,
                  Schedule.OVERLAP_LABEL,
                  Schedule.DEADLINE_LABEL,
                  Schedule.TIME_LIMIT_LABEL,
                  Schedule.SUSPENDED_LABEL,
                  MultipleWriters.LABEL,
                  RescheduleDelay.LABEL))
          .collect(Collectors.toUnmodifiableSet());

  /** A container has these anyway, so a service can only add them back after dropping all. */
  private static final Set<String> CAPABILITIES =
      Set.of("CHOWN", "DAC_OVERRIDE", "FOWNER", "KILL", "NET_BIND_SERVICE", "SETGID", "SETUID");

  private static final Set<String> ULIMITS = Set.of("nofile", "nproc");

  private SpecRules() {}

  static Stream<Setting> of(ServiceSpec spec) {
    ContainerSpec container = spec.getTask().getContainer();
    String stack = StackLabel.of(spec.getAnnotations());
    Map<String, String> labels = spec.getAnnotations().getLabelsMap();
    // The type comes first, because it explains a bind mount better than its options do.
    return all(
        container.getMountsList().stream().flatMap(mount -> of(mount, stack)),
        ALLOWED.others(spec).map(Setting::ofField),
        labels(
            LabelScope.SERVICE,
            "deploy.labels",
            "annotations.labels",
            reserved(labels, stack).filter(key -> !RouteOption.isLabel(key)),
            SERVICE_LABELS),
        labels(
            LabelScope.CONTAINER,
            "labels",
            "task.container.labels",
            reserved(container.getLabelsMap(), stack),
            Set.of()),
        Stream.of(ContainerOption.values())
            .flatMap(option -> option.in(labels).stream().flatMap(entry -> of(option, entry))),
        other(
            "networks.driver_opts",
            "task.networks.driver_attachment_opts",
            spec.getTask().getNetworksList().stream()
                .flatMap(network -> network.getDriverAttachmentOptsMap().keySet().stream()),
            Set.of(FixedAddress.OPTION)),
        other(
            "cap_add",
            "task.container.capability_add",
            container.getCapabilityAddList().stream()
                .map(name -> name.toUpperCase(Locale.ROOT).replaceFirst("^CAP_", "")),
            CAPABILITIES),
        other(
            "ulimits",
            "task.container.ulimits",
            container.getUlimitsList().stream().map(ContainerSpec.Ulimit::getName),
            ULIMITS),
        other(
            "sysctls",
            "task.container.sysctls",
            container.getSysctlsMap().keySet().stream(),
            Set.of()),
        Stream.of(container.getOomScoreAdj())
            .filter(score -> score < 0)
            .map(score ->
                Setting.of("oom_score_adj", "task.container.oom_score_adj", score.toString())),
        // The engine runs other log drivers in the node's network, with the node's credentials.
        driver(
            "logging.driver",
            "logging.options",
            "task.log_driver",
            spec.getTask().getLogDriver(),
            Set.of("", "json-file", "local", "none"),
            Set.of("max-size", "max-file", "compress", "mode", "labels", "tag")));
  }

  private static Stream<Setting> of(ContainerOption option, String entry) {
    // An entry can hold a whole seccomp profile.
    String value = entry.contains("{") ? "" : entry;
    return option.privilegesOf(entry).stream()
        .sorted()
        .map(privilege ->
            Setting.of(privilege.name().toLowerCase(Locale.ROOT), option.label(), value));
  }

  private static Stream<Setting> of(Mount mount, String stack) {
    String field = "task.container.mounts";
    return all(
        mount.getType() == Mount.Type.BIND
            ? Stream.of(
                Setting.of(
                    "volumes",
                    field + ".type",
                    mount.getSource() + (mount.getReadonly() ? ":ro" : "")))
            : other(
                "volumes.type",
                field + ".type",
                Stream.of(mount.getType().name().toLowerCase(Locale.ROOT)),
                Set.of("volume", "tmpfs", "cluster")),
        labels(
            LabelScope.VOLUME,
            "volumes.labels",
            field + ".volume_options.labels",
            reserved(mount.getVolumeOptions().getLabelsMap(), stack),
            Set.of(VolumeKind.LABEL, VolumeBackupLabel.KEY)),
        volumeDriver(mount));
  }

  /**
   * A driver's options and mount flags can select any storage that the driver reaches. Their keys
   * differ from those of local volumes, whose options can mount a host path.
   */
  static Stream<Setting> of(VolumeSpec spec) {
    VolumeAccessMode.MountVolume mount = spec.getAccessMode().getMount();
    return all(
        driver(
            "cluster_volumes.driver",
            "cluster_volumes.driver_opts",
            "driver",
            spec.getDriver(),
            Set.of(),
            Set.of()),
        other(
            "cluster_volumes.mount_volume",
            "access_mode.mount",
            Stream.concat(Stream.of(mount.getFsType()), mount.getMountFlagsList().stream())
                .flatMap(flags -> Stream.of(flags.split(",")))
                .map(flag -> TextSplitter.pair(flag).key()),
            Set.of("", "ext4", "xfs", "noatime")),
        of(LabelScope.VOLUME, spec, spec.getAnnotations()));
  }

  /** A chosen VXLAN ID or subnet could be another network's. */
  static Stream<Setting> of(NetworkSpec spec) {
    return all(
        of(LabelScope.NETWORK, spec, spec.getAnnotations()),
        driver(
            "networks.ipam.driver",
            "networks.ipam.options",
            "ipam.driver",
            spec.getIpam().getDriver(),
            Set.of("", "default"),
            Set.of()),
        driver(
            "networks.driver",
            "networks.driver_opts",
            "driver_config",
            spec.getDriverConfig(),
            Set.of("", "overlay"),
            Set.of("encrypted", Network.MTU_OPTION)));
  }

  /** Templates are allowed, because they read only their own task's secrets and configs. */
  static Stream<Setting> of(Payload<?> payload) {
    return all(
        secretDriver(payload),
        of(
            LabelScope.SECRET_OR_CONFIG,
            switch (payload) {
              case dev.swarm.core.model.Secret secret -> secret.object().getSpec();
              case dev.swarm.core.model.Config config -> config.object().getSpec();
            },
            payload.annotations()));
  }

  /** A driver selects the value by the names and labels of the secret and of the service. */
  static Stream<Setting> secretDriver(Payload<?> payload) {
    return other(
        "secrets.driver", "driver.name", Stream.of(payload.driver().getName()), Set.of(""));
  }

  private static Stream<Setting> of(LabelScope scope, Message spec, Annotations object) {
    return all(
        ALLOWED.others(spec).map(Setting::ofField),
        labels(
            scope,
            "labels",
            "annotations.labels",
            reserved(object.getLabelsMap(), StackLabel.of(object)),
            Set.of(StackLabel.FORMER_KEY)));
  }

  /** The options of the driver {@code local} can mount any host path or device. */
  static Stream<Setting> volumeDriver(Mount mount) {
    return driver(
        "volumes.driver",
        "volumes.driver_opts",
        "task.container.mounts.volume_options.driver_config",
        mount.getVolumeOptions().getDriverConfig(),
        Set.of("", "local"),
        Set.of());
  }

  private static Stream<String> reserved(Map<String, String> labels, String stack) {
    return labels.keySet().stream()
        .filter(key ->
            key.startsWith("dev.swarm.")
                || key.startsWith("com.docker.swarm.")
                || (key.equals(StackLabel.KEY) && !stack.equals(labels.get(key))));
  }

  private static Stream<Setting> driver(
      String nameKey,
      String optionsKey,
      String field,
      Driver driver,
      Set<String> names,
      Set<String> options) {
    return all(
        other(nameKey, field + ".name", Stream.of(driver.getName()), names),
        other(optionsKey, field + ".options", driver.getOptionsMap().keySet().stream(), options));
  }

  private static Stream<Setting> other(
      String key, String field, Stream<String> values, Set<String> allowed) {
    return values
        .filter(value -> !allowed.contains(value))
        .map(value -> Setting.of(key, field, value));
  }

  private static Stream<Setting> labels(
      LabelScope scope, String key, String field, Stream<String> labels, Set<String> allowed) {
    return labels
        .filter(label -> !allowed.contains(label))
        .map(label -> Setting.ofLabel(scope, key, field, label));
  }

  @SafeVarargs
  static Stream<Setting> all(Stream<Setting>... parts) {
    Stream<Setting> all = Stream.empty();
    for (Stream<Setting> part : parts) {
      all = Stream.concat(all, part);
    }
    return all;
  }
}
