package dev.swarm.compose.project;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.build.EarlyBuilds;
import dev.swarm.compose.build.PrivateImages;
import dev.swarm.compose.build.ProjectImages;
import dev.swarm.compose.build.ProjectPushes;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.InPlaceFiles;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.mount.ProjectMode;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.sync.ProjectVolumes;
import dev.swarm.compose.sync.SourceVolume;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.Node;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployRequest.ImageInspection;
import dev.swarm.v1.ImageVolumes;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Prepares the deploy of a project: checks and plans it, then sends its images and files. See
 * {@code docs/design/compose-projects.md} for the invariants.
 */
public final class ProjectDeploy {
  private final ComposeProject project;
  private final StackNamespace stack;
  private final ProjectCluster cluster;
  private final ProjectParts parts;
  private final StackDraft draft;
  private final ProjectVolumes volumes;
  private EarlyBuilds early = new EarlyBuilds();

  /**
   * Plans the deploy, and changes nothing.
   *
   * @param header the request without its spec
   * @throws ComposeError if the project cannot run on this swarm
   */
  public ProjectDeploy(
      ComposeProject project,
      DeployRequest header,
      ImageLookups lookups,
      ResolveImage when,
      ProjectOptions options,
      ProjectCluster cluster)
      throws IOException {
    this(project, header, lookups, when, options, ProjectMode.STORED, cluster);
  }

  /**
   * Plans the deploy in the given mode. If {@link #adopts} is then true, the caller must deploy
   * through a {@code ProjectAdoption}.
   */
  public ProjectDeploy(
      ComposeProject project,
      DeployRequest header,
      ImageLookups lookups,
      ResolveImage when,
      ProjectOptions options,
      ProjectMode mode,
      ProjectCluster cluster)
      throws IOException {
    this(new ProjectPlanner(cluster, header, when, options).plan(project, lookups, mode));
  }

  private ProjectDeploy(ProjectPlanner.Planned planned) {
    cluster = planned.cluster();
    parts = planned.parts();
    draft = planned.draft();
    volumes = planned.volumes();
    project = parts.project();
    stack = parts.stack();
  }

  /**
   * Returns the planned request. Before the images are built, a service with a build has its
   * deployed image.
   */
  public DeployRequest request() {
    return draft.request();
  }

  public StackPlan plan() {
    // Edits to the files in volumes are a change too, which the managers' plan cannot see.
    return volumes.existing().stream().anyMatch(SourceVolume::isChanged)
        ? draft.plan().toBuilder().setChanged(true).build()
        : draft.plan();
  }

  /** Whether the deploy replaces containers of Docker Compose. */
  public boolean adopts() {
    return !parts.origin().containers().isEmpty();
  }

  /**
   * Returns the short names of the dependencies that a {@link ProjectMode#JOB} leaves as another
   * checkout has deployed them.
   */
  public Set<String> keptDependencies() {
    return parts.checkout().keptDependencies();
  }

  public ProjectOrigin origin() {
    return parts.origin();
  }

  public StackNamespace namespace() {
    return stack;
  }

  public LocalBinds binds() {
    return draft.translator().binds().local();
  }

  public ProjectImages images() {
    return draft.translator().images();
  }

  /** Describes what becomes of each mount. */
  public List<String> mountNotes() {
    return Stream.of(
            draft.translator().binds().notes(),
            inPlaceNotes(),
            volumes.notes(),
            parts.anonymous().notes())
        .flatMap(Collection::stream)
        .toList();
  }

  private List<String> inPlaceNotes() {
    if (parts.origin().client().isPresent()
        && !volumes.created().isEmpty()
        && volumes.existing().isEmpty()) {
      return List.of(
          "Tasks write to the volumes, not to this directory. To keep their files here, deploy with"
              + " --in-place (once the volumes exist, after 'swarm compose eject').");
    }
    return project.inPlace().map(InPlaceFiles::notes).orElse(List.of());
  }

  /** Describes only the volumes that are new, and where a new stack's files are. */
  public List<String> newVolumeNotes() {
    return Stream.of(
            volumes.created().stream().map(volumes::note).toList(),
            parts.deployed().isEmpty() ? inPlaceNotes() : List.<String>of(),
            parts.anonymous().notes())
        .flatMap(Collection::stream)
        .toList();
  }

