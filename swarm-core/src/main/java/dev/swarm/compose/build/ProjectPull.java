package dev.swarm.compose.build;

import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.UpdateProjectRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Looks up a project's tags, and makes its next deploy use their newest images. */
public final class ProjectPull {
  private final Map<String, String> tagsByService = new TreeMap<>();
  private final Map<String, ImageLookup> found = new HashMap<>();
  private final List<ServiceSpec> deployed;
  private final ProjectCluster cluster;
  private final StackNamespace stack;

  /** Looks up the tags of the project's selected services, and changes nothing. */
  public ProjectPull(ComposeProject project, ImageLookups lookups, ProjectCluster cluster) {
    this.cluster = cluster;
    stack = project.namespace();
    deployed = cluster.services();
    ProjectImages images = new ProjectImages(project, stack, List.of());
    for (String name : project.selection().all()) {
      project
          .services()
          .child(name)
          .text("image")
          .filter(tag ->
              ImageReference.isTagOnly(tag) && !images.isPushed(name) && !runsPushedImage(name))
          .ifPresent(tag -> tagsByService.put(name, ImageReference.normalized(tag)));
    }
    tagsByService.values().forEach(tag -> found.computeIfAbsent(tag, lookups.lookUp()));
  }

  private Optional<ServiceSpec> service(String name) {
    return deployed.stream()
        .filter(each -> each.getAnnotations().getName().equals(stack.scope(name)))
        .findAny();
  }

  private boolean runsPushedImage(String name) {
    return service(name)
        .filter(each ->
            PushedReference.isPushed(each.getTask().getContainer().getImage())
                && ProjectControl.imageOf(each).isEmpty())
        .isPresent();
  }

  private ImageLookup lookup(String tag) {
    return found.getOrDefault(tag, ImageLookup.getDefaultInstance());
  }

  /**
   * Whether a deployed service runs another image than its tag now points to, and so needs {@link
   * ProjectLabels#PULLED}. This includes unselected services that use the same tag.
   */
  public boolean isOutdated(ServiceSpec service) {
    return differs(service, ProjectControl.tagOf(service));
  }

  private boolean differs(ServiceSpec service, String tag) {
    String digest = lookup(tag).getDigest();
    return !digest.isEmpty() && !service.getTask().getContainer().getImage().endsWith("@" + digest);
  }

  /**
   * Makes the managers forget the images that removed services had under the pulled tags, so that a
   * later {@code up} does not return to them.
   */
  public void forgetImages() throws IOException {
    List<String> tags =
        found.keySet().stream().filter(tag -> !lookup(tag).getDigest().isEmpty()).sorted().toList();
    if (!tags.isEmpty()) {
      cluster.updateProject(
          UpdateProjectRequest.newBuilder().setStack(stack.name()).addAllPulledTags(tags).build());
    }
  }

  /** Returns a line for each service whose lookup succeeded. */
  public List<String> notes() {
    return tagsByService.entrySet().stream()
        .filter(each -> !lookup(each.getValue()).getDigest().isEmpty())
        .map(each -> each.getKey() + ": " + outcomeOf(each.getKey(), each.getValue()))
        .toList();
  }

  private String outcomeOf(String name, String tag) {
    Optional<ServiceSpec> spec = service(name);
    if (spec.isEmpty()) {
      return "the next 'up' uses the newest image";
    }
    return differs(spec.get(), tag) ? "the next 'up' rolls out a newer image" : "up to date";
  }

  /** Returns a line for each service whose lookup failed. */
  public List<String> failures() {
    return tagsByService.entrySet().stream()
        .filter(each -> lookup(each.getValue()).getDigest().isEmpty())
        .map(each ->
            "%s: cannot look up image %s: %s"
                .formatted(each.getKey(), each.getValue(), lookup(each.getValue()).getError()))
        .toList();
  }
}
