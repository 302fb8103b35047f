package dev.swarm.core.operation.image;

import com.google.protobuf.Timestamp;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.spec.ImagePlatforms;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.GetBlobRequest;
import dev.swarm.v1.ImageBlob;
import dev.swarm.v1.ImageContent;
import dev.swarm.v1.PushedImageInfo;
import dev.swarm.v1.PushedImageList;
import dev.swarm.v1.RemovePushedImageRequest;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.Platform;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides the requests that store, list and remove pushed images. */
public final class PushControl {
  private static final int IMAGES_PER_STACK_MAX = 500;
  private static final int IMAGES_MAX = 5_000;

  /** Leaves room for a node's loopback address within Docker's limit of 255. */
  private static final int NAME_CHARS_MAX = 230;

  private static final Comparator<PushedImage> ORDER =
      Comparator.comparing(PushedImage::stack)
          .thenComparing(PushedImage::name)
          .thenComparing(image -> !image.current())
          .thenComparingLong(image -> -image.meta().createdAtMillis())
          .thenComparing(PushedImage::digest);

  private PushControl() {}

  /** Returns why no image can be pushed under this name. */
  public static Optional<Rejection> refusal(Snapshot state, String stack, String name) {
    String pushed = PushedReference.of(name);
    return Checks.refuseIf(
            !stack.matches("([a-zA-Z0-9][\\w-]{0,62})?"),
            "'" + stack + "' is not a valid stack name")
        .or(() ->
            Checks.refuseIf(
                !ImageReference.isTagOnly(name) || pushed.length() > NAME_CHARS_MAX,
                "a pushed image needs a name of at most 210 characters and no digest, as in"
                    + " web:1.2"))
        .or(() ->
            ImageReference.flaw(name).or(() -> ImageReference.flaw(pushed)).map(Refuse::invalid))
        .or(() -> tooMany(state, stack));
  }

  private static Optional<Rejection> tooMany(Snapshot state, String stack) {
    return all(state).count() < IMAGES_MAX
            && all(state).filter(image -> image.stack().equals(stack)).count()
                < IMAGES_PER_STACK_MAX
        ? Checks.OK
        : Optional.of(
            Refuse.precondition(
                "cannot push an image: a stack may have %d pushed images, and the swarm %d; remove some with 'swarm image rm'"
                    .formatted(IMAGES_PER_STACK_MAX, IMAGES_MAX)));
  }

  /** Rejects an image that none of the swarm's nodes could run. */
  public static Optional<Rejection> refusalOfPlatform(Snapshot state, String name, Platform image) {
    List<Platform> nodes =
        state.nodes().stream()
            .map(Node::description)
            .filter(NodeDescription::hasPlatform)
            .map(NodeDescription::getPlatform)
            .toList();
    List<Platform> wanted = ImagePlatforms.of(image);
    if (nodes.isEmpty() || nodes.stream().anyMatch(node -> ImagePlatforms.allow(wanted, node))) {
      return Checks.OK;
    }
    List<String> offered = nodes.stream().map(ImagePlatforms::name).distinct().sorted().toList();
    return Optional.of(
        Refuse.precondition(
            "cannot push image %s: it is for %s, but the nodes run %s; build it for their platform, with 'docker build --platform %s'"
                .formatted(
                    name,
                    ImagePlatforms.name(image),
                    String.join(" and ", offered),
                    offered.getFirst())));
  }

  /** Makes {@code content} the name's newest version. A majority of the managers must have it. */
  public static Decision<PushedImageInfo> store(String stack, String name, ImageContent content) {
    return (draft, context) -> {
      Optional<Rejection> wrong = refusal(draft, stack, name);
      if (wrong.isPresent()) {
        return Verdict.reject(wrong.get());
      }
      PushedImage image =
          new PushedImage(
              stack,
              PushedReference.of(name),
              Meta.NONE,
              content,
              true,
              context.now().toEpochMilli());
      Stream<PushedImage> replaced =
          versions(draft, stack, name)
              .filter(old -> old.current() && !old.id().equals(image.id()))
              .map(old -> old.withUse(false, 0));
      return Verdict.accept(
          Stream.concat(replaced, Stream.of(image))
              .<Change>map(each -> new Change.Put<>(StoredKinds.PUSHED_IMAGES, each))
              .toList(),
          state ->
              describe(state.table(StoredKinds.PUSHED_IMAGES).getOrDefault(image.id(), image))
                  .build());
    };
  }

