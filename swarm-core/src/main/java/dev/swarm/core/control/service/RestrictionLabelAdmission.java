package dev.swarm.core.control.service;

import dev.swarm.core.base.text.Nearest;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Rejects a request that adds a misplaced or misspelled label whose purpose is to restrict the
 * service. A service that has such a label already keeps it, with a warning.
 */
final class RestrictionLabelAdmission {
  private static final int TYPOS_MAX = 4;

  private static final List<Restriction> RESTRICTIONS =
      List.of(
          new Restriction(
              HostAddresses.LABEL,
              "publish",
              HostAddresses.ALL,
              "its ports would open on all addresses"),
          new Restriction(
              OnDisconnect.LABEL, "disconnect", "run", "a replica could have two instances"));

  /**
   * A service label that restricts the service.
   *
   * @param word occurs in no other {@code dev.swarm} label
   * @param unrestricted the value that asks for the default behavior
   */
  private record Restriction(String label, String word, String unrestricted, String harm) {
    boolean isMeantBy(String key) {
      String lower = key.toLowerCase(Locale.ROOT);
      return (lower.startsWith("dev.swarm.") && lower.contains(word))
          || Nearest.isWithin(lower, label, TYPOS_MAX);
    }
  }

  private record Mistake(String key, String place) {}

  private RestrictionLabelAdmission() {}

  static Optional<Rejection> check(SpecChange change) {
    return change.origin().isRequested()
        ? Checks.each(RESTRICTIONS, restriction -> check(change, restriction))
        : Checks.OK;
  }

  private static Optional<Rejection> check(SpecChange change, Restriction restriction) {
    Map<String, Map<String, String>> before = labelsByPlace(change.storedSpec());
    return mistakes(change.spec(), restriction).stream()
        .filter(
            mistake -> !before.getOrDefault(mistake.place(), Map.of()).containsKey(mistake.key()))
        .findFirst()
        .map(mistake -> refusal(mistake, restriction));
  }

  private static Rejection refusal(Mistake mistake, Restriction restriction) {
    return Refuse.invalid(
        Printable.of(
            ("the label %s has no effect on %s, so %s: remove it, and set %s on the service"
                    + " (deploy.labels, or --label)")
                .formatted(
                    HostPort.excerpt(mistake.key()),
                    mistake.place(),
                    restriction.harm(),
                    restriction.label())));
  }

  /** Finds the labels that ask for a value of the restriction that is not in effect. */
  private static List<Mistake> mistakes(ServiceSpec spec, Restriction restriction) {
    String applied = spec.getAnnotations().getLabelsMap().get(restriction.label());
    List<Mistake> mistakes = new ArrayList<>();
    labelsByPlace(spec)
        .forEach((place, labels) ->
            labels.forEach((key, value) -> {
              if (restriction.isMeantBy(key)
                  && !value.equals(applied)
                  && !value.equals(restriction.unrestricted())) {
                mistakes.add(new Mistake(key, place));
              }
            }));
    return mistakes;
  }

  private static Map<String, Map<String, String>> labelsByPlace(ServiceSpec spec) {
    ContainerSpec container = spec.getTask().getContainer();
    Map<String, Map<String, String>> places = new LinkedHashMap<>();
    places.put("the service", spec.getAnnotations().getLabelsMap());
    places.put("the service's containers", container.getLabelsMap());
    for (Mount mount : container.getMountsList()) {
      places.put("the volume at " + mount.getTarget(), mount.getVolumeOptions().getLabelsMap());
    }
    return places;
  }
}
