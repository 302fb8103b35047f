package dev.swarm.manager.image;

import dev.swarm.core.image.PushControl;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.port.ReplicatedLog.Peer;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.grpc.GrpcStatusText;
import dev.swarm.v1.HoldImageRequest;
import dev.swarm.v1.ImageContent;
import dev.swarm.v1.ListStoredImagesRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The requests to all managers about their copies of images. Calls block. */
record ImageQuorum(
    ImageReplica replica, ImagePeers peers, Supplier<Snapshot> state, Executor blocking) {
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(3);

  /** Returns when a majority has the image, which this manager has. The others continue to copy. */
  void replicate(ImageContent image) throws IOException {
    List<Peer> others = peers.others();
    BlockingQueue<Optional<String>> answers = new LinkedBlockingQueue<>();
    others.forEach(peer -> blocking.execute(() -> answers.add(hold(peer, image))));
    int needed = (others.size() + 1) / 2;
    List<String> failures = new ArrayList<>();
    try {
      for (int answered = 0; answered - failures.size() < needed; answered++) {
        answers.take().ifPresent(failures::add);
        if (others.size() - failures.size() < needed) {
          throw new IOException(
              "a majority of the managers must store the image, but "
                  + String.join("; ", failures));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the manager has been shut down");
    }
  }

  /** Returns the failure, if there is one. */
  private Optional<String> hold(Peer peer, ImageContent image) {
    try {
      var unused =
          peers
              .stub(peer, ImageReplica.COPY_TIMEOUT)
              .holdImage(
                  HoldImageRequest.newBuilder()
                      .setContent(image)
                      .setIndex(state.get().index())
                      .build());
      return Optional.empty();
    } catch (RuntimeException e) {
      return Optional.of(
          "%s failed: %s"
              .formatted(
                  state.get().nodeName(new NodeId(peer.id())),
                  GrpcStatusText.of(io.grpc.Status.fromThrowable(e))));
    }
  }

  /** Returns, by digest, how many reachable managers have each image. */
  Map<String, Integer> copies() {
    return copiesWithout("");
  }

  /** Returns the images that no manager that answers has. Also works on a follower. */
  List<PushedImage> lost() {
    List<PushedImage> lost = new ArrayList<>(PushControl.all(state.get()).toList());
    Set<String> own = Set.copyOf(replica.complete());
    lost.removeIf(image -> own.contains(image.digest()));
    if (!lost.isEmpty()) {
      Set<String> elsewhere = storedOn(peers.others()).collect(Collectors.toSet());
      lost.removeIf(image -> elsewhere.contains(image.digest()));
    }
    return lost;
  }

  private Map<String, Integer> copiesWithout(String manager) {
    List<Peer> asked =
        peers.reachable().stream().filter(peer -> !peer.id().equals(manager)).toList();
    return Stream.concat(replica.complete().stream(), storedOn(asked))
        .collect(Collectors.toMap(digest -> digest, unused -> 1, Integer::sum));
  }

  /** Whether a reachable manager has an image that no majority of the other reachable ones has. */
  boolean dependsOn(String manager) {
    List<Peer> reachable = peers.reachable();
    Map<String, Integer> elsewhere = copiesWithout(manager);
    return reachable.stream()
        .filter(peer -> peer.id().equals(manager))
        .flatMap(peer -> storedOn(peer).stream())
        .anyMatch(digest -> elsewhere.getOrDefault(digest, 0) <= reachable.size() / 2);
  }

  private Stream<String> storedOn(List<Peer> asked) {
    List<CompletableFuture<List<String>>> answers =
        asked.stream()
            .map(peer -> CompletableFuture.supplyAsync(() -> storedOn(peer), blocking))
            .toList();
    return answers.stream().flatMap(answer -> answer.join().stream());
  }

  private List<String> storedOn(Peer peer) {
    try {
      return peers
          .stub(peer, LIST_TIMEOUT)
          .listStoredImages(ListStoredImagesRequest.getDefaultInstance())
          .getDigestsList();
    } catch (StatusRuntimeException e) {
      return List.of();
    }
  }
}
