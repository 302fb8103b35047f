package dev.swarm.compose.project;

import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.ComposeRoutes;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.mount.ProjectFile;
import dev.swarm.compose.sync.FileRestarts;
import dev.swarm.compose.sync.SourceVolume;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.core.operation.image.ImageVolumeQuery;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployRequest.ImageInspection;
import dev.swarm.v1.RejectedObject;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The request that a project's deploy will send, and the managers' plan for it. The plan says which
 * volumes the images declare and where new volumes go, so each plan can change the request.
 */
final class StackDraft {
  private final ProjectParts parts;
  private final ComposeProject project;
  private final StackNamespace stack;
  private final Map<String, ServiceSpec> deployed;
  private final DeployRequest header;
  private final ProjectCluster cluster;
  private final Set<String> recreated;
  private final FileRestarts restarts = new FileRestarts();
  private ProjectTranslator translator;

  /** The stack without its anonymous volumes, which depend on the plan. */
  private StackSpec base = StackSpec.getDefaultInstance();

  private DeployRequest request = DeployRequest.getDefaultInstance();
  private StackPlan plan = StackPlan.getDefaultInstance();

  /**
   * Creates a draft without a request or a plan.
   *
   * @param recreated the services whose tasks are replaced even if nothing changes
   */
  StackDraft(
      ProjectParts parts,
      ProjectTranslator translator,
      DeployRequest header,
      Set<String> recreated,
      ProjectCluster cluster) {
    this.parts = parts;
    this.translator = translator;
    this.header = header;
    this.recreated = new HashSet<>(recreated);
    this.cluster = cluster;
    project = parts.project();
    stack = parts.stack();
    deployed = parts.deployed();
  }

  ProjectTranslator translator() {
    return translator;
  }

  StackSpec base() {
    return base;
  }

  DeployRequest request() {
    return request;
  }

  StackPlan plan() {
    return plan;
  }

  void use(ProjectTranslator other) {
    translator = other;
  }

  void setBase(StackSpec changed) {
    base = changed;
  }

  /** Sets the images of some services, by their short names. */
  void setImages(Map<String, String> images) {
    base = withImages(base, images);
  }

  /** Resolves the images of the translated project, and plans it. */
  void planTranslation(ResolveImage when) throws IOException {
    base = withImages(translator.toSpec(), when);
    replan(ImageInspection.PRESENT_IMAGES);
  }

  /** Restarts the services that must read the files that these volumes will get. */
  void restartReadersOf(List<SourceVolume> volumes) throws IOException {
    restarts.plan(volumes, this::users, deployed);
    recreated.addAll(restarts.services());
    replan(ImageInspection.PRESENT_IMAGES);
  }

  /** Asks for the plan of the same request again, for example while a node pulls an image. */
  void refreshPlan() throws IOException {
    plan = cluster.plan(request);
  }

  private String nameOf(ServiceSpec spec) {
    return stack.descope(spec.getAnnotations().getName());
  }

  private StackSpec withImages(StackSpec spec, ResolveImage when) throws IOException {
    Map<String, String> pushed = new HashMap<>();
    translator
        .images()
        .services()
        .forEach(name -> pushed.put(name, translator.images().pushedName(name)));
    // The services whose images are pushed get an empty image here, so that they are not looked up
    // in a registry.
    StackSpec resolved =
        parts
            .tags()
            .resolve(
                withImages(
                    spec,
                    pushed.keySet().stream().collect(Collectors.toMap(name -> name, _ -> ""))),
                when);
    for (ServiceSpec each : deployed.values()) {
      String image = each.getTask().getContainer().getImage();
      pushed.computeIfPresent(
          nameOf(each), (key, name) -> image.contains("/" + name + "@") ? image : name);
    }
    return withImages(resolved, pushed);
  }

  private StackSpec withImages(StackSpec spec, Map<String, String> images) {
    StackSpec.Builder result = spec.toBuilder();
    for (StackService.Builder service : result.getServicesBuilderList()) {
      String image = images.get(nameOf(service.getSpec()));
      if (image != null) {
        service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage(image);
      }
    }
    return result.build();
  }

  /**
   * Rebuilds the request from the last plan, which names the images' volumes and ports. Asks for a
   * new plan if the request has changed.
   */
  void replan(ImageInspection inspection) throws IOException {
    StackSpec own =
        BorrowedVolumes.addTo(base, project, stack, deployed, this::withAnonymousVolumes);
    setRequest(adapted(own), inspection);
    // A second round, because only the new plan shows which services change, and so which of their
    // dependents must wait or restart.
    setRequest(adapted(own), inspection);
  }

  private StackSpec adapted(StackSpec own) {
    DependentUpdates dependents = new DependentUpdates(project.services(), stack, plan, recreated);
    StackSpec.Builder spec = own.toBuilder();
    for (StackService.Builder service : spec.getServicesBuilderList()) {
      dependents.awaitUpdates(service);
      adapt(service.getSpecBuilder(), dependents.restarts(service.getSpec()));
    }
    return spec.build();
  }

  private void setRequest(StackSpec spec, ImageInspection inspection) throws IOException {
    boolean changed = !spec.equals(request.getSpec());
    request =
        header.toBuilder()
            .setSpec(spec)
            .setInspect(inspection)
            .addAllKeptFiles(
                parts.checkout().kept().running().stream()
                    .map(ProjectFile::object)
                    .distinct()
                    .sorted()
                    .toList())
            .build();
    if (changed) {
      plan = cluster.plan(request);
    }
  }

