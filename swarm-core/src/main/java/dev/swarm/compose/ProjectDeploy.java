package dev.swarm.compose;

import dev.swarm.core.constraint.Constraint;
import dev.swarm.core.deploy.ResolveImage;
import dev.swarm.core.deploy.StackNamespace;
import dev.swarm.core.model.Node;
import dev.swarm.core.spec.ServiceMode;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.PendingTask;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.RejectedObject;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import dev.swarm.v1.TaskChange;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prepares the deploy of a project: checks and plans it, then sends its images and directories. */
public final class ProjectDeploy {
  private final ComposeProject project;
  private final StackNamespace stack;
  private final ProjectCluster cluster;
  private final ProjectTranslator translator;
  private final ProjectVolumes volumes;
  private final DeployRequest request;
  private final StackPlan plan;

  /**
   * Plans the deploy, and changes nothing.
   *
   * @param header the request without its spec
   * @throws ComposeError if the project cannot run on this swarm
   */
  public ProjectDeploy(
      ComposeFile file,
      DeployRequest header,
      ImageLookups lookups,
      ResolveImage when,
      ProjectCluster cluster)
      throws IOException {
    this.cluster = cluster;
    project = file.contents();
    stack = StackNamespace.named(header.getStack());
    translator = new ProjectTranslator(project, stack);
    StackSpec spec = translator.toSpec();
    volumes = new ProjectVolumes(project, stack, translator.binds(), cluster);
    request = header.toBuilder().setSpec(withImages(spec, lookups, when)).build();
    plan = cluster.plan(request);
    checkPlan();
  }

  /** Returns the planned request, in which a built image is the one that is deployed now. */
  public DeployRequest request() {
    return request;
  }

  public StackPlan plan() {
    return plan;
  }

  /** Describes what becomes of each mount. */
  public List<String> mountNotes() {
    return Stream.concat(translator.binds().notes().stream(), volumes.notes().stream()).toList();
  }

  /** Also describes the images, whose changes a plan cannot know. */
  public List<String> planNotes() {
    return Stream.concat(
            mountNotes().stream(),
            translator.images().services().stream()
                .map(
                    name ->
                        name
                            + ": a deploy builds and pushes its image, and restarts it if the image"
                            + " changed; this plan does not build"))
        .toList();
  }

  private String nameOf(ServiceSpec spec) {
    return stack.descope(spec.getAnnotations().getName());
  }

