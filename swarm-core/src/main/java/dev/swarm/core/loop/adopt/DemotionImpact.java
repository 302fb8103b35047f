package dev.swarm.core.loop.adopt;

import dev.swarm.core.base.constraint.Constraint;
import dev.swarm.core.loop.adopt.AdoptionReport.AffectedService;
import dev.swarm.core.loop.adopt.AdoptionReport.Step;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.TaskState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the services that depend on running on a manager, and the steps that keep them available
 * when Docker's managers are demoted.
 *
 * <p>Docker evicts a task when its node no longer meets the service's current constraints. It keeps
 * a task whose spec differs from the service's only in the placement, if the node still matches.
 * Replacing the role constraint with a node label therefore restarts no up-to-date task.
 */
final class DemotionImpact {
  private static final String LABEL = "former-manager";
  private static final String LABEL_CONSTRAINT = "node.labels." + LABEL + "==true";
  private static final String MANAGER_CONSTRAINT = "node.role==manager";
  private static final Set<String> SOCKET_DIRECTORIES =
      Set.of("/run", "/run/", "/var/run", "/var/run/");

  private final AdoptionScope scope;
  private final Service service;
  private final List<String> roleConstraints;
  private final boolean mountsSocket;

  private DemotionImpact(AdoptionScope scope, Service service) {
    this.scope = scope;
    this.service = service;
    roleConstraints = roleConstraints(service);
    mountsSocket = mountsSocket(service.spec().getTask());
  }

  /** Returns the affected services: first those that are evicted, then by name. */
  static List<AffectedService> find(AdoptionScope scope) {
    if (!scope.offersSpareMachine()) {
      return List.of(); // no manager is left to demote
    }
    return scope.services().stream()
        .flatMap(service -> new DemotionImpact(scope, service).describe())
        .sorted(Comparator.comparing(affected -> !affected.evicted()))
        .toList();
  }

  /** Whether the operator has marked the node as a former manager. */
  static boolean isLabelled(Node node) {
    return node.spec().getAnnotations().containsLabels(LABEL);
  }

  /** Returns the commands that undo the constraint changes which the operator has already made. */
  static List<String> restoreCommands(AdoptionScope scope) {
    return scope.services().stream()
        .filter(DemotionImpact::isPrepared)
        .map(service ->
            new DemotionImpact(scope, service)
                .update("swarm", List.of(LABEL_CONSTRAINT), List.of(MANAGER_CONSTRAINT)))
        .toList();
  }

  private static boolean isPrepared(Service service) {
    return service.spec().getTask().getPlacement().getConstraintsList().contains(LABEL_CONSTRAINT);
  }

