package dev.swarm.core.control.service;

import dev.swarm.core.model.VersionNames;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.OpenedWays;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.model.spec.RouteOptions;
import dev.swarm.core.network.route.OpenWay;
import dev.swarm.core.network.route.SiteRoutes;
import dev.swarm.v1.RollbackAccess;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Carries the current access rules into the spec that a rollback restores. It changes only the
 * rules that would widen, so the restored version also keeps its own restrictions. {@link
 * AccessAdmission} checks the result.
 */
final class KeptAccess {
  private final ServiceSpec current;
  private final SiteRoutes currentRoutes;
  private final SiteRoutes restoredRoutes;
  private final ServiceSpec.Builder spec;
  private final Annotations.Builder annotations;
  private final List<String> entries;

  private KeptAccess(SpecChange change) {
    current = change.storedSpec();
    currentRoutes = SiteRoutes.of(change.state(), current);
    restoredRoutes = SiteRoutes.of(change.state(), change.spec());
    spec = change.spec().toBuilder();
    annotations = spec.getAnnotationsBuilder();
    entries = new ArrayList<>(DomainRoute.entries(change.spec()));
  }

  static void apply(SpecChange change) {
    if (!change.origin().restores()
        || change.rollbackAccess() != RollbackAccess.ROLLBACK_ACCESS_KEEP) {
      return;
    }
    ServiceSpec restored = change.spec();
    change.amend(new KeptAccess(change).withCurrentRules(WiderAccess.of(change)));
    change.amend(withoutPorts(change.spec(), NewWays.toProtectedPages(change)));
    if (!change.spec().equals(restored)) {
      change.setKeptAccess();
      change.warn(
          "service %s keeps its current access rules, because the earlier ones admit more requests"
              .formatted(restored.getAnnotations().getName()));
    }
  }

  private ServiceSpec withCurrentRules(List<WiderAccess.Widening> wider) {
    Map<RouteOption, Set<String>> addresses = new EnumMap<>(RouteOption.class);
    for (WiderAccess.Widening widening : wider) {
      addresses.computeIfAbsent(widening.option(), key -> new HashSet<>()).add(widening.address());
    }
    addresses.remove(RouteOption.OPEN);
    if (addresses.isEmpty()) {
      return spec.build();
    }
    for (RouteOption option : RouteOption.CHECKS) {
      if (addresses.containsKey(option)) {
        keepLabels(option, addresses.get(option));
      }
    }
    if (addresses.containsKey(RouteOption.BASIC_AUTH)) {
      currentRoutes
          .all()
          .flatMap(route -> currentRoutes.options(route).passwords().stream())
          .forEach(file -> mount(file.secret()));
    }
    if (!addresses.keySet().equals(Set.of(RouteOption.ALLOW))) {
      // The exemption of preflights belongs to the credentials.
      labels(spec.build(), RouteOption.CORS_PREFLIGHT).keySet().forEach(annotations::removeLabels);
      copyLabels(RouteOption.CORS_PREFLIGHT);
    }
    if (!OpenedWays.of(current).isEmpty()) {
      annotations.putLabels(
          RouteOption.OPEN.label(), OpenedWays.valueWith(spec.build(), OpenedWays.of(current)));
    }
    if (!entries.equals(DomainRoute.entries(spec.build()))) {
      annotations.putLabels(DomainRoute.LABEL, String.join(",", entries));
    }
    return spec.build();
  }

  private void keepLabels(RouteOption option, Set<String> widened) {
    for (String key : labels(spec.build(), option).keySet()) {
      if (scope(key).filter(scope -> widened.contains(scope.address())).isPresent()) {
        annotations.removeLabels(key);
      }
    }
    copyLabels(option);
  }

  private static SortedMap<String, String> labels(ServiceSpec spec, RouteOption option) {
    SortedMap<String, String> labels = RouteOption.labels(spec);
    labels.keySet().removeIf(key -> !RouteOption.of(key).equals(Optional.of(option)));
    return labels;
  }

