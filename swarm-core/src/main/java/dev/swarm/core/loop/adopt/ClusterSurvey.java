package dev.swarm.core.loop.adopt;

import dev.swarm.core.loop.adopt.ClusterFacts.Engine;
import dev.swarm.core.loop.adopt.ClusterFacts.Host;
import dev.swarm.core.loop.adopt.ClusterFacts.Phase;
import dev.swarm.core.loop.adopt.ClusterRecord.Machine;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the machines of {@code swarm adopt --cluster}, and finds what prevents its start. */
public final class ClusterSurvey {
  private ClusterSurvey() {}

  /**
   * Returns the record for a new adoption.
   *
   * @param spare the SSH URL of a spare machine
   */
  public static ClusterRecord begin(
      ClusterFacts facts, String coordinator, Optional<String> spare, boolean workers) {
    List<Machine> machines = new ArrayList<>(spare.map(Machine::spare).stream().toList());
    facts.nodes().stream()
        .filter(ClusterPlanner::isManager)
        .sorted(
            Comparator.comparing((Node node) -> !node.getId().equals(coordinator))
                .thenComparing(ClusterFacts::name))
        .forEach(node -> machines.add(machine(node)));
    ClusterRecord record =
        new ClusterRecord(
            ClusterRecord.ADOPTING, coordinator, machines, Map.of(), unhealthy(facts));
    return workers ? withWorkers(record, facts) : record;
  }

  /** Adds the workers that can be converted. A completed adoption then begins again. */
  public static ClusterRecord withWorkers(ClusterRecord record, ClusterFacts facts) {
    boolean again = record.isAt(ClusterRecord.ADOPTED) && !facts.nodes().isEmpty();
    // The operator may have changed a node's availability since a completed adoption.
    Stream<Machine> known =
        record.machines().stream()
            .map(machine ->
                facts
                    .node(machine.id())
                    .filter(node -> again)
                    .map(node -> machine(node, machine.manager()))
                    .orElse(machine));
    Optional<Node> first = facts.node(record.first());
    Stream<Machine> added =
        facts.nodes().stream()
            .filter(
                node -> record.machine(node.getId()).isEmpty() && !first.equals(Optional.of(node)))
            .filter(node -> !ClusterPlanner.isManager(node) && ClusterFacts.isReady(node))
            .filter(node -> !node.getDescription().getPlatform().getOs().equals("windows"))
            .sorted(Comparator.comparing(ClusterFacts::name))
            .map(ClusterSurvey::machine);
    return new ClusterRecord(
        again ? ClusterRecord.ADOPTING : record.stage(),
        record.coordinator(),
        Stream.concat(known, added).toList(),
        record.constraints(),
        again ? unhealthy(facts) : record.unhealthy(),
        record.previousSpecs());
  }

  /** Leaves out the workers that ran the Swarm daemon before, so that a revert spares them. */
  public static ClusterRecord withoutConvertedWorkers(
      ClusterRecord record, Optional<ClusterRecord> earlier, ClusterFacts facts) {
    return record.withMachines(
        record.machines().stream()
            .filter(machine ->
                machine.manager()
                    || machine.isSpare()
                    || earlier.flatMap(old -> old.machine(machine.id())).isPresent()
                    || facts.host(machine).filter(Host::daemonIsMember).isEmpty())
            .toList());
  }

  private static Machine machine(Node node) {
    return machine(node, ClusterPlanner.isManager(node));
  }

  private static Machine machine(Node node, boolean manager) {
    // Docker can report 0.0.0.0 as the address of a manager's node.
    String raft = node.getManagerStatus().getAddr();
    return new Machine(
        node.getId(),
        node.getDescription().getHostname(),
        raft.isEmpty() ? node.getStatus().getAddr() : raft.replaceAll(":\\d+$|[\\[\\]]", ""),
        manager,
        node.getSpec().getAvailability() == Availability.ACTIVE);
  }

  private static List<String> unhealthy(ClusterFacts facts) {
    return Stream.concat(
            facts.nodes().stream().filter(node -> !ClusterFacts.isReady(node)).map(Node::getId),
            facts.services().stream().filter(s -> !facts.isHealthy(s)).map(Service::getId))
        .toList();
  }

