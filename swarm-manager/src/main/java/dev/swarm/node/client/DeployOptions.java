package dev.swarm.node.client;

import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.mount.ProjectMode;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.api.StackSource;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.host.registry.Credentials;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.ImagesGrpc;
import dev.swarm.v1.ResolveImageRequest;
import dev.swarm.v1.StackSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The options of a deploy or its plan, like the flags of {@code swarm stack deploy}. Immutable:
 * each method returns a changed copy.
 */
@PublicApi
public final class DeployOptions {
  private final ProjectMode mode;
  private final DeployRequest request;
  private final boolean ordered;
  private final Optional<ResolveImage> resolveImage;
  private final Map<String, String> credentials;
  private final ProjectOptions project;
  private final boolean showValues;

  private DeployOptions(
      ProjectMode mode,
      DeployRequest request,
      boolean ordered,
      Optional<ResolveImage> resolveImage,
      Map<String, String> credentials,
      ProjectOptions project,
      boolean showValues) {
    this.showValues = showValues;
    this.mode = mode;
    this.project = project;
    this.request = request;
    this.ordered = ordered;
    this.resolveImage = resolveImage;
    this.credentials = credentials;
  }

  /** Returns options that pin every image to its digest, and set no timeout. */
  public static DeployOptions defaults() {
    return new DeployOptions(
        ProjectMode.STORED,
        DeployRequest.getDefaultInstance(),
        false,
        Optional.empty(),
        Map.of(),
        ProjectOptions.DEFAULTS,
        false);
  }

  /** Removes the services of the stack that its source no longer has. */
  public DeployOptions prune() {
    return with(request.toBuilder().setPrune(true));
  }

  /**
   * Lets tasks start without their data, if a new constraint excludes its node, or a mount is
   * renamed or removed. Requires feature level 12, and excludes {@link #moveVolumes}.
   */
  public DeployOptions leaveVolumes() {
    return with(request.toBuilder().setLeaveVolumes(true));
  }

  /**
   * Moves local volumes to where their tasks can run. From feature level 12, a new constraint does
   * that by default.
   */
  public DeployOptions moveVolumes() {
    return with(request.toBuilder().setMoveVolumes(true));
  }

  /** Restores the whole stack if a service fails or the timeout expires. */
  public DeployOptions rollbackOnFailure() {
    return with(request.toBuilder().setRollbackOnFailure(true));
  }

  /** Makes the managers fail the deploy if it has not converged after this time. */
  public DeployOptions timeout(Duration timeout) {
    Arguments.notNull("timeout", timeout);
    return with(request.toBuilder().setTimeout(Durations.toWire(timeout)));
  }

  /** Deploys each service of a Compose file after those in its {@code depends_on}. */
  public DeployOptions ordered() {
    return new DeployOptions(mode, request, true, resolveImage, credentials, project, showValues);
  }

  /**
   * Sets when to ask the registry for the digests of images. The default is {@code ALWAYS}, and
   * {@code CHANGED} for a Compose project.
   */
  public DeployOptions resolveImage(ResolveImage when) {
    Arguments.notNull("when", when);
    return new DeployOptions(
        mode, request, ordered, Optional.of(when), credentials, project, showValues);
  }

  /**
   * Uses credentials for the lookup of a registry's images, and stores them for the nodes.
   *
   * @param registry the host and port as in the image names; {@code docker.io} for Docker Hub
   */
  public DeployOptions registryAuth(String registry, String username, String password) {
    Arguments.notNull("registry", registry, "username", username, "password", password);
    Map<String, String> all = new HashMap<>(credentials);
    all.put(
        registryOf(registry + "/image"),
        new Credentials(registry, username, password, "", "").encoded());
    return new DeployOptions(mode, request, ordered, resolveImage, all, project, showValues);
  }

  /**
   * Keeps the values of variables, commands, labels and driver options in a plan, like {@code
   * --show-values}. Such a plan may contain passwords.
   */
  public DeployOptions showValues() {
    return new DeployOptions(mode, request, ordered, resolveImage, credentials, project, true);
  }

  boolean showsValues() {
    return showValues;
  }

  private DeployOptions with(DeployRequest.Builder changed) {
    return new DeployOptions(
        mode, changed.build(), ordered, resolveImage, credentials, project, showValues);
  }

  /**
   * Mounts a project's writable directories where they are, like {@code up --in-place}. The program
   * must run on a node. Later deploys keep this choice.
   */
  public DeployOptions inPlace() {
    return mode == ProjectMode.ADOPT ? this : with(ProjectMode.IN_PLACE);
  }

  /**
   * Takes over the project that Docker Compose runs on this node, like {@code up --adopt --yes}.
   * The deploy then returns only after it has succeeded. If it fails, Docker Compose's containers
   * run again.
   */
  public DeployOptions adopt() {
    return with(ProjectMode.ADOPT);
  }

  ProjectOptions projectOptions() {
    return project;
  }

  DeployOptions forPlan() {
    return mode == ProjectMode.STORED ? with(ProjectMode.PREVIEW) : this;
  }

