package dev.swarm.core.control;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the secrets, configs and networks that a spec refers to. */
public final class References {
  private static final Set<String> PREDEFINED = Set.of("host", "bridge", "none");

  private static final int USERS_NAMED_MAX = 10;

  private References() {}

  /** Checks that every secret, config and network of the service exists. */
  public static Optional<Rejection> check(ServiceSpec spec, Snapshot snapshot) {
    return secrets(spec.getTask(), snapshot)
        .or(() -> configs(spec.getTask(), snapshot))
        .or(() -> Checks.each(networks(spec).toList(), target -> network(target, snapshot)));
  }

  private static Optional<Rejection> secrets(TaskSpec task, Snapshot snapshot) {
    return missing(
        "secret",
        TaskFiles.secrets(task).stream()
            .filter(r -> !named(snapshot.secrets().find(r.getSecretId()), r.getSecretName()))
            .map(r -> r.getSecretName())
            .toList());
  }

  private static Optional<Rejection> configs(TaskSpec task, Snapshot snapshot) {
    return missing(
        "config",
        TaskFiles.configs(task).stream()
            .filter(r -> !named(snapshot.configs().find(r.getConfigId()), r.getConfigName()))
            .map(r -> r.getConfigName())
            .toList());
  }

  /** Every version of a secret or config matches its original name and its numbered name. */
  private static boolean named(Optional<? extends Payload<?>> found, String wanted) {
    return found.isPresent()
        && (found.get().originalName().equals(wanted) || found.get().versionName().equals(wanted));
  }

  private static Optional<Rejection> missing(String what, List<String> names) {
    return Checks.refuseIf(
        !names.isEmpty(),
        "%s not found: %s: create it first"
            .formatted(names.size() == 1 ? what : what + "s", String.join(", ", names)));
  }

  private static Optional<Rejection> network(String target, Snapshot snapshot) {
    Optional<Network> found = Networks.find(target, snapshot);
    if (found.isPresent()) {
      return Checks.refuseIf(
          found.get().object().getSpec().getIngress(),
          "a service cannot be attached to the ingress network '%s': publish a port instead"
              .formatted(found.get().name()));
    }
    return Checks.refuseIf(
        !PREDEFINED.contains(target), "network '" + target + "' not found: create it first");
  }

  /**
   * Returns the names or IDs of a service's networks, including those in the deprecated
   * service-level field.
   */
  public static Stream<String> networks(ServiceSpec spec) {
    @SuppressWarnings("deprecation") // older clients still send them there
    List<NetworkAttachmentConfig> older = spec.getNetworksList();
    return Stream.concat(spec.getTask().getNetworksList().stream(), older.stream())
        .map(NetworkAttachmentConfig::getTarget);
  }

  public static boolean usesSecret(ServiceSpec spec, String id) {
    return TaskFiles.secrets(spec.getTask()).stream()
        .anyMatch(reference -> reference.getSecretId().equals(id));
  }

  public static boolean usesConfig(ServiceSpec spec, String id) {
    return TaskFiles.configs(spec.getTask()).stream()
        .anyMatch(reference -> reference.getConfigId().equals(id));
  }

  /**
   * Returns an "in use" error message that names up to ten candidates that match {@code uses}, for
   * example by mounting a secret; empty if none does.
   */
  public static Optional<String> inUse(
      String what, String name, Stream<Service> candidates, Predicate<ServiceSpec> uses) {
    List<String> users =
        candidates
            .filter(service ->
                uses.test(service.spec())
                    || service.stable().map(Service::spec).filter(uses).isPresent())
            .map(Service::name)
            .sorted()
            .toList();
    return users.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s '%s' is in use by the following %s: %s"
                .formatted(
                    what,
                    name,
                    users.size() == 1 ? "service" : "services",
                    users.stream().limit(USERS_NAMED_MAX).collect(Collectors.joining(", "))));
  }
}
