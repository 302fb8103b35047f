package dev.swarm.manager.operation.image;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.io.Backoff;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.wire.PushProtocol;
import dev.swarm.core.operation.image.ImageCopies;
import dev.swarm.core.operation.image.PushControl;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.v1.BlobChunk;
import dev.swarm.v1.GetBlobRequest;
import dev.swarm.v1.ImageBlob;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A manager's storage for pushed images, and its upkeep. It creates no file, timer or connection
 * until an image is pushed. Thread-safe.
 */
public final class ImageStorage implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(ImageStorage.class);
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

  /**
   * The parts of the manager that the storage uses.
   *
   * @param directory for the blobs; if empty, they are temporary files
   * @param upToDate completes when the manager's state includes every acknowledged change
   */
  public record Host(
      Optional<Path> directory,
      String nodeId,
      ReplicatedLog log,
      Function<Peer, ManagedChannel> dial,
      Requests requests,
      Supplier<CompletionStage<Snapshot>> upToDate,
      EventLoop events,
      Executor blocking,
      Clock clock,
      IdSource ids) {}

  record Parts(
      BlobStore store,
      ImagePeers peers,
      ImageReplica replica,
      ImageQuorum quorum,
      PushSessions pushes) {}

  private final Host host;
  private final BlockingQueue<PushedImage> removed = new LinkedBlockingQueue<>();
  private final Object opening = new Object();
  private @Nullable Parts parts; // guarded by opening
  private volatile boolean current;
  private volatile boolean closed;
  private volatile Set<String> logged = Set.of();
  private Cancellable timer = () -> {}; // guarded by this
  private boolean running; // guarded by this
  private boolean requested; // guarded by this

  public ImageStorage(Host host) {
    this.host = host;
  }

  Parts open() throws IOException {
    synchronized (opening) {
      if (closed) {
        throw new InterruptedIOException("the manager has been shut down");
      }
      if (parts == null) {
        Supplier<Snapshot> state = host.requests()::snapshot;
        BlobStore store =
            new BlobStore(
                host.directory().isPresent()
                    ? host.directory().get()
                    : Files.createTempDirectory("swarm-images"),
                new NodeId(host.nodeId()),
                state);
        ImagePeers peers = new ImagePeers(host.log(), host.nodeId(), host.dial());
        ImageReplica replica = new ImageReplica(store, peers, state, host.clock());
        ImageQuorum quorum = new ImageQuorum(replica, peers, state, host.blocking());
        parts =
            new Parts(
                store,
                peers,
                replica,
                quorum,
                new PushSessions(
                    store, quorum, host.requests(), host.clock(), host.ids(), this::reconcile));
      }
      return parts;
    }
  }

  boolean hasImages() {
    return !host.requests().snapshot().table(StoredKinds.PUSHED_IMAGES).isEmpty();
  }

  /** Asks all managers for their copies. Also works on a follower. Blocks. */
  public ImageCopies copies() {
    try {
      return hasImages() ? open().quorum().copies(open().peers().others()) : ImageCopies.NONE;
    } catch (IOException e) {
      return ImageCopies.NONE; // the upkeep logs this, and the other managers' reports are complete
    }
  }

  /**
   * Links the blobs of the state's images into a directory, and returns the images that no manager
   * has. Blocks.
   */
  public List<String> linkInto(Path directory, Snapshot state) throws IOException {
    List<String> lost = new ArrayList<>();
    for (PushedImage image : PushControl.all(state).toList()) {
      Parts all = open();
      try {
        all.replica().copy(image.content());
      } catch (IOException e) {
        // An image that was removed meanwhile is needed by nothing.
        if (host.requests().snapshot().table(StoredKinds.PUSHED_IMAGES).contains(image.id())) {
          lost.add(image.name());
        }
        continue;
      }
      Files.createDirectories(directory);
      for (String digest : ImageReplica.digests(image.content()).toList()) {
        all.store().link(digest, directory);
      }
    }
    return lost;
  }

  /** Takes the blobs that this manager lacks from a directory of {@link #linkInto}. Blocks. */
  public void takeFrom(Path directory) throws IOException {
    for (PushedImage image : PushControl.all(host.requests().snapshot()).toList()) {
      for (String digest : ImageReplica.digests(image.content()).toList()) {
        open().store().take(digest, directory);
      }
    }
  }

  /** Work that blocks. An {@link IOException} has a message for the user. */
  interface Work<R> {
    R run() throws IOException, RejectedException;
  }

  /**
   * Runs {@code work} on another thread. {@code operation} completes the error message "cannot".
   */
  <R> CompletionStage<R> call(String operation, Work<R> work) {
    return CompletableFuture.completedFuture(work)
        .thenApplyAsync(
            _ -> {
              try {
                return work.run();
              } catch (RejectedException e) {
                throw new CompletionException(e);
              } catch (IOException e) {
                throw new CompletionException(
                    new RejectedException(
                        new Rejection(
                            closed
                                ? Rejection.Kind.UNAVAILABLE
                                : Rejection.Kind.FAILED_PRECONDITION,
                            "cannot " + operation + ": " + Reason.of(e))));
              }
            },
            host.blocking());
  }

  /** Reads a chunk for a node, from another manager if this one lacks the blob. */
  public CompletionStage<BlobChunk> read(NodeId node, GetBlobRequest request) {
    return read(
        request,
        state -> PushControl.readableBlob(state, node, request),
        Refuse.denied("the node has no task that needs this pushed image"));
  }

  /** Reads a chunk for an administrator. */
  CompletionStage<BlobChunk> export(GetBlobRequest request) {
    return read(
        request,
        state -> PushControl.blob(state, request),
        Refuse.notFound("blob of pushed image", Printable.of(request.getImage())));
  }

  private CompletionStage<BlobChunk> read(
      GetBlobRequest request, Function<Snapshot, Optional<String>> blob, Rejection missing) {
    return call(
        "read the pushed image",
        () -> {
          Refuse.ifPresent(
              Checks.refuseIf(
                  !PushProtocol.isDigest(request.getDigest()), "the blob's digest is invalid"));
          String digest =
              blob.apply(host.requests().snapshot())
                  .orElseThrow(() -> new RejectedException(missing));
          return readAnywhere(request.toBuilder().setDigest(digest).build());
        });
  }

  private BlobChunk readAnywhere(GetBlobRequest request) throws IOException {
    Optional<BlobChunk> own = readOwn(request);
    return own.isPresent() ? own.get() : open().peers().read(request);
  }

  /** Reads a config or manifest from any manager. */
  ByteString readWhole(ImageBlob blob) throws IOException {
    ByteString whole = ByteString.EMPTY;
    for (long offset = 0; offset < blob.getSize(); offset += PushProtocol.CHUNK_BYTES_MAX) {
      whole =
          whole.concat(
              readAnywhere(
                      GetBlobRequest.newBuilder()
                          .setDigest(blob.getDigest())
                          .setOffset(offset)
                          .build())
                  .getData());
    }
    return whole;
  }

  Optional<BlobChunk> readOwn(GetBlobRequest request) throws IOException {
    BlobStore store = open().store();
    boolean listed = store.lists(request.getDigest());
    Optional<BlobChunk> chunk = store.read(request);
    if (listed && chunk.isEmpty()) {
      reconcile(); // replaces the damaged blob
    }
    return chunk;
  }

  /** Fails while the other managers have yet to copy the images of a manager that is demoted. */
  public CompletionStage<?> requireCopiedFrom(NodeId manager) {
    return !hasImages()
        ? CompletableFuture.completedStage(manager)
        : call(
            "remove the manager",
            () -> {
              List<String> awaited =
                  open().quorum().copies().awaitedBy(manager).stream()
                      .map(host.requests().snapshot()::nodeName)
                      .toList();
              if (!awaited.isEmpty()) {
                throw new IOException(
                    "its pushed images are not yet copied to "
                        + String.join(", ", awaited)
                        + "; see 'swarm health'");
              }
              return manager;
            });
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    for (Delta delta : deltas) {
      for (Delta.Changed<PushedImage> image : delta.of(StoredKinds.PUSHED_IMAGES)) {
        if (image.after().isEmpty()) {
          removed.add(image.latest());
        }
        reconcile();
      }
    }
  }

  @Override
  public void restored(Snapshot snapshot) {
    if (hasImages() || host.directory().filter(Files::isDirectory).isPresent()) {
      reconcile();
    }
  }

  @Override
  public void current() {
    current = true;
    restored(host.requests().snapshot());
  }

  /** Copies missing blobs and deletes unused ones, in the background. */
  void reconcile() {
    start(BACKOFF.first());
  }

  private synchronized void start(Duration retryAfter) {
    requested = running;
    if (current && !closed && !running) {
      running = true;
      timer.cancel();
      host.blocking().execute(() -> ended(runOnce(), retryAfter));
    }
  }

  private synchronized void ended(boolean workRemains, Duration retryAfter) {
    running = false;
    if (requested) {
      reconcile();
    } else if (workRemains && !closed) {
      timer = host.events().schedule(retryAfter, () -> start(BACKOFF.after(retryAfter)));
    }
  }

  /** Returns whether work remains. A lasting problem is logged once. */
  private boolean runOnce() {
    Set<String> problems;
    boolean pushing = false;
    try {
      Parts all = open();
      all.pushes().endIdle();
      // A manager that is behind would delete the blobs of an acknowledged push.
      host.upToDate().get().toCompletableFuture().join();
      List<PushedImage> gone = new ArrayList<>();
      removed.drainTo(gone);
      pushing = all.replica().deleteUnused(gone);
      problems = all.replica().copyMissing();
      if (!pushing && !hasImages()) {
        all.peers().disconnect();
      }
    } catch (CompletionException noLeader) {
      return true;
    } catch (IOException | RuntimeException e) {
      problems = Set.of("cannot update this manager's pushed images: " + Reason.of(e));
    }
    problems.stream()
        .filter(problem -> !closed && !logged.contains(problem))
        .forEach(problem -> LOG.warn("{}", problem));
    logged = problems;
    return pushing || !problems.isEmpty();
  }

  /** Must be called before the executor is shut down. */
  public void close() {
    synchronized (this) {
      closed = true;
      timer.cancel();
    }
    synchronized (opening) {
      if (parts != null) {
        parts.peers().close();
        try {
          parts.pushes().endAll();
          if (host.directory().isEmpty()) {
            parts.store().destroy();
          }
        } catch (IOException e) {
          LOG.warn("cannot delete the temporary files of pushed images: {}", Reason.of(e));
        }
        parts = null;
      }
    }
  }
}
