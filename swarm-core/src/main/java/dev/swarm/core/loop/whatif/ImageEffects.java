package dev.swarm.core.loop.whatif;

import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.base.text.LocalImageWarning;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.Effect;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Warns of a task that runs from a local image after a failed pull, and moves to a node that is not
 * known to have that image. The node may still have it, so the move itself is predicted as usual.
 */
final class ImageEffects {
  private final Snapshot before;
  private final Map<NodeId, Set<String>> knownImages = new HashMap<>();

  ImageEffects(Snapshot before) {
    this.before = before;
  }

  /** Returns the warnings for a slot whose task moves. */
  List<Effect> ofMove(SlotOutcome slot) {
    Task current = slot.current().orElseThrow();
    Task next = slot.running().orElseThrow();
    List<Effect> effects = new ArrayList<>();
    for (String local : LocalImageWarning.imagesIn(current.status().message())) {
      // A node names an image that it has found by its digest differently from the spec.
      String image = imagesOf(current).contains(local) ? local : container(current).getImage();
      if (imagesOf(next).contains(image) && !knownOn(next.node()).contains(image)) {
        effects.add(warning(slot, image, slot.nameOf(next.node())));
      }
    }
    return effects;
  }

  private static Effect warning(SlotOutcome slot, String image, String to) {
    String from = slot.nameOf(slot.currentNode());
    String text =
        "%1$s may not start on %2$s, because image %3$s could not be pulled and may exist only on %4$s: run 'swarm image push %3$s' on %4$s, and deploy again with the image %5$s"
            .formatted(slot.taskName(), to, image, from, PushedReference.of(image));
    return Effects.of(Effect.Kind.IMAGE_MISSING, slot.taskName(), from, to, text);
  }

  /** Returns the images of the tasks that run or have run on a node. */
  private Set<String> knownOn(NodeId node) {
    return knownImages.computeIfAbsent(
        node,
        _ ->
            before
                .tasksOnInOrder(node)
                .filter(task -> task.state() == TaskState.RUNNING || task.attempt().hasRun())
                .flatMap(task -> imagesOf(task).stream())
                .collect(Collectors.toSet()));
  }

  /** Returns the container's image, the images that it mounts, and those of its hooks. */
  private static Set<String> imagesOf(Task task) {
    ContainerSpec spec = container(task);
    Set<String> images = new HashSet<>();
    images.add(spec.getImage());
    for (Mount mount : spec.getMountsList()) {
      if (mount.getType() == Mount.Type.IMAGE) {
        images.add(mount.getSource());
      }
    }
    LifecycleHooks.PRE_START.in(spec).forEach(hook -> images.add(hook.image()));
    images.remove("");
    return images;
  }

  private static ContainerSpec container(Task task) {
    return task.template().spec().getContainer();
  }
}
