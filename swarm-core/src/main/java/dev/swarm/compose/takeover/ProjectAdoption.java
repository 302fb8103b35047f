package dev.swarm.compose.takeover;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.mount.AdoptedContainer;
import dev.swarm.compose.mount.Inspected;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.operation.deploy.DeployRequests;
import dev.swarm.host.HeldNameRelease;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployResponse;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.Progress;
import dev.swarm.v1.UpdateProjectRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Replaces the containers of a Docker Compose project on the client's node with tasks that have the
 * same images and data. If the deploy fails, the containers run again.
 */
public final class ProjectAdoption {
  /**
   * The deploy's timeout if the user gives none. Without one, a task that never starts would keep
   * the project down, instead of returning it to Docker Compose.
   */
  private static final Duration TIMEOUT_DEFAULT = Duration.ofMinutes(5);

  private static final String SAVED_TAG = "-before-adoption";
  private static final String BUILT_TAG = "-for-adoption";

  private final ProjectDeploy deploy;
  private final TakeoverCluster cluster;
  private final String stack;
  private final TakeoverVolumes onNode;
  private final ContainerComparison check;
  private final AdoptedHealth health;
  private final ComposeContainers containers;

  /** Whether an interrupted adoption has deployed the services, whose volumes have the data. */
  private final boolean resumed;

  /** Maps the name of each container's anonymous volume to that of the task's volume. */
  private final Map<String, String> volumes;

  private final Set<String> handedOver = new HashSet<>();
  private List<String> tags = List.of();
  private boolean submitted;
  private volatile boolean cancelled;

  /**
   * Checks a deploy that {@link ProjectDeploy#adopts}, and changes nothing.
   *
   * @throws ComposeError if the tasks would not start, or would lack a container's data
   */
  public ProjectAdoption(ProjectDeploy deploy, TakeoverCluster cluster) throws IOException {
    this.deploy = deploy;
    this.cluster = cluster;
    stack = deploy.request().getStack();
    Node node = deploy.origin().client().orElseThrow();
    onNode = new TakeoverVolumes(cluster, node.idText());
    resumed = !cluster.services().isEmpty();
    check = new ContainerComparison(deploy, deploy.namespace(), node.name());
    volumes = check.matchVolumes();
    check.requireSameLocalImages(cluster);
    check.requirePlacement(deploy.plan(), false);
    health = new AdoptedHealth(deploy, check, cluster);
    health.requireNoFailure();
    containers = new ComposeContainers(deploy.origin(), deploy.request().getSpec(), cluster);
  }

  /** Describes what becomes of each container. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>();
    for (AdoptedContainer container : deploy.origin().containers()) {
      notes.add(container.name() + ": " + outcomeOf(container));
    }
    notes.addAll(check.describeNodes(deploy.plan()));
    if (deploy.request().getSpec().getConfigsCount() + deploy.request().getSpec().getSecretsCount()
        > 0) {
      notes.add(
          "Files that are sent, such as renewed certificates, change in the tasks only with 'up' or"
              + " 'restart'.");
    }
    notes.addAll(check.warnings());
    notes.add(
        "The containers' logs, and their files outside of volumes and directories, are not kept.");
    return notes;
  }

  private String outcomeOf(AdoptedContainer container) {
    if (!deploy.origin().replaced().contains(container)) {
      return "is stopped, and is removed";
    }
    if (deploy.images().builderOf(container.service()).isPresent()) {
      return "a task replaces it, with its volumes and a new build of its image";
    }
    return "a task replaces it, with its volumes and its image";
  }

  /**
   * Builds, pushes and pulls the images while the containers still run, and returns the request.
   */
  public DeployRequest prepare() throws IOException {
    prepareImages();
    health.awaitFirstResults();
    DeployRequest.Builder request =
        deploy.request().toBuilder().clearInspect().clearRollbackOnFailure();
    if (Durations.toJava(request.getTimeout()).isZero()) {
      request.setTimeout(Durations.toWire(TIMEOUT_DEFAULT));
    }
    return DeployRequests.untilHealthy(request.build());
  }

  /**
   * Builds and pushes the images, and then points each local tag back to its former image, which
   * Docker Compose needs if the adoption fails. The new images get the tags after a success.
   */
  private void prepareImages() throws IOException {
    tags =
        deploy.images().services().stream()
            .map(deploy.images()::localName)
            .distinct()
            .filter(
                tag -> ImageReference.isTagOnly(tag) && Inspected.image(cluster, tag).isPresent())
            .toList();
    for (String tag : tags) {
      cluster.docker(List.of("tag", tag, tag + SAVED_TAG));
    }
    try {
      deploy.prepareImages();
    } finally {
      for (String tag : tags) {
        cluster.docker(List.of("tag", tag, tag + BUILT_TAG));
        renameTag(tag + SAVED_TAG, tag);
      }
    }
  }

  private void renameTag(String from, String to) throws IOException {
    cluster.docker(List.of("tag", from, to));
    cluster.docker(List.of("rmi", from));
  }

  /** Makes {@link #run} fail soon. Thread-safe. */
  public void cancel() {
    cancelled = true;
  }

