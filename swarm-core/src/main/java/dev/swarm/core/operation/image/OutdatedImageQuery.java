package dev.swarm.core.operation.image;

import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.InspectImagesRequest;
import dev.swarm.v1.InspectImagesResponse;
import dev.swarm.v1.LocalImage;
import docker.swarmkit.v1.NodeRole;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Selects the nodes to ask about the images of services without a digest, and builds warnings from
 * their answers. A deploy does not replace such a service's tasks after its image was rebuilt.
 */
public final class OutdatedImageQuery {
  private static final int NODES_NAMED_MAX = 3;

  private final Snapshot state;
  private final List<Target> targets = new ArrayList<>();

  /** A service, its tasks that have a container, and the nodes that are asked for its tag. */
  private record Target(String service, String tag, List<Task> tasks, Set<NodeId> nodes) {}

  /** The image that a tag names on a node. */
  private record Build(NodeId node, LocalImage image) {}

  /** A task on {@code node} that runs another image than {@code wanted}. */
  private record Outdated(NodeId node, LocalImage running, Build wanted) {}

  public OutdatedImageQuery(Snapshot state, List<Service> services) {
    this.state = state;
    // Images are usually built on a manager, even if the tasks run elsewhere.
    List<NodeId> managers =
        state.nodes().stream()
            .filter(node -> node.role() == NodeRole.MANAGER)
            .map(Node::id)
            .toList();
    for (Service service : services) {
      String tag = service.spec().getTask().getContainer().getImage();
      List<Task> tasks = ImageReference.isTagOnly(tag) ? currentTasks(service) : List.of();
      if (!tasks.isEmpty()) {
        Set<NodeId> nodes = new TreeSet<>(managers);
        tasks.forEach(task -> nodes.add(task.node()));
        targets.add(new Target(service.name(), tag, tasks, nodes));
      }
    }
  }

  /** Omits the tasks that an update is about to replace. */
  private List<Task> currentTasks(Service service) {
    return state.tasksOf(service.id()).slots().stream()
        .flatMap(slot -> slot.tasks().stream())
        .flatMap(id -> state.tasks().find(id).stream())
        .filter(task -> task.isRunnable() && service.template().runsLike(task.template()))
        .filter(task -> task.state() == TaskState.STARTING || task.state() == TaskState.RUNNING)
        .toList();
  }

  /** Returns one request for each node to ask. */
  public Map<NodeId, InspectImagesRequest> requests() {
    Map<NodeId, Set<String>> tags = new TreeMap<>();
    Map<NodeId, List<String>> tasks = new HashMap<>();
    for (Target target : targets) {
      target
          .nodes()
          .forEach(node -> tags.computeIfAbsent(node, key -> new TreeSet<>()).add(target.tag()));
      target
          .tasks()
          .forEach(task ->
              tasks.computeIfAbsent(task.node(), key -> new ArrayList<>()).add(task.id().value()));
    }
    Map<NodeId, InspectImagesRequest> requests = new TreeMap<>();
    tags.forEach((node, ofNode) ->
        requests.put(
            node,
            InspectImagesRequest.newBuilder()
                .addAllTags(ofNode)
                .addAllTaskIds(tasks.getOrDefault(node, List.of()))
                .build()));
    return requests;
  }

  /** Returns at most one warning per service. Skips the nodes without an answer. */
  public List<String> warnings(Map<NodeId, InspectImagesResponse> answers) {
    List<String> warnings = new ArrayList<>();
    for (Target target : targets) {
      List<Outdated> outdated = outdated(target, answers);
      if (!outdated.isEmpty()) {
        warnings.add(Printable.of(warning(target, outdated)));
      }
    }
    return warnings;
  }

  private static List<Outdated> outdated(
      Target target, Map<NodeId, InspectImagesResponse> answers) {
    InspectImagesResponse none = InspectImagesResponse.getDefaultInstance();
    Map<String, Build> newestByPlatform = new HashMap<>();
    for (NodeId node : target.nodes()) {
      LocalImage image = answers.getOrDefault(node, none).getTagsMap().get(target.tag());
      if (image != null) {
        newestByPlatform.merge(
            image.getPlatform(),
            new Build(node, image),
            (a, b) -> b.image().getCreatedMillis() > a.image().getCreatedMillis() ? b : a);
      }
    }
    List<Outdated> outdated = new ArrayList<>();
    for (Task task : target.tasks()) {
      InspectImagesResponse answer = answers.getOrDefault(task.node(), none);
      LocalImage running = answer.getTasksMap().get(task.id().value());
      if (running != null) {
        LocalImage own = answer.getTagsOrDefault(target.tag(), running);
        Build newest = newestByPlatform.get(own.getPlatform());
        Build wanted =
            newest != null && isNewer(newest.image(), own) ? newest : new Build(task.node(), own);
        if (!wanted.image().getId().equals(running.getId())) {
          outdated.add(new Outdated(task.node(), running, wanted));
        }
      }
    }
    return outdated;
  }

  /** IDs cannot show this across nodes, because Docker's two image stores assign different IDs. */
  private static boolean isNewer(LocalImage image, LocalImage than) {
    return than.getCreatedMillis() > 0 && image.getCreatedMillis() > than.getCreatedMillis();
  }

  private String warning(Target target, List<Outdated> outdated) {
    boolean one = outdated.size() == 1;
    boolean retagged =
        outdated.stream().anyMatch(task -> isNewer(task.running(), task.wanted().image()));
    List<NodeId> lacking =
        outdated.stream()
            .filter(task -> !task.wanted().node().equals(task.node()))
            .map(Outdated::node)
            .toList();
    String copy =
        lacking.isEmpty()
            ? ""
            : "push that image to a registry or copy it to %s ('docker save', 'docker load'), then "
                .formatted(names(lacking));
    return "service %s: %s %s image than the tag %s names on %s; %srun 'swarm service update --force %s' to replace %s"
        .formatted(
            target.service(),
            one ? "1 task runs" : outdated.size() + " tasks run",
            retagged ? "a different" : "an older",
            target.tag(),
            names(outdated.stream().map(task -> task.wanted().node()).toList()),
            copy,
            target.service(),
            one ? "it" : "them");
  }

  private String names(List<NodeId> nodes) {
    List<String> names = nodes.stream().distinct().map(state::nodeName).sorted().toList();
    int named = Math.min(names.size(), NODES_NAMED_MAX);
    return (names.size() == 1 ? "node " : "nodes ")
        + String.join(", ", names.subList(0, named))
        + (names.size() > named ? " and " + (names.size() - named) + " more" : "");
  }
}
