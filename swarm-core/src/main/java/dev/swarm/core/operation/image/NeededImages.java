package dev.swarm.core.operation.image;

import dev.swarm.core.model.DeployPart;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.RolloutHistory;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.NodeImage;
import dev.swarm.v1.StackRevision;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which images a clean-up keeps. The images of all specs are kept on every node that has
 * them, because a rollback or a replacement task may start on any node. Immutable.
 */
public final class NeededImages {
  public static final NeededImages NONE = new NeededImages(Snapshot.EMPTY, Map.of());

  private final Snapshot state;

  /** By {@linkplain ImageKeys key}, a spec that needs the image. */
  private final Map<String, String> specs;

  private NeededImages(Snapshot state, Map<String, String> specs) {
    this.state = state;
    this.specs = specs;
  }

  /** Returns the images that {@code now} needs. Reads the specs again only if they have changed. */
  @SuppressWarnings("ReferenceEquality") // a snapshot shares its unchanged tables
  public NeededImages in(Snapshot now) {
    boolean same =
        now.services() == state.services()
            && now.stackRevisions() == state.stackRevisions()
            && now.table(StoredKinds.DEPLOY_PARTS) == state.table(StoredKinds.DEPLOY_PARTS);
    return new NeededImages(now, same ? specs : specs(now));
  }

  /** Returns, by {@linkplain ImageKeys key}, why any node could need an image. */
  static Map<String, String> ofCluster(Snapshot state) {
    Map<String, String> needed = specs(state);
    Set<TaskTemplate> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Task task : state.tasks().values()) {
      if (!task.isDead() && seen.add(task.template())) {
        ImageKeys.of(task.template().spec()).forEach(key -> needed.putIfAbsent(key, "a task"));
      }
    }
    return needed;
  }

  /** A later entry replaces an earlier one, so the most telling reasons come last. */
  static Map<String, String> specs(Snapshot state) {
    Map<String, String> specs = new HashMap<>();
    for (List<StackRevision> revisions : state.stackRevisions().values()) {
      for (StackRevision revision : revisions) {
        String why = "revision " + revision.getNumber() + " of stack " + revision.getStack();
        revision.getServicesList().forEach(spec -> add(spec, why, specs));
      }
    }
    for (DeployPart part : state.table(StoredKinds.DEPLOY_PARTS).values()) {
      String why = "deploy of stack " + part.stack();
      for (StackService service : part.object().getServicesList()) {
        add(service.getSpec(), why, specs);
        specs.put(service.getImageLookup().getDigest(), why);
      }
    }
    for (RolloutHistory history : state.table(StoredKinds.ROLLOUTS).values()) {
      history
          .completed()
          .ifPresent(
              spec -> add(spec, "rollback of service " + spec.getAnnotations().getName(), specs));
    }
    for (Service service : state.services().values()) {
      service
          .previous()
          .ifPresent(spec -> add(spec, "previous spec of service " + service.name(), specs));
    }
    for (Service service : state.services().values()) {
      add(service.spec(), "service " + service.name(), specs);
    }
    return specs;
  }

  private static void add(ServiceSpec spec, String why, Map<String, String> specs) {
    ImageKeys.of(spec.getTask()).forEach(key -> specs.put(key, why));
  }

  /** Completes a node's report of its images with the node and the reasons to keep them. */
  public List<NodeImage> judge(Node node, List<NodeImage> images) {
    // During a paused update, a task can be older than its service's previous spec.
    Set<String> ofTasks =
        state
            .tasksOnInOrder(node.id())
            .filter(task -> !task.isDead())
            .flatMap(task -> ImageKeys.of(task.template().spec()))
            .collect(Collectors.toSet());
    return images.stream()
        .map(image ->
            image.toBuilder()
                .setNodeId(node.idText())
                .setNodeName(node.name())
                .setKeptFor(keptFor(image, ofTasks))
                .build())
        .toList();
  }

  private String keptFor(NodeImage image, Set<String> ofTasks) {
    Optional<String> spec =
        ImageKeys.of(image).filter(specs::containsKey).findFirst().map(specs::get);
    if (spec.isPresent()) {
      return spec.get();
    }
    if (image.getInUse() || ImageKeys.of(image).anyMatch(ofTasks::contains)) {
      return "container";
    }
    if (!image.getPulled()) {
      return "not pulled by Swarm";
    }
    // The state may be older than the images, and so lack the services that need them.
    return state.holdsStill() ? "paused orchestration" : "";
  }

  /** Returns the images that a clean-up may remove, the least recently used first. */
  public List<NodeImage> unneeded(Node node, List<NodeImage> images) {
    return judge(node, images).stream()
        .filter(image -> image.getKeptFor().isEmpty())
        .sorted(Comparator.comparingLong(image -> image.getLastUsedAt().getSeconds()))
        .toList();
  }
}
