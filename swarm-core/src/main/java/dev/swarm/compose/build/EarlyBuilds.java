package dev.swarm.compose.build;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.ProjectLimits;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.image.InspectedImage;
import dev.swarm.host.registry.JsonParser;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Rebuilds a project's images while the client connects and the managers plan the deploy. The
 * images get their tags only after the plan is accepted, so a rejected project moves no tag.
 *
 * <p>The nodes are not yet known, so each build assumes the platform of the service's last local
 * image. The deploy repeats a build whose platform was wrong.
 */
public final class EarlyBuilds implements AutoCloseable {
  private record Started(
      ProjectImages images, InspectedImage previous, EarlyBuild build, JsonParser json) {}

  private final Map<String, Started> started = new ConcurrentHashMap<>();

  /** The finished builds that have reproduced their previous image, by service. */
  private final Map<String, Started> unchanged = new ConcurrentHashMap<>();

  private CompletableFuture<?> starting = CompletableFuture.completedFuture(true);
  private boolean closed;

  /** Starts the builds that depend on no other build, and returns immediately. */
  public void start(ComposeProject project, JsonParser json) {
    starting =
        CompletableFuture.runAsync(
            () -> {
              try {
                startAll(project, project.namespace(), json);
              } catch (IOException | ComposeError e) {
                // The deploy builds the images itself. This happens if an image has never been
                // built, or for an error that the deploy will meet and report too.
              }
            },
            NodeThreads::start);
  }

  private void startAll(ComposeProject project, StackNamespace stack, JsonParser json)
      throws IOException {
    ProjectLimits.check(project.tree());
    ProjectImages images = new ProjectImages(project, stack, List.of());
    List<String> names = independent(images);
    if (names.isEmpty()) {
      return;
    }

    List<InspectedImage> local =
        InspectedImage.all(names.stream().map(images::localName).toList(), json);
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      InspectedImage previous = local.get(i);
      String platform =
          project
              .allServices()
              .child(name)
              .text("platform")
              .orElse(previous.platform().replace("arm64/v8", "arm64"));
      synchronized (this) {
        if (!closed && !images.marksKept(name, previous.tags())) {
          var build =
              new EarlyBuild(images, name, platform, id -> withoutDuplicate(id, previous, json));
          started.put(name, new Started(images, previous, build, json));
        }
      }
    }
  }

  /**
   * In the containerd store, even an unchanged build has a new ID, because its attestations differ.
   * Removes such a duplicate, and returns the ID to use.
   */
  private static String withoutDuplicate(String id, InspectedImage previous, JsonParser json) {
    if (id.equals(previous.id()) || !previous.isInContainerdStore()) {
      return id;
    }
    // The previous image can replace the new one only if it still exists after the build.
    boolean duplicate =
        describe(id, json).filter(previous::hasContentOf).isPresent()
            && describe(previous.id(), json).isPresent();
    if (duplicate) {
      removeIfUntagged(id, json);
    }
    return duplicate ? previous.id() : id;
  }

  private static Optional<InspectedImage> describe(String id, JsonParser json) {
    try {
      return Optional.of(InspectedImage.all(List.of(id), json).getFirst());
    } catch (IOException unknownToTheEngine) {
      return Optional.empty();
    }
  }

  /** Removes an image that has no tag. The engine refuses that if a container uses the image. */
  private static void removeIfUntagged(String id, JsonParser json) {
    if (describe(id, json).filter(InspectedImage::isDangling).isPresent()) {
      ProjectImages.untag(id);
    }
  }

  private static List<String> independent(ProjectImages images) {
    List<String> all = images.services();
    return all.stream()
        .filter(images::isRepeatable)
        .filter(name ->
            all.subList(0, all.indexOf(name)).stream()
                .noneMatch(earlier -> images.follows(name, earlier)))
        .limit(ConcurrentSteps.RUNNING_MAX)
        .toList();
  }

  /**
   * Waits for a service's early build, tags its image, and returns the image's ID. Returns empty if
   * there is no usable early build, and the caller must then build the image itself.
   */
  Optional<String> finish(String name, String platform, Consumer<String> output)
      throws IOException {
    starting.join();
    Started early = started.get(name);
    if (early == null) {
      return Optional.empty();
    }
    if (!early.build().platform().equals(platform)) {
      early.build().cancel();
      return Optional.empty();
    }

    Optional<String> id = early.build().await(output);
    if (id.isEmpty()) {
      return id;
    }
    if (id.get().equals(early.previous().id())
        && early.previous().tags().containsAll(early.images().tags(name))) {
      unchanged.put(name, early);
      return id;
    }
    if (!early.images().tag(name, id.get())) {
      return Optional.empty();
    }
    // The containerd store deletes a tag's former image if a build moves the tag, but not if
    // 'docker tag' does.
    if (early.previous().isInContainerdStore()) {
      removeIfUntagged(early.previous().id(), early.json());
    }
    return id;
  }

  /**
   * Describes the images with these local names, by service. Unchanged images are already known.
   */
  public Map<String, InspectedImage> inspect(
      Map<String, String> localNames, BuiltImages built, ProjectCluster cluster)
      throws IOException {
    Map<String, InspectedImage> images = new HashMap<>();
    unchanged.forEach((name, early) -> {
      if (early.images().localName(name).equals(localNames.get(name))) {
        images.put(name, early.previous());
      }
    });
    if (images.size() == localNames.size()) {
      return images;
    }

    // Inspects all the images, because another service's build may have moved the tag of an
    // unchanged one.
    List<String> names = localNames.keySet().stream().sorted().toList();
    List<InspectedImage> current =
        built.inspect(names.stream().map(localNames::get).toList(), cluster.json());
    for (int i = 0; i < names.size(); i++) {
      images.put(names.get(i), current.get(i));
    }
    return images;
  }

  /** Ends the builds that are still running. */
  @Override
  public synchronized void close() {
    closed = true;
    started.values().forEach(early -> early.build().cancel());
  }
}