  private static Optional<DomainRoute> scope(String key) {
    return key.contains("@")
        ? DomainRoute.parse(key.substring(key.indexOf('@') + 1))
        : Optional.empty();
  }

  private void copyLabels(RouteOption option) {
    labels(current, option)
        .forEach((key, value) -> {
          boolean isOff = value.strip().equalsIgnoreCase("false");
          Optional<DomainRoute> scope = scope(key);
          if (scope.isEmpty() && !isOff) {
            annotations.putLabels(key, value);
          }
          for (DomainRoute receiver : scope.map(this::receivers).orElse(List.of())) {
            if (!isOff || !makesCheck(restoredRoutes.options(receiver), option)) {
              String address = ensureRoute(receiver, scope.orElseThrow().path());
              annotations.putLabels(option.label() + "@" + address, value);
            }
          }
        });
  }

  private static boolean makesCheck(RouteOptions options, RouteOption option) {
    return (option == RouteOption.ALLOW && !options.allowed().isEmpty())
        || (option == RouteOption.BASIC_AUTH && options.passwords().isPresent())
        || (option == RouteOption.FORWARD_AUTH && options.forwardAuth().isPresent());
  }

  /** Returns the restored routes that serve a current route's page, also under other domains. */
  private List<DomainRoute> receivers(DomainRoute scope) {
    return restoredRoutes
        .all()
        .filter(restoredRoutes::forwards)
        .filter(route -> currentRoutes.domainFor(route).equals(Optional.of(scope.domain())))
        .filter(route ->
            restoredRoutes.receiver(route.domain(), scope.path()).equals(Optional.of(route)))
        .toList();
  }

  /** Gives a path a route of its own, which reaches the tasks as {@code receiver} does. */
  private String ensureRoute(DomainRoute receiver, String path) {
    String address = receiver.domain() + path;
    String entry = address + ":" + receiver.port();
    if (!path.equals(receiver.path()) && !entries.contains(entry)) {
      entries.add(entry);
      if (!labels(spec.build(), RouteOption.STRIP_PREFIX).isEmpty()) {
        // A label without a path would strip the new route's whole path.
        String prefix = restoredRoutes.options(receiver).strippedPrefix();
        annotations.putLabels(
            RouteOption.STRIP_PREFIX.label()
                + "@"
                + (prefix.isEmpty() ? address : receiver.domain() + prefix),
            String.valueOf(!prefix.isEmpty()));
      }
    }
    return address;
  }

  /** Replaces the file's earlier versions, and any other secret at its target. */
  private void mount(SecretReference file) {
    if (!spec.getTask().hasContainer()) {
      return;
    }
    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
    String name = VersionNames.original(file.getSecretName());
    for (SecretReference.Builder mounted : container.getSecretsBuilderList()) {
      if (VersionNames.original(mounted.getSecretName()).equals(name)
          || mounted.getFile().getName().equals(file.getFile().getName())) {
        mounted.setSecretId(file.getSecretId()).setSecretName(file.getSecretName());
      }
    }
    if (container.getSecretsList().stream()
        .noneMatch(mounted -> mounted.getFile().getName().equals(file.getFile().getName()))) {
      container.addSecrets(file);
    }
  }

  private static ServiceSpec withoutPorts(ServiceSpec spec, List<OpenWay> ways) {
    Set<String> entrances = ways.stream().map(OpenWay::entrance).collect(Collectors.toSet());
    List<PortConfig> ports = new ArrayList<>(spec.getEndpoint().getPortsList());
    boolean removed =
        ports.removeIf(port ->
            port.getProtocol() == PortConfig.Protocol.TCP
                && entrances.contains(OpenWay.entrance(port)));
    return removed
        ? spec.toBuilder()
            .setEndpoint(spec.getEndpoint().toBuilder().clearPorts().addAllPorts(ports))
            .build()
        : spec;
  }
}
