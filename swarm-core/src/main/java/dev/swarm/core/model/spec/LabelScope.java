package dev.swarm.core.model.spec;

import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.base.text.Nearest;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.net.HostPort;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The table of all {@code dev.swarm} labels, by the kind of object on which they take effect. */
public enum LabelScope {
  SERVICE("the service (deploy.labels, or --label)"),
  CONTAINER("the service's containers (labels, or --container-label)"),
  VOLUME("a volume"),
  NETWORK("a network"),
  SECRET_OR_CONFIG("a secret or config"),
  NODE("a node"),
  SWARM("the swarm, with a flag of 'swarm update'");

  private static final String PREFIX = "dev.swarm.";
  private static final int WARNINGS_MAX = 10;

  /** Swarm writes these labels itself, so they are neither reported nor suggested. */
  private static final Set<String> INTERNAL =
      Stream.concat(
              Stream.of(ContainerOption.values()).map(ContainerOption::deferredLabel),
              Stream.of(
                  KeptMounts.LABEL,
                  SeatLabel.KEY,
                  StackLabel.FORMER_KEY,
                  TaskLease.LABEL,
                  UpgradePin.LABEL,
                  "dev.swarm.backup.helper",
                  "dev.swarm.volume-holder",
                  "dev.swarm.held-name",
                  "dev.swarm.needs-readmission",
                  "dev.swarm.network.driver",
                  "dev.swarm.network.id",
                  "dev.swarm.node.id",
                  "dev.swarm.proxy",
                  "dev.swarm.replaced-by",
                  "dev.swarm.volume.staging"))
          .collect(Collectors.toUnmodifiableSet());

  private final String description;

  LabelScope(String description) {
    this.description = description;
  }

  private Stream<String> labels() {
    return switch (this) {
      case SERVICE ->
          Stream.of(
                  Stream.of(ContainerOption.values()).map(ContainerOption::label),
                  Schedule.LABELS.stream(),
                  Stream.of(RouteOption.values()).map(RouteOption::label),
                  Stream.of(
                      AnonymousVolumePolicy.LABEL,
                      AutoRebalance.LABEL,
                      BackupPathsLabel.KEY,
                      CanaryPolicy.COUNT_LABEL,
                      CanaryPolicy.PROMOTE_LABEL,
                      DomainRoute.LABEL,
                      EmbeddedService.SHARDED,
                      HostAddresses.LABEL,
                      LeaveVolumes.LABEL,
                      MoveVolumes.LABEL,
                      MultipleWriters.LABEL,
                      OnDisconnect.LABEL,
                      PlacementRules.CONFLICTS_LABEL,
                      PlacementRules.WITH_LABEL,
                      ReadOnlySocket.LABEL,
                      RescheduleDelay.LABEL,
                      Sidecar.OWNER_LABEL,
                      Sidecar.SHARES_LABEL,
                      SystemService.LABEL))
              .flatMap(Function.identity());
      case CONTAINER ->
          Stream.of(BackupPathsLabel.KEY, ReadOnlySocket.LABEL, ReadOnlySocket.OPT_OUT_LABEL);
      case VOLUME -> Stream.of(VolumeBackupLabel.KEY, VolumeKind.LABEL);
      case SWARM ->
          Stream.concat(
              Stream.of(RescheduleDelay.LABEL, DataPathEncryption.LABEL),
              Stream.of(ImagePrunePolicy.Setting.values()).map(ImagePrunePolicy.Setting::label));
      case NODE -> Stream.of(LeaveVolumes.LABEL);
      case NETWORK, SECRET_OR_CONFIG -> Stream.empty();
    };
  }

  /** The admission of routes checks the names of their options. */
  boolean accepts(String key) {
    return INTERNAL.contains(key)
        || (this == SERVICE && DomainRoute.isRouteLabel(key))
        || (this == SWARM && key.startsWith(AdviceLabels.DISMISSED))
        || labels().anyMatch(key::equals);
  }

  /** Warns of the unknown and misplaced labels of a service, its containers and its volumes. */
  public static List<String> warnings(ServiceSpec spec) {
    String service = "service " + spec.getAnnotations().getName();
    ContainerSpec container = spec.getTask().getContainer();
    List<String> warnings =
        new ArrayList<>(SERVICE.warnings(service, spec.getAnnotations().getLabelsMap()));
    warnings.addAll(CONTAINER.warnings("the containers of " + service, container.getLabelsMap()));
    container.getMountsList().stream()
        .flatMap(mount ->
            VOLUME
                .warnings(
                    "the volume at " + mount.getTarget() + " of " + service,
                    mount.getVolumeOptions().getLabelsMap())
                .stream())
        .limit(WARNINGS_MAX)
        .forEach(warnings::add);
    return warnings;
  }

  /** Warns of the unknown and misplaced labels of an object, such as "network front". */
  public List<String> warnings(String object, Map<String, String> labels) {
    return labels.keySet().stream()
        .filter(this::ignores)
        .sorted()
        .limit(WARNINGS_MAX)
        .map(key ->
            Printable.of(
                "the label %s has no effect on %s: %s"
                    .formatted(HostPort.excerpt(key), object, remedy(key))))
        .toList();
  }

  private boolean ignores(String key) {
    return key.startsWith(PREFIX) && !accepts(key);
  }

  /** Says where a known label belongs, or how it is spelled; empty if neither is wrong. */
  public Optional<String> correction(String key) {
    boolean isMistake =
        ignores(key) && (scopeOf(key).isPresent() || Nearest.isTypo(key, nearest(key)));
    return isMistake ? Optional.of(remedy(key)) : Optional.empty();
  }

  private String remedy(String key) {
    return scopeOf(key)
        .map(scope -> "set it on " + scope.description)
        .orElseGet(() -> suggestion(key));
  }

  private static String nearest(String key) {
    return Nearest.to(key, Stream.of(values()).flatMap(LabelScope::labels).toList());
  }

  private String suggestion(String key) {
    String nearest = nearest(key);
    return accepts(nearest)
        ? "did you mean %s?".formatted(nearest)
        : "did you mean %s on %s?".formatted(nearest, scopeOf(nearest).orElseThrow().description);
  }

  static Optional<LabelScope> scopeOf(String key) {
    return Stream.of(values()).filter(scope -> scope.accepts(key)).findFirst();
  }
}