  /**
   * Returns the {@link #mountNotes}, and a note for each pushed image: a plan does not build, so it
   * cannot tell whether the image changes.
   */
  public List<String> planNotes() {
    return Stream.concat(
            mountNotes().stream(),
            draft.translator().images().services().stream()
                .map(name ->
                    name
                        + ": a deploy builds and pushes its image, and restarts it if the image"
                        + " changed; this plan does not build"))
        .toList();
  }

  /** Returns how the project will differ from what Docker Compose does. */
  public List<String> warnings() {
    boolean inspected = draft.request().getInspect() == ImageInspection.ALL_IMAGES;
    return Stream.of(
            parts.origin().warnings(),
            parts.checkout().warnings(draft.plan(), draft.translator().binds(), volumes),
            parts.tags().warnings(),
            draft.translator().warnings(),
            parts.files().warnings(),
            volumes.warnings(),
            volumes.hiddenCopies(draft.plan()),
            inspected ? parts.anonymous().warnings() : List.<String>of())
        .flatMap(Collection::stream)
        .toList();
  }

  /** Returns the warnings about the volumes that a failed {@link #prepare} may have changed. */
  public List<String> warningsAfterFailure() {
    return volumes.existing().stream()
        .filter(SourceVolume::hasBegun)
        .flatMap(volume -> volume.warnings().stream())
        .toList();
  }

  /** Returns a line for each service that says what changes. */
  public List<String> changes() {
    return draft.plan().getServicesList().stream()
        .map(service ->
            stack.descope(service.getName())
                + ": "
                + ServiceChanges.describe(
                    service,
                    volumes.existing().stream()
                        .filter(volume -> StackDraft.mounts(service.getAfter(), volume))
                        .toList()))
        .toList();
  }

  /** Builds the images on the client, and returns their local names by service. */
  public static Map<String, String> build(ComposeProject project, ProjectCluster cluster)
      throws IOException {
    StackNamespace stack = project.namespace();
    ListVolumesResponse listing = cluster.volumes();
    List<Node> nodes = cluster.nodes();
    List<ServiceSpec> deployed = cluster.services();
    ProjectTranslator translator = new ProjectTranslator(project.asStored(listing, nodes), stack);
    return translator.build(
        cluster,
        new EarlyBuilds(),
        name -> translator.platformFor(name, nodes, listing, deployed, deployed));
  }

  /** Lets {@link #prepare} take the results of builds that have already started. */
  public void use(EarlyBuilds builds) {
    early = builds;
  }

  /** Builds and pushes the images, sends the files, and returns the request to deploy. */
  public DeployRequest prepare() throws IOException {
    volumes.created().forEach(volumes::requireUnused);
    volumes.requireReplaceable();
    parts.checkout().confirmUnsent(volumes, cluster);
    prepareImages();
    parts.checkout().confirmUndone(draft.plan(), draft.translator().binds(), volumes, cluster);
    storeDirectory();
    for (SourceVolume volume : volumes.created()) {
      Optional<String> node = draft.requireNode(volume);
      if (node.isPresent()) {
        cluster.report("Creating volume %s on %s".formatted(volume.name(), node.get()));
        volume.create(node.get());
      }
    }
    for (SourceVolume volume : volumes.existing()) {
      volume.sendEdits();
    }
    recordCheckout();
    return draft.request().toBuilder().clearInspect().build();
  }

  public void recordCheckout() {
    parts
        .checkout()
        .update(draft.request().getSpec(), volumes, parts.tags())
        .store(parts.origin().listing(), cluster);
    recordVolumes();
  }

  private void recordVolumes() {
    List<ServiceSpec> services = new ArrayList<>(parts.deployed().values());
    draft.request().getSpec().getServicesList().forEach(each -> services.add(each.getSpec()));
    try {
      DeletedVolumes.record(
          project, services, binds(), parts.origin().listing().getProject(), cluster);
    } catch (IOException | RuntimeException e) {
      cluster.warn(
          "cannot record the project's volumes, so deleting them needs its files: " + Reason.of(e));
    }
  }