  private StackSpec withImages(StackSpec spec, ImageLookups lookups, ResolveImage when) {
    List<ServiceSpec> deployed = cluster.services();
    Map<String, String> pushed = new HashMap<>();
    translator
        .images()
        .services()
        .forEach(name -> pushed.put(name, translator.images().pushedName(name)));
    // Without an image, a service is not looked up in a registry.
    StackSpec resolved =
        lookups.addTo(
            withImages(
                spec,
                pushed.keySet().stream().collect(Collectors.toMap(name -> name, unused -> ""))),
            when,
            () ->
                deployed.stream()
                    .filter(
                        each ->
                            !project
                                .services()
                                .child(nameOf(each))
                                .text("pull_policy")
                                .orElse("")
                                .equals("always"))
                    .toList());
    for (ServiceSpec each : deployed) {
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

  private void checkPlan() {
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
    // A stack only warns when it drops an option, as Docker's swarm mode ignores them all.
    for (StackPlan.Service service : plan.getServicesList()) {
      String name = stack.descope(service.getName());
      project
          .optionLabels(name)
          .forEach(
              (label, value) -> {
                if (service.hasAfter()
                    && !value.equals(
                        service.getAfter().getAnnotations().getLabelsMap().get(label))) {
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

  /** Builds and pushes the images, fills the new volumes, and returns the request to deploy. */
  public DeployRequest prepare() throws IOException {
    LocalBinds local = translator.binds().local();
    ProjectImages images = translator.images();
    volumes.seeds().forEach(directory -> checkSeed(directory, local));
    List<Node> nodes = cluster.nodes();
    Map<String, String> built = new LinkedHashMap<>();
    for (String name : images.services()) {
      String platform = platformFor(name, nodes);
      cluster.report("Building the image of " + name);
      built.put(name, images.build(name, platform, local, cluster::report));
    }
    built.keySet().retainAll(project.serviceNames());
    for (var image : built.entrySet()) {
      image.setValue(cluster.push(images.pushedName(image.getKey()), image.getValue()));
    }
    DeployRequest complete =
        request.toBuilder().setSpec(withImages(request.getSpec(), built)).build();
    // The images' platforms can change where the tasks run.
    StackPlan placed = built.isEmpty() || volumes.seeds().isEmpty() ? plan : cluster.plan(complete);
    for (Path directory : volumes.seeds()) {
      String node = nodeFor(directory, placed);
      cluster.report(
          "Copying %s to volume %s on %s"
              .formatted(local.shown(directory), local.volumeName(directory), node));
      try (InputStream archive = LocalCommands.archive(directory, local.volumesBelow(directory))) {
        cluster.importVolume(local.volumeName(directory), node, archive);
      }
    }
    return complete;
  }

  /** A copy of a running database would be corrupt, and is never repeated. */
  private void checkSeed(Path directory, LocalBinds local) {
    var unused = nodeFor(directory, plan);
    List<String> lines = new ArrayList<>();
    try {
      LocalCommands.docker(
          List.of("ps", "--no-trunc", "--format={{.Names}},{{.Mounts}},"), Map.of(), lines::add);
    } catch (IOException e) {
      return; // without an engine, no container uses the directory
    }
    for (String line : lines) {
      if (line.contains("," + directory + ",") || line.contains(",/host_mnt" + directory + ",")) {
        throw volumes
            .position(directory)
            .error(
                "cannot copy %s while container %s on this machine uses it; stop the container first"
                    .formatted(local.shown(directory), line.substring(0, line.indexOf(','))));
      }
    }
  }

  /** Returns the node that the managers chose for a directory's volume. */
  private String nodeFor(Path directory, StackPlan placed) {
    String volume = translator.binds().local().volumeName(directory);
    List<ServiceSpec> users =
        specs()
            .filter(
                spec ->
                    spec.getTask().getContainer().getMountsList().stream()
                        .anyMatch(mount -> mount.getSource().equals(volume)))
            .toList();
    if (users.stream().anyMatch(spec -> ServiceMode.parse(spec).isGlobal())) {
      throw volumes
          .position(directory)
          .error(
              "a global service cannot share a writable directory between nodes; add \":ro\", or"
                  + " use a named volume");
    }
    List<String> names = users.stream().map(spec -> spec.getAnnotations().getName()).toList();
    StackPlan.Volume planned =
        placed.getVolumesList().stream()
            .filter(each -> each.getName().equals(volume))
            .findFirst()
            .orElse(StackPlan.Volume.getDefaultInstance());
    if (!planned.getImportNode().isEmpty()) {
      return planned.getImportNode();
    }
    Optional<String> obstacle =
        Optional.of(planned.getImportObstacle()).filter(text -> !text.isEmpty());
    return (obstacle.isEmpty() ? guessNode(users, names, placed) : Optional.<String>empty())
        .orElseThrow(
            () ->
                volumes
                    .position(directory)
                    .error(
                        "cannot choose a node for volume %s: %s; change the placement or resources of %s"
                            .formatted(
                                volume,
                                obstacle.orElse("no node is eligible"),
                                String.join(", ", names))));
  }

  /** Older managers choose no node, and predict none for a service without tasks. */
  private Optional<String> guessNode(
      List<ServiceSpec> users, List<String> names, StackPlan placed) {
    Prediction prediction = placed.getPrediction();
    boolean pending =
        prediction.getPendingList().stream().map(PendingTask::getService).anyMatch(names::contains);
    return prediction.getChangesList().stream()
        .filter(change -> names.contains(change.getService()))
        .map(TaskChange::getToNode)
        .filter(node -> !node.isEmpty())
        .findFirst()
        .or(
            () ->
                pending
                    ? Optional.empty()
                    : eligible(users, cluster.nodes()).map(Node::name).findFirst());
  }

  private Stream<ServiceSpec> specs() {
    return request.getSpec().getServicesList().stream().map(StackService::getSpec);
  }

  /** Prefers the platform of the deployed image, then that of most nodes. */
  private String platformFor(String name, List<Node> nodes) {
    Map<String, Long> counts =
        eligible(specs().filter(spec -> nameOf(spec).equals(name)).toList(), nodes)
            .collect(
                Collectors.groupingBy(
                    ProjectImages::platformOf, TreeMap::new, Collectors.counting()));
    return plan.getServicesList().stream()
        .filter(service -> service.getName().equals(stack.scope(name)))
        .flatMap(
            service -> service.getBefore().getTask().getPlacement().getPlatformsList().stream())
        .map(platform -> "linux/" + platform.getArchitecture())
        .filter(counts::containsKey)
        .findFirst()
        .or(
            () ->
                counts.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey))
        .orElseThrow(
            () ->
                project
                    .services()
                    .at(name)
                    .error(
                        "no available node meets the service's platform and constraints; change"
                            + " them, or add a node"));
  }

  private static Stream<Node> eligible(List<ServiceSpec> services, List<Node> nodes) {
    try {
      List<Constraint> constraints =
          Constraint.parseAll(
              services.stream()
                  .flatMap(spec -> spec.getTask().getPlacement().getConstraintsList().stream())
                  .toList());
      return nodes.stream()
          .filter(
              node ->
                  node.isReady()
                      && node.isActive()
                      && constraints.stream().allMatch(each -> each.matches(node)));
    } catch (Constraint.MalformedConstraintException e) {
      throw new IllegalStateException("the plan accepted a malformed constraint", e);
    }
  }
}