  /** Returns why the swarm's state prevents a new adoption, each with its remedy. */
  public static List<String> blockers(ClusterRecord record, ClusterFacts facts) {
    List<String> found = new ArrayList<>();
    facts.nodes().stream()
        .map(n -> n.getSpec().getAnnotations().getLabelsOrDefault(ServicePins.MANAGER_LABEL, ""))
        .filter(id -> !id.isEmpty() && !id.equals(record.coordinator()))
        .findFirst()
        .map(id -> facts.node(id).map(ClusterFacts::name).orElse(id))
        .ifPresent(name ->
            found.add("an adoption has begun on %s: continue or revert it there".formatted(name)));
    for (Node node : facts.nodes()) {
      if (ClusterPlanner.isManager(node)
          && !(ClusterFacts.isReady(node) && ClusterPlanner.isReachable(node))) {
        found.add(
            "manager %s is not Ready and Reachable: start it, or demote it"
                .formatted(ClusterFacts.name(node)));
      }
    }
    ServicePins pins = new ServicePins(record, facts);
    for (Service service : facts.services()) {
      ServiceSpec spec = service.getSpec();
      String name = ClusterFacts.name(service);
      if (pins.pin(service).isPresent() && isUpdating(service)) {
        found.add(
            ("service %s needs a temporary constraint, but its update is unfinished or paused:"
                    + " wait, correct the service, or roll it back")
                .formatted(name));
      } else if ((spec.hasReplicatedJob() || spec.hasGlobalJob())
          && pins.changesRoles()
          && ServicePins.excludes(spec, "worker")
          && !facts.tasks(service).isEmpty()) {
        found.add("a demotion would stop job %s: wait until it has finished".formatted(name));
      }
    }
    return found;
  }

  /** Returns the data that the remaining conversions would delete, each with its remedy. */
  public static List<String> dataLosses(ClusterRecord record, ClusterFacts facts) {
    return record.machines().stream()
        .flatMap(machine -> facts.dataLosses(record, machine).stream())
        .toList();
  }

  private static boolean isUpdating(Service service) {
    return List.of(
            UpdateState.UPDATING,
            UpdateState.PAUSED,
            UpdateState.ROLLBACK_STARTED,
            UpdateState.ROLLBACK_PAUSED)
        .contains(service.getUpdateStatus().getState());
  }

  /**
   * Returns why the host that SSH reached must not be changed.
   *
   * @param known whether an earlier run has checked the machine
   */
  public static Optional<String> refusal(
      Machine machine, Host host, boolean known, ClusterFacts facts) {
    if (machine.isSpare()) {
      return known ? Optional.empty() : spareRefusal(host, facts);
    }
    // A stopped, locked or just reverted engine reports no node ID.
    if (!host.nodeId().equals(machine.id()) && !(known && host.nodeId().isEmpty())) {
      return Optional.of(
          "the host is not node %s, or its Docker Engine is stopped. If the node is behind NAT, use --ssh-host hostname with an entry in ~/.ssh/config"
              .formatted(machine.id()));
    }
    boolean convertedWorker =
        !machine.manager() && host.daemonIsMember() && host.engine() == Engine.INACTIVE;
    return known || convertedWorker ? Optional.empty() : usedDaemon(host);
  }

  private static Optional<String> spareRefusal(Host host, ClusterFacts facts) {
    if (host.engine() != Engine.INACTIVE) {
      return Optional.of("it needs a running Docker Engine that is in no swarm");
    }
    return facts.nodes().stream()
        .filter(ClusterPlanner::isManager)
        .map(node -> node.getDescription().getEngine().getEngineVersion())
        .filter(version -> major(version) > major(host.engineVersion()))
        .findFirst()
        .map("its Docker Engine would drop newer service settings: upgrade it to %s"::formatted)
        .or(() -> usedDaemon(host));
  }

  private static int major(String version) {
    return Integer.parseInt("0" + version.replaceFirst("(?s)^(\\d{0,6}).*", "$1"));
  }

  private static Optional<String> usedDaemon(Host host) {
    return host.daemonIsMember() || host.phase() != Phase.NONE
        ? Optional.of(
            "its Swarm daemon is in a swarm, or has been: run 'swarm leave' there, with --force on"
                + " a manager, or empty its data directory")
        : Optional.empty();
  }
}
