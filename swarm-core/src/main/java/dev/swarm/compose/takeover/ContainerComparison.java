package dev.swarm.compose.takeover;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.build.ProjectImages;
import dev.swarm.compose.file.InPlaceFiles;
import dev.swarm.compose.mount.AdoptedContainer;
import dev.swarm.compose.mount.AnonymousVolumes;
import dev.swarm.compose.mount.Inspected;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.project.MachineUse;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.compose.project.ProjectStops;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.core.operation.image.ImageVolumeQuery;
import dev.swarm.v1.PendingTask;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackService;
import dev.swarm.v1.TaskChange;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Compares Docker Compose's containers with the planned tasks, which must get all their data. */
record ContainerComparison(ProjectDeploy deploy, StackNamespace stack, String node) {
  /**
   * Maps the name of each container's anonymous volume to that of the task's volume that gets its
   * data.
   *
   * @throws ComposeError if a task would not replace a container, or would mount other data
   */
  Map<String, String> matchVolumes() {
    List<AdoptedContainer> replaced = deploy.origin().replaced();
    requireNoOtherContainers(replaced);
    Map<String, String> volumes = new LinkedHashMap<>();
    Map<String, Integer> replicas = new HashMap<>();
    for (AdoptedContainer container : lendersFirst(replaced)) {
      ServiceSpec service = serviceOf(container);
      int replica = replicas.merge(container.service(), 1, Integer::sum);
      long replicasMax =
          Math.max(
              service.getReplicated().getReplicas(),
              service.getReplicatedJob().getTotalCompletions());
      if (replica > Math.max(1, replicasMax)) {
        throw refusal(
            "service %1$s has more containers than replicas; set deploy.replicas, or pass --scale %1$s=N"
                .formatted(container.service()));
      }
      for (Map.Entry<String, String> written : container.written().entrySet()) {
        String target = written.getKey();
        String source = written.getValue();
        Mount mount = mountAt(service, target);
        if (mount.getType() == Mount.Type.CLUSTER) {
          throw refusal(
              "container %s has its data at %s in %s, but its task would have cluster volume %s; adopt the project with the local volume, and copy the data afterwards"
                  .formatted(container.name(), target, source, mount.getSource()));
        } else if (ProjectLabels.isAnonymous(mount)
            && container.anonymousVolumes().containsKey(target)) {
          volumes.put(source, AnonymousVolumes.nameFor(service, mount, replica));
        } else if (!isSame(volumes.getOrDefault(source, source), mount)) {
          String planned = mount.getSource().isEmpty() ? "other files" : mount.getSource();
          throw refusal(
              "container %s has %s at %s, but its task would have %s; use the directory, files and variables that Docker Compose had, or apply the change with 'docker compose up -d' first"
                  .formatted(container.name(), source, target, planned));
        }
      }
    }
    return volumes;
  }

