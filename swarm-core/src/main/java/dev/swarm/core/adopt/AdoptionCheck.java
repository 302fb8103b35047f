package dev.swarm.core.adopt;

import dev.swarm.core.adopt.AdoptionReport.AffectedService;
import dev.swarm.core.adopt.AdoptionReport.Finding;
import dev.swarm.core.adopt.AdoptionReport.Imported;
import dev.swarm.core.adopt.AdoptionReport.Manager;
import dev.swarm.core.adopt.AdoptionReport.Procedure;
import dev.swarm.core.adopt.AdoptionReport.Restart;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Examines the state of a Docker manager and reports what an adoption would do. */
public final class AdoptionCheck {
  private static final Finding NOT_A_MEMBER =
      new Finding(
          "not-a-manager",
          "this node",
          "its own Raft log does not list it as a manager",
          "Run the adoption on a current manager of the swarm.");

  private AdoptionCheck() {}

  public static AdoptionReport report(DockerState docker, AdoptionFacts facts, Instant now) {
    Snapshot state = DockerImport.convert(docker);
    NodeId id = new NodeId(docker.nodeId());
    Optional<DockerState.Member> member =
        docker.members().stream().filter(one -> one.nodeId().equals(id.value())).findFirst();
    Node self = state.nodes().get(id);

    List<Finding> blockers = new ArrayList<>(AdoptionBlockers.find(docker, state, now));
    List<AffectedService> affected = List.of();
    List<Restart> restarts = List.of();
    List<Finding> warnings = List.of();
    List<Procedure> procedures = List.of();
    if (self == null || member.isEmpty()) {
      blockers.addFirst(NOT_A_MEMBER);
    } else {
      AdoptionScope scope = AdoptionScope.of(docker, facts, state, self);
      RestartForecast forecast = RestartForecast.of(scope, now);
      affected = DemotionImpact.find(scope);
      restarts = forecast.restarts();
      warnings = AdoptionWarnings.find(scope, forecast);
      if (blockers.isEmpty()) {
        procedures = new ProcedurePlanner(scope, member.get().address(), affected).plan();
      }
    }
    return new AdoptionReport(
        docker.cluster().getId(),
        docker.nodeId(),
        state.nodeName(id),
        member.map(DockerState.Member::address).orElse(""),
        docker.cluster().getSpec().getEncryptionConfig().getAutoLockManagers(),
        docker.members().stream()
            .map(one -> manager(one, state))
            .sorted(Comparator.comparing(Manager::hostname))
            .toList(),
        affected,
        imported(state),
        restarts,
        blockers,
        warnings,
        procedures);
  }

  private static Manager manager(DockerState.Member member, Snapshot state) {
    NodeId id = new NodeId(member.nodeId());
    return new Manager(
        member.nodeId(),
        state.nodeName(id),
        member.address(),
        state
            .nodes()
            .find(id)
            .map(node -> node.description().getEngine().getEngineVersion())
            .orElse(""));
  }

  private static Imported imported(Snapshot state) {
    List<Task> tasks = state.tasks().stream().filter(task -> !task.serviceId().isNone()).toList();
    return new Imported(
        state.nodes().size(),
        state.services().size(),
        tasks.size(),
        Math.toIntExact(
            tasks.stream()
                .filter(task -> task.isRunnable() && task.state() == TaskState.RUNNING)
                .count()),
        Math.toIntExact(state.networks().stream().filter(one -> !one.isPredefined()).count()),
        state.secrets().size(),
        state.configs().size());
  }
}
