package dev.swarm.core.control.csi;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.CapacityRange;
import docker.swarmkit.v1.VolumeAccessMode;
import docker.swarmkit.v1.VolumeSecret;
import docker.swarmkit.v1.VolumeSpec;
import java.util.Optional;
import java.util.regex.Pattern;

/** Validates the spec of a cluster volume, whatever the state of the cluster. */
final class ClusterVolumeSpecValidator {
  private static final int SPEC_BYTES_MAX = 64 << 10;

  /** CSI allows 128 bytes for a name. */
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,127}");

  private ClusterVolumeSpecValidator() {}

  static Optional<Rejection> check(VolumeSpec spec) {
    CapacityRange size = spec.getCapacityRange();
    return Checks.size(spec, SPEC_BYTES_MAX, "spec of the cluster volume")
        .or(() -> name("name", spec.getAnnotations().getName()))
        .or(() -> spec.getDiskName().isEmpty() ? Checks.OK : name("disk name", spec.getDiskName()))
        .or(() -> spec.getGroup().isEmpty() ? Checks.OK : name("group", spec.getGroup()))
        .or(() ->
            Checks.refuseIf(
                spec.getDriver().getName().isEmpty() || spec.getDriver().getName().equals("local"),
                "a cluster volume needs a CSI plugin as its driver"))
        .or(() -> access(spec.getAccessMode()))
        .or(() ->
            Checks.refuseIf(
                spec.getAvailability() == VolumeSpec.VolumeAvailability.UNRECOGNIZED,
                "the availability must be active, pause or drain"))
        .or(() ->
            Checks.refuseIf(
                size.getRequiredBytes() < 0
                    || size.getLimitBytes() < 0
                    || (size.getLimitBytes() > 0 && size.getLimitBytes() < size.getRequiredBytes()),
                "the required size must be from 0 to the size limit"))
        .or(() ->
            Checks.distinct(
                spec.getSecretsList().stream().map(VolumeSecret::getKey).toList(),
                key -> "two secrets of the cluster volume have the key '" + key + "'"));
  }

  private static Optional<Rejection> name(String what, String name) {
    return Checks.refuseIf(
        !NAME.matcher(name).matches(),
        "'%s' is not a valid %s for a cluster volume: use 1 to 128 letters, digits, -, _ and ., and begin with a letter or digit"
            .formatted(name, what));
  }

  private static Optional<Rejection> access(VolumeAccessMode mode) {
    if (mode.hasBlock()) {
      return Optional.of(
          Refuse.unimplemented(
              "block access to a cluster volume is not supported: use the access type mount"
                  + " (--type mount)"));
    }
    return Checks.refuseIf(
            !mode.hasMount(), "a cluster volume needs the access type mount (--type mount)")
        .or(() ->
            Checks.refuseIf(
                mode.getScope() == VolumeAccessMode.Scope.UNRECOGNIZED,
                "the scope must be single or multi"))
        .or(() ->
            Checks.refuseIf(
                mode.getSharing() == VolumeAccessMode.Sharing.UNRECOGNIZED,
                "the sharing must be none, readonly, onewriter or all"))
        .or(() ->
            Checks.refuseIf(
                mode.getScope() == VolumeAccessMode.Scope.MULTI_NODE
                    && mode.getSharing() == VolumeAccessMode.Sharing.NONE,
                "the scope multi needs the sharing readonly, onewriter or all"));
  }
}
