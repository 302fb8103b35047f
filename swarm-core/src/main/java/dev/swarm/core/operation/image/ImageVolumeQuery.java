package dev.swarm.core.operation.image;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.TaskChange;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.Mount;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses the node that tells which volumes the image of a planned service declares. */
public record ImageVolumeQuery(Snapshot snapshot, StackPlan plan, StackPlan.Service service) {
  /** Returns a node with a task whose anonymous volumes a replacement could not inherit. */
  public Optional<Node> olderNode(List<String> imagePaths) {
    List<Mount> mounts = service.getAfter().getTask().getContainer().getMountsList();
    boolean hasAnonymous =
        mounts.stream()
                .anyMatch(
                    mount -> mount.getType() == Mount.Type.VOLUME && mount.getSource().isEmpty())
            || !mounts.stream().map(Mount::getTarget).toList().containsAll(imagePaths);
    return running().filter(node -> hasAnonymous && !keepsVolumes(node)).findFirst();
  }

  /** Returns a path of an image's config as the engine mounts it. */
  public static String normalized(String path) {
    return ("/" + path).replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
  }

  /** Prefers a node that gets a task, and so needs the image anyway, then one that has a task. */
  public Optional<Node> node() {
    Set<String> planned =
        plan.getPrediction().getChangesList().stream()
            .filter(change -> change.getService().equals(service.getName()))
            .map(TaskChange::getToNode)
            .collect(Collectors.toSet());
    List<Node> running = running().toList();
    TaskPolicy policy =
        TaskPolicy.parse(service.getAfter().getTask(), Endpoint.getDefaultInstance());
    return snapshot.nodes().stream()
        .filter(node -> node.isReady() && keepsVolumes(node) && Filters.select(node, policy))
        .min(
            Comparator.comparing((Node node) -> !planned.contains(node.name()))
                .thenComparing(node -> !running.contains(node))
                .thenComparing(node -> !node.isActive())
                .thenComparing(Node::name));
  }

  private Stream<Node> running() {
    return snapshot.serviceNamed(service.getName()).stream()
        .map(Service::id)
        .flatMap(id ->
            snapshot.tasksOf(id).slots().keys().stream()
                .flatMap(slot -> snapshot.tasksIn(id, slot).stream()))
        .filter(Task::occupiesNode)
        .flatMap(task -> snapshot.nodes().find(task.node()).stream())
        .filter(Node::isReady);
  }

  public static boolean keepsVolumes(Node node) {
    return node.description().getEngine().getPluginsList().contains(ProjectLabels.PLUGIN);
  }
}