  /**
   * Sorts the containers by their dependencies. A container with {@code volumes_from} then comes
   * after the one whose anonymous volumes it shares, so those are matched first.
   */
  private List<AdoptedContainer> lendersFirst(List<AdoptedContainer> containers) {
    return ProjectStops.stages(deploy.origin().project(), containers, AdoptedContainer::service)
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  private void requireNoOtherContainers(List<AdoptedContainer> replaced) {
    for (AdoptedContainer container : deploy.origin().containers()) {
      if (container.isOneOff() && container.isRunning()) {
        throw refusal(
            "'docker compose run' still runs container %s; wait for it, or stop it"
                .formatted(container.name()));
      }
      if (!container.isOneOff()
          && !replaced.contains(container)
          && (container.isRunning() || !container.anonymousVolumes().isEmpty())) {
        throw refusal(
            "this deploy lacks service %s of container %s; select the service, pass its --profile or --file, or remove the container"
                .formatted(container.service(), container.name()));
      }
    }
  }

  private static Mount mountAt(ServiceSpec service, String target) {
    return service.getTask().getContainer().getMountsList().stream()
        .filter(mount -> ImageVolumeQuery.normalized(mount.getTarget()).equals(target))
        .findAny()
        .orElse(Mount.getDefaultInstance());
  }

  private static boolean isSame(String source, Mount mount) {
    return mount.getSource().startsWith("/")
        ? InPlaceFiles.isSame(Path.of(source), Path.of(mount.getSource()))
        : source.equals(mount.getSource());
  }

  /**
   * Rejects the adoption if an image is pushed by its local tag, and that tag no longer points to
   * the image that the container runs.
   */
  void requireSameLocalImages(ProjectCluster cluster) {
    ProjectImages images = deploy.images();
    List<String> pushed = images.services();
    for (AdoptedContainer container : deploy.origin().replaced()) {
      String name = container.service();
      if (pushed.contains(name)
          && images.builderOf(name).isEmpty()
          && Inspected.image(cluster, images.localName(name))
              .filter(image -> image.text("Id").equals(container.imageId()))
              .isEmpty()) {
        throw refusal(
            "%s is no longer the image of container %s; apply the change with 'docker compose up -d' first"
                .formatted(images.localName(name), container.name()));
      }
    }
  }

  /**
   * Rejects a plan in which a task waits, or starts on another node than its data.
   *
   * @param withAnonymous whether the managers know the anonymous volumes yet
   */
  void requirePlacement(StackPlan plan, boolean withAnonymous) {
    if (plan.getPrediction().getPendingCount() > 0) {
      PendingTask task = plan.getPrediction().getPending(0);
      throw refusal("task %s would not start: %s".formatted(task.getTask(), task.getReason()));
    }
    Map<String, Long> needed =
        deploy.origin().replaced().stream()
            .filter(container -> needsItsNode(container, plan, withAnonymous))
            .collect(
                Collectors.groupingBy(
                    container -> stack.scope(container.service()), Collectors.counting()));
    needed.forEach((service, containers) -> {
      List<String> nodes = nodesOf(service, plan);
      if (Collections.frequency(nodes, node) < Math.min(containers, nodes.size())) {
        throw refusal(
            "service %s would start on another node, without its data or its machine's network; activate node %s, and let the service's placement choose it"
                .formatted(service, node));
      }
    });
  }

  private static List<String> nodesOf(String service, StackPlan plan) {
    return plan.getPrediction().getChangesList().stream()
        .filter(task -> task.getService().equals(service))
        .map(TaskChange::getToNode)
        .toList();
  }

  /** Names each service's nodes. */
  List<String> describeNodes(StackPlan plan) {
    List<String> lines = new ArrayList<>();
    for (StackPlan.Service service : plan.getServicesList()) {
      Set<String> nodes = new TreeSet<>(nodesOf(service.getName(), plan));
      nodes.remove("");
      if (deploy.origin().replaced().stream()
          .anyMatch(each ->
              stack.scope(each.service()).equals(service.getName())
                  && !each.anonymousVolumes().isEmpty())) {
        // The plan cannot know that the service must run here: the managers learn of its anonymous
        // volumes only after the user has agreed to the adoption.
        nodes = Set.of(node);
      }
      if (!nodes.isEmpty()) {
        lines.add(
            "%s: runs on node %s"
                .formatted(stack.descope(service.getName()), String.join(", ", nodes)));
      }
    }
    return lines;
  }

  private boolean needsItsNode(AdoptedContainer container, StackPlan plan, boolean withAnonymous) {
    ServiceSpec planned = serviceOf(container);
    // A service that uses its machine's network, sockets or devices must stay on this node, unless
    // the user has chosen its nodes with a constraint.
    if (MachineUse.by(planned) && planned.getTask().getPlacement().getConstraintsCount() == 0) {
      return true;
    }
    for (String target : container.written().keySet()) {
      Mount mount = mountAt(planned, target);
      boolean tied =
          ProjectLabels.isAnonymous(mount) ? withAnonymous : hasData(planned, mount, plan);
      if (tied) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasData(ServiceSpec service, Mount mount, StackPlan plan) {
    if (mount.getType() == Mount.Type.BIND) {
      return HostPathMount.of(service).stream()
          .filter(HostPathMount::writes)
          .map(bind -> Path.of(bind.path()))
          .anyMatch(path -> Files.isDirectory(path) || Files.isRegularFile(path));
    }
    return plan.getVolumesList().stream()
        .filter(volume -> volume.getName().equals(mount.getSource()))
        .anyMatch(volume -> !volume.getNodesList().isEmpty());
  }

  /** Names the variables that the tasks get with other values, but never the values. */
  List<String> warnings() {
    Set<String> warnings = new LinkedHashSet<>();
    for (AdoptedContainer container : deploy.origin().replaced()) {
      List<String> had = container.details().at("Config", "Env").texts();
      List<String> changed =
          serviceOf(container).getTask().getContainer().getEnvList().stream()
              .filter(variable -> !LifecycleHooks.isEntry(variable))
              .filter(variable ->
                  variable.contains("=") && !variable.contains("{{") && !had.contains(variable))
              .map(variable -> variable.split("=", 2)[0])
              .toList();
      if (container.isRunning() && !changed.isEmpty()) {
        warnings.add(
            "%s: these variables differ from its container's: %s"
                .formatted(container.service(), String.join(", ", changed)));
      }
    }
    return List.copyOf(warnings);
  }

  ServiceSpec serviceOf(AdoptedContainer container) {
    return deploy.request().getSpec().getServicesList().stream()
        .map(StackService::getSpec)
        .filter(spec -> spec.getAnnotations().getName().equals(stack.scope(container.service())))
        .findAny()
        .orElseThrow();
  }

  private ComposeError refusal(String reason) {
    return deploy.origin().cannotAdopt(reason);
  }
}
