package dev.swarm.core.loop.adopt;

import dev.swarm.core.base.constraint.Constraint;
import dev.swarm.core.loop.adopt.ClusterRecord.Machine;
import dev.swarm.core.model.spec.Storage;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The temporary node labels and constraints that keep tasks in place while roles change and nodes
 * restart. A change of placement alone restarts no task whose node still matches.
 *
 * <p>Docker's set-aside state includes the constraints, so they also keep tasks with their data
 * after a revert.
 */
public record ServicePins(ClusterRecord record, ClusterFacts facts) {
  public static final String LABEL_PREFIX = "swarm-adopt.";

  /** Marks the original managers. The value is the coordinator's node ID. */
  static final String MANAGER_LABEL = LABEL_PREFIX + "manager";

  private static final String NODE_LABEL = LABEL_PREFIX + "node";
  private static final String LABELS = "node.labels.";

  /**
   * The constraint of an intermediate update. Under Docker's managers, that update becomes the
   * service's previous spec, so that a later rollback does not need the removed labels.
   */
  private static final String ANY_NODE = LABELS + LABEL_PREFIX + "unused!=true";

  /** Returns the next label or constraint to add. */
  Optional<ClusterStep> add() {
    return facts.nodes().stream()
        .flatMap(node -> label(node, labels(node)).stream())
        .findFirst()
        .or(() -> facts.services().stream().flatMap(service -> pin(service).stream()).findFirst());
  }

  /** Returns the next constraint to restore, or label to remove. */
  Optional<ClusterStep> remove() {
    return facts.services().stream()
        .filter(
            service -> constraints(service.getSpec()).stream().anyMatch(ServicePins::isTemporary))
        .map(this::unpin)
        .findFirst()
        .or(() -> facts.nodes().stream().flatMap(n -> label(n, Map.of()).stream()).findFirst());
  }

  private ClusterStep unpin(Service service) {
    List<String> to = new ArrayList<>(restored(service));
    if (isPinned(service.getSpec())) {
      to.add(ANY_NODE);
    }
    return constrain(service, to, false);
  }

  private Map<String, String> labels(Node node) {
    Map<String, String> labels = new HashMap<>();
    Optional<Machine> machine = record.machine(node.getId());
    machine.ifPresent(_ -> labels.put(NODE_LABEL, node.getId()));
    machine
        .filter(Machine::manager)
        .ifPresent(_ -> labels.put(MANAGER_LABEL, record.coordinator()));
    return labels;
  }

  private static Optional<ClusterStep> label(Node node, Map<String, String> wanted) {
    Map<String, String> present = new HashMap<>(node.getSpec().getAnnotations().getLabelsMap());
    present.keySet().removeIf(key -> !key.startsWith(LABEL_PREFIX));
    return present.equals(wanted)
        ? Optional.empty()
        : Optional.of(new ClusterStep.Label(node.getId(), ClusterFacts.name(node), wanted));
  }

  /** Returns the change that the service needs, if any. */
  Optional<ClusterStep> pin(Service service) {
    ServiceSpec spec = service.getSpec();
    // Any update of a job runs the whole job again.
    if (isPinned(spec) || !(spec.hasReplicated() || spec.hasGlobal())) {
      return Optional.empty();
    }
    List<String> pinned = new ArrayList<>(constraints(spec));
    if (changesRoles() && pinned.removeIf(text -> excludes(text, "worker"))) {
      pinned.add(LABELS + MANAGER_LABEL + "==" + record.coordinator());
    }
    home(service).ifPresent(node -> pinned.add(LABELS + NODE_LABEL + "==" + node));
    return pinned.equals(constraints(spec))
        ? Optional.empty()
        : Optional.of(constrain(service, pinned, true));
  }

  boolean changesRoles() {
    return record.first().isSpare()
        || record.machines().stream().filter(Machine::manager).count() > 1;
  }

  /**
   * Returns the node that a replicated service must not leave: its data is there, or it could move
   * to a demoted node, where it would start without the swarm API.
   */
  Optional<String> home(Service service) {
    ServiceSpec spec = service.getSpec();
    boolean tied =
        writesToHost(spec.getTask())
            || (changesRoles()
                && excludes(spec, "worker")
                && DemotionImpact.mountsSocket(spec.getTask()));
    List<String> nodes = facts.tasks(service).stream().map(Task::getNodeId).distinct().toList();
    return tied && spec.hasReplicated() && nodes.size() == 1 && facts.nodes().size() > 1
        ? record
            .machine(nodes.getFirst())
            .filter(machine -> facts.isConverted(machine) == record.isAt(ClusterRecord.REVERTING))
            .filter(machine -> facts.isHealthy(service))
            .map(Machine::id)
        : Optional.empty();
  }

  static boolean writesToHost(TaskSpec task) {
    return Storage.of(task) == Storage.LOCAL
        || task.getContainer().getMountsList().stream()
            .anyMatch(m -> m.getType() == Mount.Type.BIND && Storage.of(m) != Storage.NONE);
  }

  /** Keeps the changes that others have made to the constraints meanwhile. */
  private List<String> restored(Service service) {
    List<String> current = constraints(service.getSpec());
    List<String> kept = current.stream().filter(text -> !isTemporary(text)).toList();
    if (current.stream().noneMatch(text -> text.startsWith(LABELS + MANAGER_LABEL))) {
      return kept;
    }
    List<String> original =
        record.constraints().getOrDefault(service.getId(), List.of()).stream()
            .filter(text -> !isTemporary(text))
            .toList();
    List<String> roles = original.stream().filter(text -> excludes(text, "worker")).toList();
    return !roles.isEmpty()
            && original.stream().filter(t -> !roles.contains(t)).toList().equals(kept)
        ? original
        : Stream.concat(kept.stream(), Stream.of("node.role==manager")).toList();
  }

  private static ClusterStep constrain(Service service, List<String> to, boolean temporary) {
    return new ClusterStep.Constrain(
        service.getId(), ClusterFacts.name(service), constraints(service.getSpec()), to, temporary);
  }

  static boolean isPinned(ServiceSpec spec) {
    return constraints(spec).stream().anyMatch(text -> isTemporary(text) && !text.equals(ANY_NODE));
  }

  private static boolean isTemporary(String constraint) {
    return constraint.startsWith(LABELS + LABEL_PREFIX);
  }

  private static List<String> constraints(ServiceSpec spec) {
    return List.copyOf(spec.getTask().getPlacement().getConstraintsList());
  }

  /** Whether a constraint keeps the service off the nodes that have {@code role}. */
  static boolean excludes(ServiceSpec spec, String role) {
    return constraints(spec).stream().anyMatch(text -> excludes(text, role));
  }

  private static boolean excludes(String text, String role) {
    try {
      Constraint constraint = Constraint.parse(text);
      return constraint.key().equalsIgnoreCase("node.role") && !constraint.matchesValue(role);
    } catch (Constraint.MalformedConstraintException e) {
      return false; // the adoption check reports it
    }
  }
}
