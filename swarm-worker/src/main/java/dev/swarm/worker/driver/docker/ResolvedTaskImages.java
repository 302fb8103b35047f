package dev.swarm.worker.driver.docker;

import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Maps the image names in a task's spec to the local images from which its container is created.
 */
record ResolvedTaskImages(Map<String, Image> byName) {
  static final ResolvedTaskImages AS_SPECIFIED = new ResolvedTaskImages(Map.of());

  /** A local image's reference, with a warning if the image is a fallback after a failed pull. */
  record Image(String reference, Optional<String> warning) {}

  List<String> warnings() {
    return byName.values().stream().flatMap(image -> image.warning().stream()).toList();
  }

  Task applyTo(Task task) {
    Task.Builder local = task.toBuilder();
    ContainerSpec.Builder spec = local.getSpecBuilder().getContainerBuilder();
    spec.setImage(reference(spec.getImage()));
    for (Mount.Builder mount : spec.getMountsBuilderList()) {
      if (mount.getType() == Mount.Type.IMAGE) {
        mount.setSource(reference(mount.getSource()));
      }
    }
    return local.build();
  }

  String reference(String name) {
    Image image = byName.get(name);
    return image == null ? name : image.reference();
  }
}
