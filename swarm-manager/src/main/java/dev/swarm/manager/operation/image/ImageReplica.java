package dev.swarm.manager.operation.image;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.operation.image.PushControl;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.image.BlobDownload;
import dev.swarm.v1.GetBlobRequest;
import dev.swarm.v1.HoldImageRequest;
import dev.swarm.v1.ImageBlob;
import dev.swarm.v1.ImageContent;
import dev.swarm.v1.StoredImages;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps this manager's blobs equal to those of the pushed images: copies missing blobs from other
 * managers, and deletes the blobs that no image or push needs. Calls block. Thread-safe.
 */
final class ImageReplica {
  /** How long a manager may take to copy the image of a push. */
  static final Duration COPY_TIMEOUT = Duration.ofMinutes(30);

  /** Also covers the time for which the push may then be idle. */
  private static final Duration LEASE = COPY_TIMEOUT.plusMinutes(15);

  /**
   * Keeps blobs until a Raft entry after {@code index} stores {@code image}, or until it expires.
   */
  private record Lease(String image, long index, Set<String> blobs, long startNanos) {}

  private final BlobStore store;
  private final ImagePeers peers;
  private final Supplier<Snapshot> state;
  private final Clock clock;
  private final Map<String, CompletableFuture<Void>> copying = new ConcurrentHashMap<>();
  private final List<Lease> leases = new ArrayList<>(); // guarded by this
  private final Map<Object, Set<String>> pins = new HashMap<>(); // guarded by this

  /** The blobs from before a restart that no image has. Their push may be about to finish. */
  private final Set<String> leftOver; // guarded by this

  ImageReplica(BlobStore store, ImagePeers peers, Supplier<Snapshot> state, Clock clock) {
    this.store = store;
    this.peers = peers;
    this.state = state;
    this.clock = clock;
    leftOver = new HashSet<>(store.digests());
    leases.add(new Lease("", 0, leftOver, clock.nanoTime()));
  }

  /** Keeps blobs, present or not, until {@link #unpin}. */
  synchronized void pin(Object owner, Collection<String> blobs) {
    pins.computeIfAbsent(owner, key -> new HashSet<>()).addAll(blobs);
  }

  synchronized void unpin(Object owner) {
    pins.remove(owner);
  }

  /** Keeps an image's blobs until the leader has stored the image or has given up. */
  synchronized void lease(HoldImageRequest request) {
    leases.add(
        new Lease(
            PushedImage.publicDigest(request.getContent().getManifest().getDigest()),
            request.getIndex(),
            digests(request.getContent()).collect(Collectors.toSet()),
            clock.nanoTime()));
  }

  static Stream<String> digests(ImageContent image) {
    return PushedImage.blobs(image).map(ImageBlob::getDigest);
  }

  /** Returns when the whole image is on this manager's disk. */
  void copy(ImageContent image) throws IOException {
    for (ImageBlob blob : PushedImage.blobs(image).toList()) {
      CompletableFuture<Void> own = new CompletableFuture<>();
      for (CompletableFuture<Void> other;
          (other = copying.putIfAbsent(blob.getDigest(), own)) != null; ) {
        other.join();
      }
      try {
        if (store.find(blob.getDigest()).isEmpty()) {
          download(blob);
        }
      } finally {
        copying.remove(blob.getDigest(), own);
        own.complete(null);
      }
    }
  }

  private void download(ImageBlob blob) throws IOException {
    store.requireSpace(blob.getSize());
    GetBlobRequest request = GetBlobRequest.newBuilder().setDigest(blob.getDigest()).build();
    try (BlobStore.Upload upload = store.upload(blob.getDigest());
        BlobDownload download =
            new BlobDownload(
                offset -> peers.read(request.toBuilder().setOffset(offset).build()), 0, clock)) {
      while (download.hasNext() && upload.size() < blob.getSize()) {
        upload.append(download.next().getData());
      }
      upload.commit();
    }
  }

  /** Copies the images that this manager lacks, and describes each failure. */
  Set<String> copyMissing() {
    Set<String> problems = new TreeSet<>();
    for (PushedImage image : PushControl.all(state.get()).filter(image -> !has(image)).toList()) {
      try {
        copy(image.content());
      } catch (IOException e) {
        problems.add(
            "cannot copy image %s to this manager: %s".formatted(image.reference(), Reason.of(e)));
      }
    }
    return problems;
  }

  private boolean has(PushedImage image) {
    return digests(image.content()).allMatch(store::lists);
  }

  /** Returns the images that this manager has completely, and whether each other one fits. */
  StoredImages stored() throws IOException {
    Set<String> complete = new TreeSet<>();
    long needed = 0;
    for (PushedImage image : PushControl.all(state.get()).toList()) {
      if (has(image)) {
        complete.add(image.digest());
      } else {
        needed =
            Math.max(
                needed,
                PushedImage.blobs(image.content())
                    .filter(blob -> !store.lists(blob.getDigest()))
                    .mapToLong(ImageBlob::getSize)
                    .sum());
      }
    }
    return StoredImages.newBuilder()
        .addAllDigests(complete)
        .setSpaceRefusal(store.spaceRefusal(needed).orElse(""))
        .build();
  }

  /**
   * Deletes the blobs that nothing needs. The manager's state must be up to date.
   *
   * @param removed the images that were removed since the last call, which also end their leases
   * @return whether a lease or a pin remains
   */
  synchronized boolean deleteUnused(List<PushedImage> removed) throws IOException {
    List<PushedImage> images = PushControl.all(state.get()).toList();
    Set<String> kept =
        images.stream()
            .flatMap(image -> digests(image.content()))
            .collect(Collectors.toCollection(HashSet::new));
    leftOver.removeAll(kept);
    leases.removeIf(lease ->
        lease.blobs().isEmpty()
            || clock.nanoTime() - lease.startNanos() > LEASE.toNanos()
            || Stream.concat(images.stream(), removed.stream())
                .anyMatch(image ->
                    image.digest().equals(lease.image())
                        && image.meta().version() > lease.index()));
    leases.forEach(lease -> kept.addAll(lease.blobs()));
    pins.values().forEach(kept::addAll);
    for (String digest : store.digests()) {
      if (!kept.contains(digest)) {
        store.delete(digest);
      }
    }
    return !leases.isEmpty() || !pins.isEmpty();
  }
}
