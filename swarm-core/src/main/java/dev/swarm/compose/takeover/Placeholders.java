package dev.swarm.compose.takeover;

import dev.swarm.compose.mount.AdoptedContainer;
import dev.swarm.compose.mount.AnonymousVolumes;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.operation.deploy.StackNamespace;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates the containers through which {@code compose eject} passes anonymous volumes to Docker
 * Compose. Docker Compose reuses an anonymous volume only if the container that it replaces mounts
 * it. These containers exist only to be replaced, and cannot start.
 */
record Placeholders(StackNamespace stack, ProjectCluster cluster) {
  /** Differs from every real hash, so that Docker Compose replaces the container. */
  private static final String PLACEHOLDER_HASH = AdoptedContainer.LABEL + "config-hash=swarm-eject";

  List<String> ids() throws IOException {
    return cluster
        .docker(
            List.of(
                "ps",
                "--all",
                "--quiet",
                "--no-trunc",
                "--filter=label=" + PLACEHOLDER_HASH,
                "--filter=label=" + AdoptedContainer.LABEL + "project=" + stack.name()))
        .lines()
        .toList();
  }

  /** Removes the existing placeholders, and creates one for each replica with anonymous volumes. */
  void replace(List<ServiceSpec> services, EjectedImages images) throws IOException {
    for (String id : ids()) {
      cluster.docker(List.of("rm", id));
    }
    for (ServiceSpec service : services) {
      create(service, images);
    }
  }

  private void create(ServiceSpec service, EjectedImages images) throws IOException {
    String shortName = stack.descope(service.getAnnotations().getName());
    for (int replica = 1; replica <= replicas(service); replica++) {
      Map<String, String> volumes = anonymousVolumes(service, replica);
      if (volumes.isEmpty()) {
        return;
      }
      List<String> words =
          new ArrayList<>(
              List.of(
                  "create",
                  // Not Docker Compose's own name for the container, which the node still holds.
                  "--name=%s-%s-%d-ejected".formatted(stack.name(), shortName, replica),
                  "--network=none",
                  "--entrypoint=/run-docker-compose-up-first",
                  "--label=" + PLACEHOLDER_HASH));
      Stream.of(
              "project=" + stack.name(),
              "service=" + shortName,
              "container-number=" + replica,
              "oneoff=False")
          .forEach(label -> words.add("--label=" + AdoptedContainer.LABEL + label));
      volumes.forEach((target, name) -> words.add("--volume=" + name + ":" + target + ":nocopy"));
      // Covers the other mount targets with a tmpfs. If the image declares a VOLUME there, the
      // engine would add an anonymous volume, which Docker Compose would use instead of the real
      // one.
      mounts(service).stream()
          .filter(mount -> !ProjectLabels.isAnonymous(mount))
          .forEach(mount -> words.add("--mount=type=tmpfs,target=" + mount.getTarget()));
      words.add(images.idOf(shortName));
      cluster.docker(words);
    }
  }

  static long replicas(ServiceSpec service) {
    return service.hasReplicated() ? Math.max(1, StoppedServices.startedReplicas(service)) : 1;
  }

  static Map<String, String> anonymousVolumes(ServiceSpec service, int replica) {
    return mounts(service).stream()
        .filter(ProjectLabels::isAnonymous)
        .collect(
            Collectors.toMap(
                Mount::getTarget, mount -> AnonymousVolumes.nameFor(service, mount, replica)));
  }

  private static List<Mount> mounts(ServiceSpec service) {
    return service.getTask().getContainer().getMountsList();
  }
}