  /** Returns the service's constraints that exclude workers, as the user wrote them. */
  static List<String> roleConstraints(Service service) {
    List<Constraint> parsed = service.template().policy().constraints();
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < parsed.size(); i++) {
      Constraint constraint = parsed.get(i);
      if (constraint.key().equalsIgnoreCase("node.role") && !constraint.matchesValue("worker")) {
        texts.add(service.spec().getTask().getPlacement().getConstraints(i));
      }
    }
    return texts;
  }

  static boolean mountsSocket(TaskSpec task) {
    return mountsSocketDirectory(task)
        || bindSources(task).anyMatch(s -> s.endsWith("/docker.sock"));
  }

  static boolean mountsSocketDirectory(TaskSpec task) {
    return bindSources(task).anyMatch(SOCKET_DIRECTORIES::contains);
  }

  private static Stream<String> bindSources(TaskSpec task) {
    return task.getContainer().getMountsList().stream()
        .filter(mount -> mount.getType() == Mount.Type.BIND)
        .map(Mount::getSource);
  }

  private Stream<AffectedService> describe() {
    boolean evicted = !roleConstraints.isEmpty();
    if (!evicted && (!mountsSocket || isPrepared(service))) {
      return Stream.empty();
    }
    List<Node> hosts =
        scope.managers().stream()
            .filter(
                node -> scope.activeTasksOn(node).anyMatch(t -> t.serviceId().equals(service.id())))
            .toList();
    if (hosts.isEmpty()) {
      return Stream.empty();
    }
    return Stream.of(
        new AffectedService(
            service.name(), evicted, mountsSocket, message(hosts, evicted), steps(evicted)));
  }

  private String message(List<Node> hosts, boolean evicted) {
    StringBuilder text =
        new StringBuilder("It runs on ")
            .append(AdoptionScope.list(hosts.stream().map(Node::name)))
            .append('.');
    if (evicted) {
      text.append(" Its constraint '%s' stops".formatted(roleConstraints.getFirst()))
          .append(" its task on a node that is demoted.");
    }
    if (mountsSocket) {
      text.append(" It mounts the Docker socket, which serves no swarm API on a demoted node.");
    }
    if (hosts.equals(List.of(scope.self()))) {
      text.append(" Only the procedure with a spare machine demotes ")
          .append(scope.self().name())
          .append('.');
    }
    return text.toString();
  }

  private List<Step> steps(boolean evicted) {
    String here = scope.self().name();
    if (!evicted) {
      return List.of(
          new Step(
              "",
              service.mode().isGlobal() || service.mode().isJob()
                  ? "Its tasks keep running. On a demoted node, they can use the swarm API again"
                      + " after you have converted and promoted that node."
                  : "Its tasks keep running. If it uses the swarm API, move it to a manager that"
                      + " runs the Swarm daemon after the adoption. That manager must be active.",
              service.mode().isGlobal() || service.mode().isJob()
                  ? List.of()
                  : List.of(update("swarm", List.of(), List.of(MANAGER_CONSTRAINT)))));
    }
    if (service.mode().isJob()) {
      // Any update of a job runs the whole job again.
      return List.of(
          new Step("", "Wait until the job has finished before you demote a manager.", List.of()));
    }
    List<String> pin = new ArrayList<>();
    for (Node manager : scope.managers()) {
      pin.add("docker node update --label-add " + LABEL + "=true " + scope.argument(manager));
    }
    pin.add(update("docker", roleConstraints, List.of(LABEL_CONSTRAINT)));
    return List.of(
        new Step(
            here,
            "Before you demote a manager, replace the constraint with a node label. "
                + effectOfUpdate()
                + (mountsSocket
                    ? " On a demoted node, the service sees no further changes to the swarm."
                    : "")
                + " If a stack file defines the service, change that file too: deploying the old"
                + " constraint would evict the tasks.",
            pin),
        new Step(
            "the new manager",
            "After the adoption, restore the constraint. Tasks on workers then move to an active"
                + " manager, so promote their nodes first if they must stay there.",
            List.of(update("swarm", List.of(LABEL_CONSTRAINT), roleConstraints))));
  }

  private String effectOfUpdate() {
    if (RestartForecast.isPaused(service)) {
      return "First correct the service or roll it back: its update is paused, and this change"
          + " would resume the update and overwrite the spec that a rollback restores.";
    }
    if (hasTaskWithOtherPullOptions()) {
      return "Its tasks that were created with other registry credentials than the service now has"
          + " restart once.";
    }
    return hasSortedMounts()
        ? "The tasks keep running."
        : "The docker CLI also sorts this service's mounts, which restarts its tasks once; to avoid"
            + " that, change the constraint in the stack file and deploy the stack instead.";
  }

  /**
   * Docker ignores new credentials only if the placement is unchanged. The imported tasks cannot
   * show the difference, because the import gives them the service's credentials.
   */
  private boolean hasTaskWithOtherPullOptions() {
    var wanted = service.spec().getTask().getContainer().getPullOptions();
    return scope.docker().tasks().stream()
        .filter(task -> task.getServiceId().equals(service.id().value()))
        .filter(task -> task.getDesiredStateValue() <= TaskState.RUNNING_VALUE)
        .anyMatch(task -> !task.getSpec().getContainer().getPullOptions().equals(wanted));
  }

  /** {@code docker service update} sorts the mounts, and Docker treats a new order as a change. */
  private boolean hasSortedMounts() {
    List<Mount> mounts = service.spec().getTask().getContainer().getMountsList();
    return mounts.equals(
        mounts.stream()
            .sorted(Comparator.comparing(Mount::getSource).thenComparing(Mount::getTarget))
            .toList());
  }

  private String update(String client, List<String> removed, List<String> added) {
    return Stream.concat(
            removed.stream().map(text -> "--constraint-rm " + ShellWords.quote(text)),
            added.stream().map(text -> "--constraint-add " + ShellWords.quote(text)))
        .collect(
            Collectors.joining(
                " ", client + " service update ", " " + ShellWords.service(service)));
  }
}
