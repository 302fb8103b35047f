package dev.swarm.compose.file;

import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.model.spec.Sidecar.Namespace;
import dev.swarm.core.operation.deploy.StackNamespace;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Converts {@code service:NAME} in {@code network_mode}, {@code pid} and {@code ipc} to a {@link
 * Sidecar}. The owner's network may be a VPN, so no error here advises leaving that network.
 */
public final class ComposeSidecars {
  /** The keys that only the owner of a network namespace can have, as in Docker. */
  private static final List<String> NETWORK_KEYS =
      List.of("networks", "ports", "hostname", "dns", "extra_hosts");

  private final Mapping services;
  private final ServiceReferences references;

  /** {@code project} is the top-level mapping. */
  public ComposeSidecars(Mapping project) {
    services = project.child("services");
    references = new ServiceReferences(project);
  }

  private static String keyOf(Namespace namespace) {
    return namespace == Namespace.NETWORK ? "network_mode" : namespace.text();
  }

  private static Optional<Scalar> reference(Mapping service, Namespace namespace) {
    return service.get(keyOf(namespace)).orElse(null) instanceof Scalar value
            && ServiceReferences.isReference(value.text())
        ? Optional.of(value)
        : Optional.empty();
  }

  /** Whether a service uses its owner's networks, by its {@code network_mode} or by its labels. */
  public static boolean joinsNetwork(Mapping service) {
    Map<String, String> labels = service.child("deploy").map("labels");
    return reference(service, Namespace.NETWORK).isPresent()
        || Sidecar.of(labels).filter(sidecar -> sidecar.joins(Namespace.NETWORK)).isPresent();
  }

  /** Returns the services that a service names, with the position of each name. */
  Map<String, SourcePosition> namedBy(Mapping service) {
    Map<String, SourcePosition> named = new LinkedHashMap<>();
    targets(service)
        .forEach((namespace, target) -> named.putIfAbsent(target, service.at(keyOf(namespace))));
    return named;
  }

  private Map<Namespace, String> targets(Mapping service) {
    Map<Namespace, String> targets = new EnumMap<>(Namespace.class);
    for (Namespace namespace : Namespace.values()) {
      reference(service, namespace)
          .flatMap(value -> references.resolve(value.text()))
          .ifPresent(target -> targets.put(namespace, target));
    }
    return targets;
  }

  /**
   * Chooses the sidecar's owner among the services that it names: the one that is in all the wanted
   * namespaces. That service may be a sidecar itself.
   */
  private Optional<String> owner(Map<Namespace, String> targets) {
    return targets.values().stream()
        .filter(candidate ->
            targets.entrySet().stream()
                .allMatch(wanted ->
                    creator(candidate, wanted.getKey())
                        .equals(creator(wanted.getValue(), wanted.getKey()))))
        .findFirst();
  }

  /** Follows a chain of sidecars to the service that creates the namespace. */
  private String creator(String service, Namespace namespace) {
    Set<String> seen = new HashSet<>();
    String current = service;
    while (seen.add(current)) {
      current = targets(services.child(current)).getOrDefault(namespace, current);
    }
    return current;
  }

  /** Describes the settings of a service that its owner rules out. */
  List<String> problems(Mapping service) {
    List<String> problems = new ArrayList<>();
    for (Namespace namespace : Namespace.values()) {
      reference(service, namespace)
          .map(Scalar::text)
          .filter(text -> references.resolve(text).isEmpty())
          .map(ServiceReferences::describeMissing)
          .ifPresent(problem -> problems.add(service.at(keyOf(namespace)).describe(problem)));
    }
    Map<Namespace, String> targets = targets(service);
    if (!targets.isEmpty() && owner(targets).isEmpty()) {
      problems.add(describeSecondOwner(service, targets));
    }
    if (targets.containsKey(Namespace.NETWORK)) {
      String owner = creator(targets.get(Namespace.NETWORK), Namespace.NETWORK);
      NETWORK_KEYS.stream()
          .filter(key -> isSet(service, key))
          .map(key ->
              service
                  .at(key)
                  .describe(
                      "this service uses the network of service %1$s; move \"%2$s:\" to %1$s"
                          .formatted(owner, key)))
          .forEach(problems::add);
    }
    return problems;
  }

  private static boolean isSet(Mapping service, String key) {
    return switch (service.get(key).orElse(null)) {
      case null -> false;
      case Scalar value -> !value.text().isEmpty();
      case Mapping entries -> !entries.names().isEmpty();
      case Sequence list -> !list.items().isEmpty();
    };
  }

  /**
   * Describes a service that names two owners. The advice is to change {@code pid} or {@code ipc},
   * never {@code network_mode}, which comes first in {@code targets}.
   */
  private static String describeSecondOwner(Mapping service, Map<Namespace, String> targets) {
    String first = targets.values().iterator().next();
    Namespace other =
        targets.keySet().stream()
            .filter(namespace -> !first.equals(targets.get(namespace)))
            .findFirst()
            .orElseThrow();
    return service
        .at(keyOf(other))
        .describe(
            "a task can join the namespaces of only one service; write \"%s: service:%s\""
                .formatted(keyOf(other), first));
  }

  /** Adds a sidecar's labels to a service that has no {@link #problems}. */
  public Mapping label(Mapping service, StackNamespace stack) {
    Map<Namespace, String> targets = targets(service);
    if (targets.isEmpty()) {
      return service;
    }
    String owner = owner(targets).orElseThrow();
    // depends_on orders only the deploy. A label makes the sidecar also wait for a healthy owner
    // after the owner has restarted or moved.
    boolean awaitsHealth =
        service
            .child("depends_on")
            .child(owner)
            .text("condition")
            .orElse("")
            .equals("service_healthy");
    String shares = targets.keySet().stream().map(Namespace::text).collect(Collectors.joining(","));
    return service.edit(
        "deploy",
        deploy ->
            deploy.edit(
                "labels",
                all -> {
                  Mapping labels =
                      all.with(Sidecar.OWNER_LABEL, stack.scope(owner))
                          .with(Sidecar.SHARES_LABEL, shares);
                  return awaitsHealth
                      ? labels.with(ProjectLabels.AWAITS_HEALTHY_OWNER, "true")
                      : labels;
                }));
  }

  /**
   * Returns the services whose IPC namespace a sidecar joins. Docker allows that only if the
   * namespace is shareable.
   */
  public Set<String> ipcOwners() {
    Set<String> owners = new HashSet<>();
    for (Mapping service : services.children()) {
      Map<Namespace, String> targets = targets(service);
      if (targets.containsKey(Namespace.IPC)) {
        owner(targets).ifPresent(owners::add);
        owners.add(creator(targets.get(Namespace.IPC), Namespace.IPC));
      }
    }
    return owners;
  }
}