  private DeployOptions with(ProjectMode changed) {
    return new DeployOptions(
        changed, request, ordered, resolveImage, credentials, project, showValues);
  }

  /** Replaces the tasks of a project's unchanged services too, like {@code up --force-recreate}. */
  public DeployOptions forceRecreate() {
    return with(true, project.renew(), List.of(), List.of());
  }

  /** Gives a project's services new anonymous volumes, like {@code up -V}. */
  public DeployOptions renewAnonymousVolumes() {
    return with(project.recreate(), true, List.of(), List.of());
  }

  /**
   * Overwrites a path of a project's writable bind mount with the local one, like {@code up
   * --send}. The deploy is rejected if only the volume has some of a directory's files, unless you
   * {@link #skip} those.
   */
  public DeployOptions send(Path path) {
    Arguments.notNull("path", path);
    return with(project.recreate(), project.renew(), List.of(path), List.of());
  }

  /** Keeps the volume's version of a path that was edited locally, like {@code up --skip}. */
  public DeployOptions skip(Path path) {
    Arguments.notNull("path", path);
    return with(project.recreate(), project.renew(), List.of(), List.of(path));
  }

  /**
   * Replaces all data in the volume of a writable bind mount with the local {@code source}, like
   * {@code up --replace}. The old data moves to the volume {@code NAME-replaced-N}. The deploy is
   * rejected while a task uses the volume, so first scale its services to zero.
   */
  public DeployOptions replace(Path source) {
    Arguments.notNull("source", source);
    return new DeployOptions(
        mode,
        request,
        ordered,
        resolveImage,
        credentials,
        new ProjectOptions(
            project.recreate(),
            project.renew(),
            project.send(),
            project.skip(),
            Stream.concat(project.replace().stream(), Stream.of(source)).toList(),
            project.confirmed()),
        showValues);
  }

  /**
   * Deploys or starts a project although some of its local edits are not sent, or it undoes a later
   * deploy from another checkout. Without this option, such a deploy is rejected.
   */
  public DeployOptions deployAnyway() {
    return new DeployOptions(
        mode, request, ordered, resolveImage, credentials, project.withConfirmed(), showValues);
  }

  private DeployOptions with(boolean recreate, boolean renew, List<Path> send, List<Path> skip) {
    return new DeployOptions(
        mode,
        request,
        ordered,
        resolveImage,
        credentials,
        new ProjectOptions(
            recreate,
            renew,
            Stream.concat(project.send().stream(), send.stream()).toList(),
            Stream.concat(project.skip().stream(), skip.stream()).toList(),
            project.replace(),
            project.confirmed()),
        showValues);
  }

  private static String registryOf(String image) {
    return ImageReference.parse(image).familiar().registry();
  }

  private String credentialsFor(String image) {
    return credentials.getOrDefault(registryOf(image), "");
  }

  DeployRequest requestFor(StackSource source, ClientProjectCluster cluster) {
    StackSpec spec =
        lookups(cluster)
            .addTo(
                source.toSpec(cluster.stack(), ordered),
                resolveImage.orElse(ResolveImage.ALWAYS),
                cluster::services);
    return header(source, cluster).setSpec(spec).build();
  }

  /** Plans the deploy of a Compose project. Returns empty for any other source. */
  Optional<ProjectDeploy> projectDeploy(StackSource source, ClientProjectCluster cluster) {
    if (!(source instanceof ComposeFile file) || file.projectName().isEmpty()) {
      if (mode == ProjectMode.ADOPT || mode == ProjectMode.IN_PLACE) {
        throw new IllegalArgumentException(
            "only a Compose project can be adopted or deployed in place; read it with"
                + " ComposeFile.project");
      }
      return Optional.empty();
    }
    try {
      return Optional.of(
          new ProjectDeploy(
              file.contents(),
              header(source, cluster).build(),
              lookups(cluster),
              resolveImage.orElse(ResolveImage.CHANGED),
              project,
              mode,
              cluster));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private DeployRequest.Builder header(StackSource source, ClientProjectCluster cluster) {
    if (request.getLeaveVolumes()) {
      cluster.connection().require(ClusterFeature.DATA_SAFETY, LeaveVolumes.OPERATION);
    }
    List<String> keep = request.getPrune() ? source.inactiveServices(cluster.stack()) : List.of();
    return request.toBuilder().setStack(cluster.stack()).addAllKeep(keep);
  }

  private ImageLookups lookups(ClientProjectCluster cluster) {
    return new ImageLookups(image -> lookUp(image, cluster.connection()), this::credentialsFor);
  }

  private ImageLookup lookUp(String image, RetryingManagerConnection connection) {
    ResolveImageRequest lookup =
        ResolveImageRequest.newBuilder()
            .setImage(image)
            .setRegistryAuth(credentialsFor(image))
            .build();
    return connection.callService(ImagesGrpc::newBlockingStub, stub -> stub.resolveImage(lookup));
  }
}