  /** Removes the versions of an image that nothing needs. Rejected if there are none. */
  public static Decision<PushedImageList> remove(RemovePushedImageRequest request) {
    String digest = ImageReference.parse(request.getName()).digest().orElse("");
    return (draft, context) -> {
      List<PushedImage> versions =
          versions(draft, request.getStack(), request.getName())
              .filter(image -> image.digest().startsWith(digest))
              .toList();
      if (versions.isEmpty()) {
        return Verdict.reject(
            Refuse.missing(
                "pushed image %s not found %s"
                    .formatted(
                        request.getName(),
                        request.getStack().isEmpty()
                            ? "among the shared images: if it belongs to a stack, name that stack"
                            : "in stack " + request.getStack())));
      }
      Map<String, String> needed = NeededImages.ofCluster(draft);
      List<PushedImage> unused =
          versions.stream()
              .filter(image -> !needed.containsKey(image.digest()) || isLeftOver(draft, image))
              .toList();
      if (unused.isEmpty()) {
        return Verdict.reject(
            Refuse.precondition(
                "cannot remove pushed image %s: it is kept for %s"
                    .formatted(request.getName(), needed.get(versions.getFirst().digest()))));
      }
      return Verdict.accept(
          unused.stream()
              .<Change>map(image -> new Change.Remove(StoredKinds.PUSHED_IMAGES, image.id()))
              .toList(),
          snapshot ->
              PushedImageList.newBuilder()
                  .addAllImages(unused.stream().map(image -> describe(image).build()).toList())
                  .build());
    };
  }

  /**
   * Whether an image's stack was removed, so that only its last tasks name the image. A stack that
   * has pushed the same content has its own record.
   */
  private static boolean isLeftOver(Snapshot state, PushedImage image) {
    String stack = image.stack();
    if (stack.isEmpty() || exists(state, stack)) {
      return false;
    }
    return !NeededImages.specs(state).containsKey(image.digest())
        || all(state)
            .filter(other -> other.digest().equals(image.digest()))
            .anyMatch(other -> other.stack().isEmpty() || exists(state, other.stack()));
  }

  private static boolean exists(Snapshot state, String stack) {
    return !state.stackRevisions().getOrDefault(stack, List.of()).isEmpty()
        || state.table(StoredKinds.DEPLOY_PARTS).stream()
            .anyMatch(part -> part.stack().equals(stack))
        || state.services().stream()
            .anyMatch(service -> StackLabel.of(service.spec().getAnnotations()).equals(stack));
  }

  /**
   * Lists a stack's images, or all if {@code stack} is empty.
   *
   * @param copies by digest, how many managers have the image
   */
  public static PushedImageList list(Snapshot state, String stack, Map<String, Integer> copies) {
    Map<String, String> needed = NeededImages.ofCluster(state);
    PushedImageList.Builder list = PushedImageList.newBuilder();
    all(state)
        .filter(image -> stack.isEmpty() || image.stack().equals(stack))
        .sorted(ORDER)
        .forEach(image ->
            list.addImages(
                describe(image)
                    .setKeptFor(needed.getOrDefault(image.digest(), ""))
                    .setCopies(copies.getOrDefault(image.digest(), 0))));
    return list.build();
  }

  /**
   * Returns the digest of the requested blob, if the node may read it. As with secrets, the node
   * must have a task that needs the blob.
   */
  public static Optional<String> readableBlob(Snapshot state, NodeId node, GetBlobRequest request) {
    return blob(state, request).filter(_ -> needs(state, node, request.getImage()));
  }

  /** Returns the digest of the requested blob, if the image exists and has that blob. */
  public static Optional<String> blob(Snapshot state, GetBlobRequest request) {
    boolean manifest = request.getDigest().equals(request.getImage());
    return all(state)
        .filter(image ->
            manifest
                || PushedImage.blobs(image.content())
                    .anyMatch(blob -> blob.getDigest().equals(request.getDigest())))
        .filter(image -> image.digest().equals(request.getImage()))
        .findAny()
        .map(image -> manifest ? image.content().getManifest().getDigest() : request.getDigest());
  }

  private static boolean needs(Snapshot state, NodeId node, String image) {
    return state
        .tasksOnInOrder(node)
        .filter(task ->
            !task.isDead() && task.template().policy().plugins().contains(TaskPolicy.PUSHED_IMAGES))
        .flatMap(task -> ImageKeys.of(task.template().spec()))
        .anyMatch(image::equals);
  }

  public static Stream<PushedImage> all(Snapshot state) {
    return state.table(StoredKinds.PUSHED_IMAGES).stream();
  }

  private static Stream<PushedImage> versions(Snapshot state, String stack, String name) {
    String pushed = PushedReference.of(name);
    return all(state)
        .filter(image -> image.stack().equals(stack) && image.name().equals(pushed))
        .sorted(ORDER);
  }

  private static PushedImageInfo.Builder describe(PushedImage image) {
    return PushedImageInfo.newBuilder()
        .setStack(image.stack())
        .setReference(image.reference())
        .setPlatform(ImagePlatforms.name(image.content().getPlatform()))
        .setSizeBytes(
            PushedImage.blobs(image.content()).distinct().mapToLong(ImageBlob::getSize).sum())
        .setPushedAt(Timestamp.newBuilder().setSeconds(image.meta().createdAt().getEpochSecond()))
        .setCurrent(image.current());
  }
}
