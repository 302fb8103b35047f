package dev.swarm.manager.operation.image;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.operation.image.ImageCopies;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.grpc.GrpcStatusText;
import dev.swarm.v1.HoldImageRequest;
import dev.swarm.v1.ImageContent;
import dev.swarm.v1.ListStoredImagesRequest;
import dev.swarm.v1.StoredImages;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;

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
      var _ =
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

  /** Asks the managers that the leader can reach. */
  ImageCopies copies() throws IOException {
    return copies(peers.reachable());
  }

  /** A manager that does not answer counts as one without images. */
  ImageCopies copies(List<Peer> asked) throws IOException {
    Map<NodeId, CompletableFuture<StoredImages>> answers = new HashMap<>();
    asked.forEach(peer ->
        answers.put(
            new NodeId(peer.id()), CompletableFuture.supplyAsync(() -> storedOn(peer), blocking)));
    Map<NodeId, StoredImages> all =
        new TreeMap<>(Map.of(new NodeId(peers.self()), replica.stored()));
    answers.forEach((manager, answer) -> all.put(manager, answer.join()));
    return new ImageCopies(all);
  }

  private StoredImages storedOn(Peer peer) {
    try {
      return peers
          .stub(peer, LIST_TIMEOUT)
          .listStoredImages(ListStoredImagesRequest.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      return StoredImages.getDefaultInstance();
    }
  }
}