  public void prepareImages() throws IOException {
    Map<String, String> built = draft.translator().build(cluster, early, this::platformFor);
    built.keySet().retainAll(project.selection().all());
    for (Map.Entry<String, String> image : parts.tags().localImages().entrySet()) {
      // Keeps the adopted image under a local tag. 'compose eject' needs it in this engine, even if
      // the tasks run on other nodes.
      cluster.docker(
          List.of(
              "tag",
              image.getValue(),
              ProjectImages.adoptedName(images().pushedName(image.getKey()))));
    }
    built.putAll(parts.tags().localImages());
    draft.setImages(
        new ProjectPushes(stack, images(), draft.plan(), cluster)
            .push(early.inspect(built, images().built(), cluster), this::platformFor));
    pull();
  }

  private String platformFor(String name) {
    List<ServiceSpec> planned =
        draft.request().getSpec().getServicesList().stream().map(StackService::getSpec).toList();
    return draft
        .translator()
        .platformFor(
            name, parts.nodes(), parts.origin().listing(), parts.deployed().values(), planned);
  }

  public void storeDirectory() throws IOException {
    if (project.inPlace().isPresent()) {
      project.inPlace().get().store(parts.origin().listing().getProject(), cluster::updateProject);
    }
  }

  /** Waits until a node has each service's image, and adds the image's volumes to the request. */
  public void pull() throws IOException {
    PrivateImages logins = new PrivateImages(project, stack, cluster);
    for (List<StackPlan.Service> missing = awaitImages();
        !missing.isEmpty();
        missing = awaitImages()) {
      StackSpec.Builder next = draft.base().toBuilder();
      for (StackPlan.Service planned : missing) {
        for (StackService.Builder service : next.getServicesBuilderList()) {
          if (service.getSpec().getAnnotations().getName().equals(planned.getName())) {
            logins.addLogin(service, planned.getImageVolumes().getMessage());
          }
        }
      }
      draft.setBase(next.build());
    }
    StackSpec.Builder next = draft.base().toBuilder();
    for (StackService.Builder service : next.getServicesBuilderList()) {
      if (mayLackLogin(service)) {
        logins.offerLogin(service);
      }
    }
    draft.setBase(next.build());
    draft.replan(ImageInspection.ALL_IMAGES);
    draft.checkPlan();
  }

  /**
   * Whether the service's image may need a registry login that the deploy lacks. It is not enough
   * that a node has the private image now, because a prune can remove it.
   */
  private boolean mayLackLogin(StackService.Builder service) {
    String name = service.getSpec().getAnnotations().getName();
    ServiceSpec old = parts.deployed().get(name);
    boolean firstPull = old == null || PushedReference.isPushed(imageOf(old));
    return (firstPull && !service.getImageLookup().getError().isEmpty())
        || inState(ImageVolumes.State.UNAVAILABLE).stream()
            .anyMatch(each -> each.getName().equals(name));
  }

  /** Returns the services whose new image their node cannot pull. */
  private List<StackPlan.Service> awaitImages() throws IOException {
    StackSpec planned = draft.request().getSpec();
    draft.replan(ImageInspection.ALL_IMAGES);
    if (planned.equals(draft.request().getSpec())
        && !inState(ImageVolumes.State.UNKNOWN).isEmpty()) {
      draft.refreshPlan();
    }
    for (Set<String> announced = new HashSet<>();
        !inState(ImageVolumes.State.PULLING).isEmpty(); ) {
      inState(ImageVolumes.State.PULLING).stream()
          .map(service -> stack.descope(service.getName()))
          .filter(announced::add)
          .forEach(name -> cluster.report("Pulling the image of " + name));
      draft.refreshPlan();
    }
    // A service whose image does not change is omitted, because other nodes may still have that
    // image.
    return inState(ImageVolumes.State.UNAVAILABLE).stream()
        .filter(service ->
            service.hasAfter() && !imageOf(service.getAfter()).equals(imageOf(service.getBefore())))
        .toList();
  }

  private static String imageOf(ServiceSpec service) {
    return service.getTask().getContainer().getImage();
  }

  private List<StackPlan.Service> inState(ImageVolumes.State state) {
    return draft.plan().getServicesList().stream()
        .filter(
            service -> service.hasImageVolumes() && service.getImageVolumes().getState() == state)
        .toList();
  }
}