  private StackSpec withAnonymousVolumes(StackSpec spec) {
    return parts.anonymous().keep(spec, plan, translator.binds().embedded());
  }

  private void adapt(ServiceSpec.Builder service, boolean followsDependency) {
    String name = service.getAnnotations().getName();
    service.getAnnotationsBuilder().putAllLabels(restarts.labels(name));
    ComposeRoutes.exposeImagePorts(service, plan);
    ServiceSpec old = deployed.get(name);
    parts.origin().placeOnNode(service, Optional.ofNullable(old));
    if (old == null) {
      return;
    }
    String recreation = old.getAnnotations().getLabelsOrDefault(ProjectLabels.RECREATED, "");
    if (recreated.contains(name)) {
      service.getTaskBuilder().setForceUpdate(old.getTask().getForceUpdate() + 1);
      recreation = Long.toString(service.getTask().getForceUpdate());
    } else if (followsDependency) {
      service.getTaskBuilder().setForceUpdate(old.getTask().getForceUpdate() + 1);
    }
    if (!recreation.isEmpty()) {
      service.getAnnotationsBuilder().putLabels(ProjectLabels.RECREATED, recreation);
    }
    if (parts.files().marked().contains(name)) {
      service.getAnnotationsBuilder().putLabels(ProjectLabels.READ_ONLY_FILES, "true");
    }
    // Keeps a deployed mount of a source's volume that differs only in lacking "nocopy", as those
    // of earlier versions do. Adding the option would restart the tasks for no gain.
    for (int i = 0; i < service.getTask().getContainer().getMountsCount(); i++) {
      Mount.Builder filled = service.getTask().getContainer().getMounts(i).toBuilder();
      filled.getVolumeOptionsBuilder().clearNocopy();
      if (translator.binds().local().isSourceVolume(filled.getSource())
          && old.getTask().getContainer().getMountsList().contains(filled.build())) {
        service.getTaskBuilder().getContainerBuilder().setMounts(i, filled);
      }
    }
  }

  void checkPlan() {
    if (plan.getPrediction().getErrorsCount() > 0) {
      RejectedObject error = plan.getPrediction().getErrors(0);
      throw project
          .tree()
          .child(error.getKind() + "s")
          .at(stack.descope(error.getName()))
          .error(
              "the managers reject %s %s: %s"
                  .formatted(error.getKind(), error.getName(), error.getMessage()));
    }
    // The managers drop a container option that the nodes do not allow, and only warn, because
    // 'docker stack deploy' ignores all these options. A project must get all its options, so a
    // dropped one is an error here.
    for (StackPlan.Service service : plan.getServicesList()) {
      String name = stack.descope(service.getName());
      project
          .optionLabels(name)
          .forEach((label, value) -> {
            if (service.hasAfter()
                && !value.equals(service.getAfter().getAnnotations().getLabelsMap().get(label))) {
              throw project
                  .services()
                  .at(name)
                  .error(
                      "its nodes do not allow the option %s; set allow-privilege in their daemons' configuration, or remove the option"
                          .formatted(label.substring(label.lastIndexOf('.') + 1)));
            }
          });
    }
  }

  static boolean mounts(ServiceSpec service, SourceVolume volume) {
    return service.getTask().getContainer().getMountsList().stream()
        .anyMatch(mount -> mount.getSource().equals(volume.name()));
  }

  private List<ServiceSpec> users(SourceVolume volume) {
    return base.getServicesList().stream()
        .map(StackService::getSpec)
        .filter(spec -> mounts(spec, volume))
        .toList();
  }

  private StackPlan.Volume planned(String volume) {
    return plan.getVolumesList().stream()
        .filter(each -> each.getName().equals(volume))
        .findFirst()
        .orElse(StackPlan.Volume.getDefaultInstance());
  }

  /**
   * Returns the node that the managers chose for a new volume. Empty if they chose none, or if the
   * managers or that node cannot receive files.
   */
  Optional<String> nodeFor(String volume) {
    return Optional.of(planned(volume).getImportNode()).filter(this::receivesFiles);
  }

  boolean receivesFiles(String node) {
    return plan.getServicesList().stream().anyMatch(StackPlan.Service::hasImageVolumes)
        && parts.nodes().stream()
            .filter(each -> each.name().equals(node))
            .anyMatch(ImageVolumeQuery::keepsVolumes);
  }

  /**
   * Returns the node on which to create and fill a new volume. Returns empty if there is no such
   * node and the source is missing, because a task can create an empty volume itself.
   *
   * @throws ComposeError if the source exists, and no node can receive it
   */
  Optional<String> requireNode(SourceVolume volume) {
    List<ServiceSpec> users = users(volume);
    boolean global = users.stream().anyMatch(spec -> ServiceMode.parse(spec).isGlobal());
    Optional<String> node = global ? Optional.empty() : nodeFor(volume.name());
    if (node.isPresent() || Files.notExists(volume.source())) {
      return node;
    }
    String obstacle = planned(volume.name()).getImportObstacle();
    if (global) {
      throw volume.error(
          "a global service cannot share a writable directory between nodes; add \":ro\", or"
              + " use a named volume");
    }
    throw volume.error(
        obstacle.isEmpty()
            ? "cannot fill volume %s: its node runs Docker Engine or an older version of Swarm; upgrade it"
                .formatted(volume.name())
            : "cannot choose a node for volume %s: %s; change the placement or resources of %s"
                .formatted(
                    volume.name(),
                    obstacle,
                    users.stream()
                        .map(spec -> spec.getAnnotations().getName())
                        .collect(Collectors.joining(", "))));
  }
}
