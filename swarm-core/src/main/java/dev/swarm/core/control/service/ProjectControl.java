package dev.swarm.core.control.service;

import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.HostPath;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Project;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.KeptImage;
import dev.swarm.v1.ProjectDirectory;
import dev.swarm.v1.ProjectState;
import dev.swarm.v1.UpdateProjectRequest;
import dev.swarm.v1.UpdateProjectResponse;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Stores what a Compose project keeps without its services: its directory, images, checkouts and
 * volumes.
 */
public final class ProjectControl {
  private static final int IMAGES_MAX = 200;
  private static final int REQUEST_BYTES_MAX = 128 << 10;

  private ProjectControl() {}

  /** Returns a project's state, which has only the name if nothing is stored. */
  public static ProjectState find(Snapshot snapshot, String stack) {
    return snapshot
        .table(StoredKinds.PROJECTS)
        .find(stack)
        .map(Project::state)
        .orElseGet(() -> ProjectState.newBuilder().setStack(stack).build());
  }

  /** Returns the image that a service's tag is pinned to, if any. */
  public static Optional<KeptImage> imageOf(ServiceSpec service) {
    String tag = tagOf(service);
    String image = service.getTask().getContainer().getImage();
    boolean pinned =
        PushedReference.isPushed(image)
            ? service.getAnnotations().containsLabels(ProjectLabels.TAG)
            : ImageReference.normalized(image).startsWith(tag + "@");
    return !pinned
        ? Optional.empty()
        : Optional.of(
            KeptImage.newBuilder()
                .setService(service.getAnnotations().getName())
                .setTag(tag)
                .setImage(image)
                .addAllPlatforms(service.getTask().getPlacement().getPlatformsList())
                .build());
  }

  /** Returns a service's image as its Compose file names it, in the normalized form. */
  public static String tagOf(ServiceSpec service) {
    Annotations annotations = service.getAnnotations();
    return ImageReference.normalized(
        annotations.getLabelsOrDefault(
            ProjectLabels.TAG, annotations.getLabelsOrDefault(StackLabel.IMAGE, "")));
  }

  /**
   * Returns the changes that remove a service, and keep its image for the project's next deploy.
   */
  static List<Change> remove(Snapshot snapshot, Service service) {
    List<Change> changes = new ArrayList<>(List.of(new Change.RemoveService(service.id())));
    Annotations annotations = service.spec().getAnnotations();
    String stack = StackLabel.of(annotations);
    ProjectState project = RecordedVolumes.withoutExternal(snapshot, find(snapshot, stack));
    if (ProjectLabels.isProject(annotations) && !stack.isEmpty()) {
      ProjectState.Builder next =
          without(project, image -> image.getService().equals(service.name()));
      imageOf(service.spec())
          .map(image ->
              annotations.containsLabels(ProjectLabels.PULLED)
                  ? image.toBuilder().clearImage().build()
                  : image)
          .ifPresent(next::addImages);
      CheckoutRecords.removeService(next, service.name());
      changes.addAll(store(snapshot, next));
    } else {
      changes.addAll(store(snapshot, project.toBuilder()));
    }
    return changes;
  }

  /**
   * Keeps the image of a tag that a service leaves, because a later deploy may return to the tag.
   */
  static void keepLeftTag(SpecChange change) {
    ServiceSpec old = change.old().map(Service::spec).orElse(change.spec());
    Annotations annotations = old.getAnnotations();
    if (!ProjectLabels.isProject(annotations) || tagOf(old).equals(tagOf(change.spec()))) {
      return;
    }
    ProjectState.Builder next =
        without(
            find(change.state(), StackLabel.of(annotations)),
            image -> image.getService().isEmpty() && image.getTag().equals(tagOf(old)));
    imageOf(old)
        .filter(image ->
            !PushedReference.isPushed(image.getImage())
                && !annotations.containsLabels(ProjectLabels.PULLED))
        .ifPresent(image -> next.addImages(image.toBuilder().clearService()));
    store(change.state(), next).forEach(change::add);
  }

