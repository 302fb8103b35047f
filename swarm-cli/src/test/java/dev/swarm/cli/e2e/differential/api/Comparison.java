package dev.swarm.cli.e2e.differential.api;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What an {@link Observer} saw on each side. */
record Comparison(Map<String, String> docker, Map<String, String> swarm) {
  static final String CRASH_PENDING = "/a task is about to crash";

  private static final Set<String> RUNNING_UPDATES = Set.of("updating", "rollback_started");

  /** Describes each value that differs without a documented reason, on its own line. */
  String unexplained() {
    return differing()
        .filter(path -> reason(path).isEmpty())
        .map(path ->
            "  %s: Docker %s, Swarm %s%n".formatted(path, docker.get(path), swarm.get(path)))
        .collect(Collectors.joining());
  }

  List<KnownDifference> explained() {
    return differing().flatMap(path -> reason(path).stream()).distinct().toList();
  }

  private Stream<String> differing() {
    return Stream.concat(docker.keySet().stream(), swarm.keySet().stream())
        .distinct()
        .sorted()
        .filter(path -> !Objects.equals(docker.get(path), swarm.get(path)));
  }

  private Optional<KnownDifference> reason(String path) {
    return Stream.of(KnownDifference.values())
        .filter(known -> known.covers(path, this))
        .findFirst();
  }

  boolean agrees() {
    return unexplained().isEmpty() && isSettled();
  }

  /** Whether no update is running, no crash is pending, and every healthy service has its tasks. */
  private boolean isSettled() {
    return Stream.of(docker, swarm)
            .flatMap(facts -> facts.entrySet().stream())
            .noneMatch(fact ->
                fact.getKey().endsWith("/UpdateStatus/State")
                    && RUNNING_UPDATES.contains(fact.getValue())
                    && !isOfJob(fact.getKey()))
        && docker.keySet().stream().noneMatch(path -> path.endsWith(CRASH_PENDING))
        && docker.keySet().stream().allMatch(this::hasItsTasks);
  }

  /** A job keeps the status {@code rollback_started}. */
  private boolean isOfJob(String state) {
    return docker.containsKey(
        state.replace("/UpdateStatus/State", "/JobStatus/JobIteration/Index"));
  }

  private boolean hasItsTasks(String path) {
    String service = path.replaceFirst("/(running|completed) tasks$", "");
    String mode = service + "/Spec/Mode/";
    String wanted =
        docker.getOrDefault(
            mode + "Replicated/Replicas",
            docker.getOrDefault(mode + "ReplicatedJob/TotalCompletions", "1"));
    return service.equals(path) || wanted.equals(docker.get(path));
  }
}