  /**
   * Replaces the containers, and returns once the deploy has succeeded.
   *
   * @throws IOException if it failed; the message says what runs now
   */
  public DeployResponse run(DeployRequest request) throws IOException {
    reserve(request);
    DeployResponse response;
    try {
      cluster.report("Stopping Docker Compose's containers");
      containers.stop();
      for (Map.Entry<String, String> volume : volumes.entrySet()) {
        if (!resumed) {
          handedOver.add(volume.getKey());
          onNode.handOver(volume.getKey(), volume.getValue());
        }
      }
      requireNotCancelled();
      cluster.report("Starting the tasks");
      submitted = true;
      response = await(cluster.deploy(request));
    } catch (IOException | RuntimeException e) {
      throw new IOException(
          "cannot adopt project %s: %s\n%s".formatted(stack, Reason.of(e), undo()), e);
    }
    deploy.recordCheckout();
    return removeContainers(response);
  }

  /** Creates the anonymous volumes, so that the managers plan their tasks on this node. */
  private void reserve(DeployRequest request) throws IOException {
    ListVolumesResponse listing = cluster.volumes();
    if (!ids(listing).equals(ids(deploy.origin().listing()))) {
      throw deploy.origin().cannotAdopt("its containers have changed since the plan; try again");
    }
    deploy.storeDirectory();
    List<String> created = new ArrayList<>();
    try {
      for (String volume : volumes.values()) {
        if (listing.getCopiesList().stream().noneMatch(copy -> copy.getName().equals(volume))) {
          onNode.create(volume);
          created.add(volume);
        }
      }
      check.requirePlacement(cluster.plan(request), true);
      requireNotCancelled();
    } catch (IOException | RuntimeException e) {
      for (String volume : created) {
        onNode.remove(volume);
      }
      throw e;
    }
  }

  private static Set<String> ids(ListVolumesResponse listing) {
    return listing.getComposeContainersList().stream()
        .map(each -> each.getId() + each.getRunning())
        .collect(Collectors.toSet());
  }

  private DeployResponse await(DeployResponse started) throws IOException {
    DeployStatus status = started.getStatus();
    while (status.getProgress().getState() == Progress.State.WAITING) {
      requireNotCancelled();
      cluster.pause();
      status = cluster.status(status.getDeployment().getId());
    }
    if (status.getProgress().getState() != Progress.State.DONE) {
      throw new IOException(status.getProgress().getMessage());
    }
    return started.toBuilder().setStatus(status).build();
  }

  private void requireNotCancelled() throws IOException {
    if (cancelled) {
      throw new IOException("the adoption was interrupted");
    }
  }

  private DeployResponse removeContainers(DeployResponse response) {
    try {
      containers.remove();
      for (String tag : tags) {
        renameTag(tag + BUILT_TAG, tag);
      }
      for (String emptied : handedOver) {
        cluster.docker(List.of("volume", "rm", emptied));
      }
      DeployResponse.Builder result = response.toBuilder();
      volumes.forEach((former, current) -> {
        if (!handedOver.contains(former)) {
          result.addWarnings(
              "The tasks use volume %2$s, which has the data from before the interrupted adoption. Volume %1$s is kept, with anything that Docker Compose wrote since; if you do not need it, run 'docker volume rm %1$s'."
                  .formatted(former, current));
        }
      });
      return result.addAllWarnings(TakeoverVolumes.retire(cluster, deploy.binds())).build();
    } catch (IOException e) {
      return response.toBuilder()
          .addWarnings(
              "The tasks run, but Docker Compose's containers, networks or empty volumes remain: "
                  + Reason.of(e))
          .build();
    }
  }

  private void awaitNames() {
    try {
      HeldNameRelease.await(cluster::volumes, cluster::pause);
    } catch (IOException e) {
      // Only a warning, because the containers are already running again.
      cluster.warn(Reason.of(e));
    }
  }

  /** Returns the project to Docker Compose, and says what runs afterwards. */
  private String undo() {
    boolean interrupted = Thread.interrupted();
    try {
      // Removes the stack first: no container may start while a task may still write the same
      // files.
      if (submitted || resumed) {
        cluster.removeStack();
        cluster.updateProject(
            UpdateProjectRequest.newBuilder()
                .setStack(stack)
                .setForgetImages(true)
                .setForgetPaths(true)
                .build());
      }
      for (Map.Entry<String, String> volume : volumes.entrySet()) {
        if (resumed || handedOver.contains(volume.getKey())) {
          onNode.handOver(volume.getValue(), volume.getKey());
          onNode.remove(volume.getValue());
        }
      }
      containers.start();
      awaitNames();
      return containers.wereRunning()
          ? "Docker Compose's containers run again."
          : "Docker Compose has the project again; start it with 'docker compose up -d'.";
    } catch (IOException | RuntimeException e) {
      return "Docker Compose's containers are still stopped: %s\nNo data was deleted. Run 'swarm compose up --adopt' again, which finishes or undoes the adoption."
          .formatted(Reason.of(e));
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