  public static Decision<UpdateProjectResponse> update(UpdateProjectRequest request) {
    return (draft, context) -> {
      Optional<Rejection> refusal = refusal(draft, request);
      if (refusal.isPresent()) {
        return Verdict.reject(refusal.get());
      }
      ProjectState.Builder next =
          without(
              find(draft, request.getStack()),
              image ->
                  request.getForgetImages()
                      || request.getPulledTagsList().contains(image.getTag()));
      request.getPulledTagsList().forEach(tag -> next.addImagesBuilder().setTag(tag));
      if (setsDirectory(request)) {
        next.setDirectory(request.getDirectory());
      } else if (request.hasDirectory()) {
        next.clearDirectory();
      }
      if (request.getForgetPaths() && !next.hasDirectory()) {
        next.clearCheckouts();
      }
      if (request.hasCheckout()) {
        CheckoutRecords.add(next, request.getCheckout(), context.now());
      }
      if (draft.has(ClusterFeature.VOLUME_DELETION)) {
        updateVolumes(draft, request, next);
      }
      List<Change> changes = new ArrayList<>(store(draft, next));
      if (request.getForgetPaths()) {
        paths(draft, request.getStack())
            .all()
            .forEach(path ->
                changes.add(
                    new Change.Remove(
                        StoredKinds.HOST_PATHS, HostPath.idOf(path.getStack(), path.getPath()))));
      }
      return Verdict.accept(changes, after -> UpdateProjectResponse.getDefaultInstance());
    };
  }

  private static void updateVolumes(
      Snapshot snapshot, UpdateProjectRequest request, ProjectState.Builder project) {
    if (request.hasVolumes()) {
      project.setVolumes(
          RecordedVolumes.add(project.getVolumes(), request.getVolumes().getEntriesList()));
    }
    boolean forgets =
        request.getForgetDeleted()
            && snapshot.services().stream()
                .noneMatch(
                    each -> StackLabel.of(each.spec().getAnnotations()).equals(request.getStack()));
    if (forgets) {
      RecordedVolumes.forgetDeleted(snapshot, project);
    }
    if (forgets && !project.hasDirectory()) {
      project.clearCheckouts();
    }
  }

  public static HostPaths paths(Snapshot snapshot, String stack) {
    return new HostPaths(snapshot.table(StoredKinds.HOST_PATHS), stack);
  }

  private static boolean setsDirectory(UpdateProjectRequest request) {
    return !request.getDirectory().equals(ProjectDirectory.getDefaultInstance());
  }

  private static Optional<Rejection> refusal(Snapshot snapshot, UpdateProjectRequest request) {
    if (request.getStack().isEmpty() || request.getSerializedSize() > REQUEST_BYTES_MAX) {
      return Optional.of(
          Refuse.invalid(
              "a project's update must name its stack, and have at most %d KiB"
                  .formatted(REQUEST_BYTES_MAX >> 10)));
    }
    if (request.getPulledTagsCount() > IMAGES_MAX
        || request.getPulledTagsList().stream()
            .anyMatch(tag -> ImageReference.flaw(tag).isPresent())) {
      return Optional.of(
          Refuse.invalid("a pull must name at most %d valid images".formatted(IMAGES_MAX)));
    }
    if (request.getForgetPaths()
        && paths(snapshot, request.getStack())
            .services(snapshot.services())
            .findAny()
            .isPresent()) {
      return Optional.of(
          Refuse.precondition(
              "cannot forget the paths of project %s: it has services; remove them first"
                  .formatted(request.getStack())));
    }
    if (!setsDirectory(request)) {
      return Optional.empty();
    }
    ProjectDirectory directory = request.getDirectory();
    if (!directory.getPath().startsWith("/")
        || directory.getSourcesList().stream()
            .anyMatch(source -> !source.getPath().startsWith("/"))) {
      return Optional.of(Refuse.invalid("the paths of a project's directory must be absolute"));
    }
    return snapshot.nodes().contains(new NodeId(directory.getNodeId()))
        ? Optional.empty()
        : Optional.of(Refuse.notFound("node", directory.getNodeId()));
  }

  private static ProjectState.Builder without(ProjectState state, Predicate<KeptImage> forgotten) {
    return state.toBuilder()
        .clearImages()
        .addAllImages(state.getImagesList().stream().filter(forgotten.negate()).toList());
  }

  private static List<Change> store(Snapshot snapshot, ProjectState.Builder changed) {
    while (changed.getImagesCount() > IMAGES_MAX) {
      changed.removeImages(0);
    }
    ProjectState next = changed.build();
    if (next.equals(find(snapshot, next.getStack()))) {
      return List.of();
    }
    return List.of(
        next.hasDirectory()
                || next.getImagesCount() > 0
                || next.getCheckoutsCount() > 0
                || next.hasVolumes()
            ? new Change.Put<>(StoredKinds.PROJECTS, new Project(Meta.NONE, next))
            : new Change.Remove(StoredKinds.PROJECTS, next.getStack()));
  }
}
