package dev.swarm.core.install.setup;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the reasons why a host that is not one of the swarm's nodes cannot become one. */
final class HostRefusals {
  private HostRefusals() {}

  static List<String> of(HostFacts host, SetupRequest request, SwarmFacts swarm) {
    Optional<String> occupied = daemon(host, swarm).or(() -> engine(host));
    return occupied.isPresent()
        ? List.of(occupied.get())
        : Stream.of(packages(host, request), missingArchive(host, request), disks(host, request))
            .flatMap(Optional::stream)
            .toList();
  }

  private static Optional<String> daemon(HostFacts host, SwarmFacts swarm) {
    return switch (host.daemon().state()) {
      case ABSENT, UNUSED, INACTIVE -> Optional.empty();
      case REMNANTS ->
          Optional.of(
              "the host has no working Swarm, but has /opt/swarm, /usr/bin/swarm, /var/lib/swarm or"
                  + " swarm.service: repair that installation, or move its files away");
      case STOPPED ->
          Optional.of(
              "the Swarm daemon does not respond, and the host may be in a swarm: run 'systemctl"
                  + " start swarm' on the host");
      case LOCKED -> Optional.of("the manager is locked: run 'swarm unlock' on the host");
      case MEMBER, MANAGER ->
          Optional.of(
              swarm.exists()
                  ? "the host is in another swarm, has not finished joining, or was removed from"
                      + " this swarm: omit it, or run 'swarm leave' on the host, with --force on"
                      + " a manager"
                  : "the host is in a swarm, but no named host is a running manager: name one of"
                      + " its managers too, or run 'swarm leave' on the host, with --force on a"
                      + " manager");
    };
  }

  private static Optional<String> engine(HostFacts host) {
    return switch (host.engine().swarmState()) {
      case "", "inactive" -> Optional.empty();
      case "stopped" ->
          Optional.of("Docker Engine does not respond: run 'systemctl start docker' on the host");
      default ->
          Optional.of(
              "Docker Engine is part of a Docker swarm: to take that swarm over, install Swarm on"
                  + " one of its managers and run 'swarm adopt --cluster' on that manager");
    };
  }

  private static Optional<String> packages(HostFacts host, SetupRequest request) {
    HostFacts.Software software = host.software();
    if (software.missingPackages().isEmpty() || (software.hasApt() && request.installDocker())) {
      return Optional.empty();
    }
    return Optional.of(
        "the host lacks "
            + String.join(", ", software.missingPackages())
            + (software.hasApt()
                ? ": add --install-docker to install the missing packages"
                : ", and has no apt: install your distribution's equivalent packages"));
  }

  private static Optional<String> missingArchive(HostFacts host, SetupRequest request) {
    if (host.daemon().state() != HostFacts.State.ABSENT || request.archiveFor(host).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        Distribution.explainMismatch(
            request.archives(), host.software().platform(), host.software().formats()));
  }

  private static Optional<String> disks(HostFacts host, SetupRequest request) {
    return request
        .archiveFor(host)
        .flatMap(archive ->
            host.software().disks().stream()
                .flatMap(disk -> disk.obstacle(archive).stream())
                .findFirst());
  }

  static Optional<String> versionConflict(HostFacts host, SetupRequest request, SwarmFacts swarm) {
    List<String> versions = swarm.exists() ? swarm.versions() : initialVersion(request);
    if (host.daemon().state() != HostFacts.State.ABSENT) {
      String installed = host.daemon().version();
      return versions.isEmpty() || versions.contains(installed)
          ? Optional.empty()
          : Optional.of(
              "the host has Swarm %s, but the swarm needs %s: install that version on the host"
                  .formatted(installed, versions.getFirst()));
    }
    return request.archiveFor(host).flatMap(archive -> archive.versionMismatch(versions));
  }

  /** A new swarm has the archives' version if it installs one, and otherwise its first host's. */
  static List<String> initialVersion(SetupRequest request) {
    return Stream.concat(
            request.hosts().stream()
                .flatMap(host -> request.archiveFor(host).stream())
                .map(Distribution::version),
            request.hosts().stream().map(host -> host.daemon().version()))
        .filter(version -> !version.isEmpty())
        .limit(1)
        .toList();
  }
}
