package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.model.spec.ImagePrunePolicy.Setting;
import dev.swarm.v1.ImageReport;
import dev.swarm.v1.ImagesGrpc;
import dev.swarm.v1.ImagesGrpc.ImagesBlockingStub;
import dev.swarm.v1.ListImagesRequest;
import dev.swarm.v1.PruneImagesRequest;
import io.grpc.Deadline;
import java.util.function.Function;

/**
 * Lists and removes the container images of all nodes, like {@code swarm image}. A report has a
 * warning for each node that was left out, such as a Docker Engine node or an unreachable node.
 *
 * {@snippet :
 * swarm.images().setPruneThreshold("85");
 * swarm.images().onNode("host-2").prune().getWarningsList().forEach(System.err::println);
 * }
 */
@PublicApi
public final class Images {
  private final SwarmClient swarm;
  private final RetryingManagerConnection connection;
  private final String node;

  /** An empty {@code node} selects all nodes. */
  Images(SwarmClient swarm, RetryingManagerConnection connection, String node) {
    this.swarm = swarm;
    this.connection = connection;
    this.node = node;
  }

  /** Returns the operations on one node's images. The settings always apply to all nodes. */
  public Images onNode(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    if (nameOrId.isBlank()) {
      throw new IllegalArgumentException("the node's name or ID must not be blank");
    }
    return new Images(swarm, connection, nameOrId);
  }

  /** Returns the images, each with the reason why a clean-up keeps it, if there is one. */
  public ImageReport list() {
    return call(stub -> stub.listImages(ListImagesRequest.newBuilder().setNode(node).build()));
  }

  /**
   * Removes and returns the images that Swarm pulled, and that no spec, stack revision or container
   * needs. This can take 90 s, and so need a longer {@linkplain SwarmClient#withTimeout timeout}.
   */
  public ImageReport prune() {
    return prune(false);
  }

  /** Returns the images that {@link #prune()} would remove. */
  public ImageReport planPrune() {
    return prune(true);
  }

  private ImageReport prune(boolean dryRun) {
    PruneImagesRequest request =
        PruneImagesRequest.newBuilder().setNode(node).setDryRun(dryRun).build();
    return call(stub -> stub.pruneImages(request));
  }

  /**
   * Sets the disk usage at which a node removes unused images.
   *
   * @param percent from {@code 1} to {@code 99}, or {@code off}
   */
  public void setPruneThreshold(String percent) {
    Arguments.notNull("percent", percent);
    set(Setting.THRESHOLD, percent);
  }

  /**
   * Sets how long an image may be unused before it is removed.
   *
   * @param age a duration such as {@code 168h}, or {@code off}
   */
  public void setPruneAfter(String age) {
    Arguments.notNull("age", age);
    set(Setting.AFTER, age);
  }

  /**
   * Limits the disk space for pushed images on each manager.
   *
   * @param size such as {@code 20g}, or {@code off}
   */
  public void setPushLimit(String size) {
    Arguments.notNull("size", size);
    set(Setting.PUSH_LIMIT, size);
  }

  /** Returns the operations on the images that the managers store in place of a registry. */
  public PushedImages pushed() {
    return new PushedImages(connection, "");
  }

  private void set(Setting setting, String value) {
    var _ = swarm.updateCluster(spec -> setting.apply(value, spec.getAnnotationsBuilder()));
  }

  private ImageReport call(Function<ImagesBlockingStub, ImageReport> request) {
    // A slow node must not look like an unreachable leader, because a retry repeats the work.
    Deadline deadline = connection.deadline();
    return connection.callService(
        ImagesGrpc::newBlockingStub, stub -> request.apply(stub.withDeadline(deadline)));
  }
}
