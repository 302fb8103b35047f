package dev.swarm.core.loop.adopt;

import dev.swarm.core.loop.adopt.AdoptionReport.AffectedService;
import dev.swarm.core.loop.adopt.AdoptionReport.Finding;
import dev.swarm.core.loop.adopt.AdoptionReport.Imported;
import dev.swarm.core.loop.adopt.AdoptionReport.Manager;
import dev.swarm.core.loop.adopt.AdoptionReport.Procedure;
import dev.swarm.core.loop.adopt.AdoptionReport.Restart;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Examines the state of a Docker manager and reports what an adoption would do. */
public final class AdoptionCheck {
  private static final Finding NOT_A_MEMBER =
      new Finding(
          "not-a-manager",
          "this node",
          "its own Raft log does not list it as a manager",
          "Run the adoption on a current manager of the swarm.");

  private AdoptionCheck() {}

  /** Reports on a manager that keeps its address in Docker's Raft group. */
  public static AdoptionReport report(DockerState docker, AdoptionFacts facts, Instant now) {
    return report(docker, facts, docker.ownAddress(), now);
  }

  /** Reports on a manager whose successor advertises {@code address}. */
  public static AdoptionReport report(
      DockerState docker, AdoptionFacts facts, String address, Instant now) {
    Snapshot state = DockerImport.convert(docker);
    NodeId id = new NodeId(docker.nodeId());
    Node self = state.nodes().get(id);

    List<Finding> blockers = new ArrayList<>(AdoptionBlockers.find(docker, state, now));
    NetworkSettingsCheck networks = new NetworkSettingsCheck(state);
    FieldCheck fields = new FieldCheck(docker, state);
    blockers.addAll(networks.blockers());
    blockers.addAll(fields.blockers());
    blockers.addAll(
        new AnonymousDataCheck(docker.nodeId(), state.nodeName(id), "docker")
            .blockers(facts.anonymousData(), docker.services()));
    List<AffectedService> affected = List.of();
    List<Restart> restarts = List.of();
    List<Finding> warnings = new ArrayList<>();
    List<Procedure> procedures = List.of();
    if (self == null || docker.ownAddress().isEmpty()) {
      blockers.addFirst(NOT_A_MEMBER);
    } else {
      AdoptionScope scope = AdoptionScope.of(docker, facts, state, self);
      RestartForecast forecast = RestartForecast.of(scope, now);
      affected = DemotionImpact.find(scope);
      restarts = forecast.restarts();
      warnings.addAll(AdoptionWarnings.find(scope, forecast, address));
      warnings.addAll(networks.warnings());
      warnings.addAll(fields.warnings());
      if (blockers.isEmpty()) {
        // A new Docker manager would call this one at its outdated Raft address.
        boolean joinable = address.equals(docker.ownAddress()) || docker.members().size() > 1;
        procedures =
            new ProcedurePlanner(scope, address, affected)
                .plan().stream()
                    .filter(procedure -> joinable || !procedure.id().equals("spare-machine"))
                    .toList();
      }
    }
    return new AdoptionReport(
        docker.cluster().getId(),
        docker.nodeId(),
        state.nodeName(id),
        address,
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
