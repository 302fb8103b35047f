package dev.swarm.core.operation.image;

import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.model.PushedImage;
import dev.swarm.v1.NodeImage;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.TaskSpec;
import java.util.stream.Stream;

/** Matches image references with a node's images: a reference names an image that has its key. */
public final class ImageKeys {
  private ImageKeys() {}

  /**
   * Returns a reference's digest, ID or normalized tag. A digest matches under any repository's
   * name, because a task falls back to such an image when its registry is unavailable.
   */
  public static String of(String reference) {
    if (ImageReference.isId(reference)) {
      return reference.contains(":") ? reference : "sha256:" + reference;
    }
    return ImageReference.parse(reference)
        .digest()
        .map(digest ->
            PushedReference.isOnNode(reference) ? PushedImage.publicDigest(digest) : digest)
        .orElseGet(() -> ImageReference.normalized(reference));
  }

  public static Stream<String> of(NodeImage image) {
    return Stream.concat(Stream.of(image.getId()), image.getNamesList().stream())
        .map(ImageKeys::of);
  }

  /** Returns the keys of a task's image, and of the images that the task mounts. */
  public static Stream<String> of(TaskSpec task) {
    Stream<String> mounted =
        task.getContainer().getMountsList().stream()
            .filter(mount -> mount.getType() == Mount.Type.IMAGE)
            .map(Mount::getSource);
    return Stream.concat(Stream.of(task.getContainer().getImage()), mounted).map(ImageKeys::of);
  }
}
