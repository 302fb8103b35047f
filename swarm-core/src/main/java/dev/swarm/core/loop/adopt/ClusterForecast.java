package dev.swarm.core.loop.adopt;

import dev.swarm.core.loop.adopt.ClusterRecord.Machine;
import dev.swarm.core.model.spec.Storage;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The plan that the operator confirms before {@code swarm adopt --cluster} changes the swarm.
 *
 * @param restarts one line for each machine that runs tasks
 */
public record ClusterForecast(List<String> steps, List<String> restarts, List<String> warnings) {
  public static ClusterForecast of(ClusterRecord record, ClusterFacts facts) {
    List<Machine> left =
        record.machines().stream()
            .filter(m -> !facts.isConverted(m) && !facts.isRemoved(m))
            .toList();
    ServicePins pins = new ServicePins(record, facts);
    return new ClusterForecast(
        steps(pins, left),
        left.stream().flatMap(machine -> restarts(pins, machine).stream()).toList(),
        warnings(pins, left));
  }

  private static List<String> steps(ServicePins pins, List<Machine> left) {
    Machine first = pins.record().first();
    List<Machine> others = left.stream().filter(machine -> !machine.equals(first)).toList();
    String managers = names(others.stream().filter(Machine::manager));
    String workers = names(others.stream().filter(machine -> !machine.manager()));
    String pinned = services(pins.facts().services().stream().filter(s -> pins.pin(s).isPresent()));
    List<String> steps = new ArrayList<>();
    if (!pinned.isEmpty()) {
      steps.add(
          "Keep %s in place with temporary constraints. This replaces the spec that a rollback restores."
              .formatted(pinned));
    }
    if (left.contains(first)) {
      if (first.isSpare()) {
        steps.add("Join the spare machine as a drained manager.");
      }
      if (!managers.isEmpty()) {
        steps.add(
            "Demote %s. The swarm has one manager until the next promotion.".formatted(managers));
      }
      steps.add("Adopt the swarm on %s, and restart its Docker Engine.".formatted(first.name()));
    }
    if (!managers.isEmpty()) {
      steps.add("Drain, convert and promote %s, one at a time.".formatted(managers));
    }
    if (!workers.isEmpty()) {
      steps.add("Drain and convert %s, one at a time.".formatted(workers));
    }
    if (first.isSpare() && left.contains(first)) {
      steps.add("Demote the spare machine. It keeps Docker's state until --finish.");
    }
    steps.add("Restore the constraints and labels, and check that all services run.");
    return steps;
  }

  private static Optional<String> restarts(ServicePins pins, Machine machine) {
    List<Service> here =
        pins.facts().services().stream()
            .filter(s -> nodes(pins, s).contains(machine.id()))
            .toList();
    String staying = services(here.stream().filter(s -> !moves(pins, s, machine)));
    String moving = services(here.stream().filter(s -> moves(pins, s, machine)));
    List<String> parts = new ArrayList<>();
    if (!staying.isEmpty()) {
      parts.add(staying + " (on the same node)");
    }
    if (!moving.isEmpty()) {
      parts.add(moving + " (on another node, if one has room)");
    }
    return here.isEmpty()
        ? Optional.empty()
        : Optional.of(machine.name() + ": " + String.join("; ", parts));
  }

  /**
   * The first machine is not drained, because Docker's drain would move tasks without their data.
   */
  private static boolean moves(ServicePins pins, Service service, Machine machine) {
    return machine.active()
        && !machine.equals(pins.record().first())
        && service.getSpec().hasReplicated()
        && Storage.of(service.getSpec().getTask()) != Storage.LOCAL
        && pins.home(service).isEmpty();
  }

  private static List<String> warnings(ServicePins pins, List<Machine> left) {
    List<String> warnings = new ArrayList<>();
    for (Service service : pins.facts().services()) {
      serviceWarnings(pins, service, left)
          .forEach(text -> warnings.add("service " + ClusterFacts.name(service) + ": " + text));
    }
    long managers = pins.record().machines().stream().filter(Machine::manager).count();
    if (managers % 2 == 0) {
      warnings.add(
          "the swarm keeps its %d managers, which tolerate no more failures than %d"
              .formatted(managers, managers - 1));
    }
    if (!left.isEmpty()) {
      warnings.add(
          "each converted machine stops its standalone containers, and closes its published ports"
              + " for a short time; do not deploy until the command has ended");
    }
    return warnings;
  }

  private static List<String> serviceWarnings(
      ServicePins pins, Service service, List<Machine> left) {
    ServiceSpec spec = service.getSpec();
    List<String> nodes = nodes(pins, service);
    List<Machine> hosts = left.stream().filter(machine -> nodes.contains(machine.id())).toList();
    boolean demotes = pins.changesRoles() && left.contains(pins.record().first());
    List<String> found = new ArrayList<>();
    if (pins.record().unhealthy().contains(service.getId())) {
      found.add("it already lacks tasks, so the health checks ignore it");
    }
    if (nodes.size() == 1 && hosts.size() == 1) {
      boolean overlaps =
          spec.getUpdate().getOrder() == UpdateOrder.START_FIRST
              || pins.facts().tasks(service).size() > 1;
      found.add(
          "it runs only on %s, so it does not answer while it restarts%s"
              .formatted(
                  hosts.getFirst().name(),
                  overlaps && moves(pins, service, hosts.getFirst())
                      ? ", unless another node has room"
                      : ""));
    }
    if (nodes.size() > 1
        && !hosts.isEmpty()
        && spec.hasReplicated()
        && ServicePins.writesToHost(spec.getTask())) {
      found.add(
          Storage.of(spec.getTask()) == Storage.LOCAL
              ? "after a revert, Docker may restart its replicas away from their volumes"
              : "its replicas may move away from their writable bind mounts");
    }
    if (demotes
        && hosts.stream().anyMatch(Machine::manager)
        && DemotionImpact.mountsSocket(spec.getTask())) {
      found.add("its Docker socket serves no swarm API while its node is demoted");
    }
    if (demotes
        && (spec.hasGlobal() || spec.hasGlobalJob())
        && ServicePins.excludes(spec, "manager")) {
      found.add("it also runs on the managers while they are demoted");
    }
    return found;
  }

  private static List<String> nodes(ServicePins pins, Service service) {
    return pins.facts().tasks(service).stream()
        .map(Task::getNodeId)
        .filter(id -> !id.isEmpty())
        .distinct()
        .toList();
  }

  private static String names(Stream<Machine> machines) {
    return AdoptionScope.list(machines.map(Machine::name));
  }

  private static String services(Stream<Service> services) {
    return AdoptionScope.list(services.map(ClusterFacts::name));
  }
}
