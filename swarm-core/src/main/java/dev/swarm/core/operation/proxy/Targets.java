package dev.swarm.core.operation.proxy;

import dev.swarm.core.network.dns.BackendNames;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Where a route's requests go, by the tasks' {@linkplain RouteVersions route versions}.
 *
 * @param newest applies to all versions that are not listed
 * @param outdated the versions that expect the requests in another way
 * @param excluded the versions that must not get the requests
 */
record Targets(Target newest, SortedMap<Long, Target> outdated, SortedSet<Long> excluded) {
  /** Whether all tasks are alike. */
  boolean isUniform() {
    return outdated.isEmpty() && excluded.isEmpty();
  }

  /** Whether all versions strip the same prefix, so that routes can share the delivery after it. */
  boolean stripAlike() {
    return outdated.values().stream()
        .allMatch(target -> target.strippedPrefix().equals(newest.strippedPrefix()));
  }

  /** Returns each target once, the newest first. */
  List<Target> all() {
    return Stream.concat(Stream.of(newest), outdated.reversed().values().stream())
        .distinct()
        .toList();
  }

  Optional<Target> of(long version) {
    return excluded.contains(version)
        ? Optional.empty()
        : Optional.of(outdated.getOrDefault(version, newest));
  }

  /** Returns the DNS name of a target's tasks. */
  String tasks(Target target, String virtualIp) {
    SortedSet<Long> versions = new TreeSet<>(outdated.keySet());
    if (target.equals(newest)) {
      versions.addAll(excluded);
      return BackendNames.tasksExcept(versions, virtualIp);
    }
    versions.removeIf(version -> !target.equals(outdated.get(version)));
    return BackendNames.tasksOf(versions, virtualIp);
  }
}
