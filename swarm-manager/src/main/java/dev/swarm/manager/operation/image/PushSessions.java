package dev.swarm.manager.operation.image;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.wire.PushProtocol;
import dev.swarm.core.operation.image.PushControl;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.v1.BeginPushRequest;
import dev.swarm.v1.BeginPushResponse;
import dev.swarm.v1.FinishPushRequest;
import dev.swarm.v1.FinishPushResponse;
import dev.swarm.v1.HoldImageRequest;
import dev.swarm.v1.ImageBlob;
import dev.swarm.v1.ImageContent;
import dev.swarm.v1.WriteLayerRequest;
import dev.swarm.v1.WriteLayerResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the pushes that this leader has begun. Calls block. Thread-safe. */
final class PushSessions {
  private static final Duration IDLE_MAX = Duration.ofMinutes(10);
  private static final Duration POLL = Duration.ofSeconds(5);
  private static final int PER_STACK_MAX = 32;
  private static final int SESSIONS_MAX = 256;

  private final BlobStore store;
  private final ImageQuorum quorum;
  private final Requests requests;
  private final Clock clock;
  private final IdSource ids;
  private final Runnable cleanUp;
  private final Map<String, PushSession> open = new ConcurrentHashMap<>();

  /** {@code cleanUp} schedules the removal of idle pushes and unused blobs. */
  PushSessions(
      BlobStore store,
      ImageQuorum quorum,
      Requests requests,
      Clock clock,
      IdSource ids,
      Runnable cleanUp) {
    this.store = store;
    this.quorum = quorum;
    this.requests = requests;
    this.clock = clock;
    this.ids = ids;
    this.cleanUp = cleanUp;
  }

  BeginPushResponse begin(BeginPushRequest request, Permissions caller)
      throws IOException, RejectedException {
    Snapshot state = requests.snapshot();
    Refuse.ifPresent(
        Checks.refuseIf(
            !request.getSourceId().isEmpty() && !PushProtocol.isDigest(request.getSourceId()),
            "the image's ID must be a SHA-256 digest"));
    Optional<ImageContent> stored = storedImage(state, request);
    if (stored.isEmpty() && request.getConfig().isEmpty()) {
      return BeginPushResponse.getDefaultInstance();
    }
    ImageConfig config =
        stored.isPresent() ? ImageConfig.of(stored.get()) : ImageConfig.parse(request.getConfig());
    Refuse.ifPresent(PushControl.refusalOfPlatform(state, request.getName(), config.platform()));
    String id = ids.next();
    PushSession push = add(id, request, config);
    try {
      if (stored.isPresent()) {
        push.reuse(stored.get());
      } else {
        store.put(request.getConfig());
        Set<String> known = knownLayers(state, request.getStack());
        for (String layer : config.layers()) {
          if (!caller.isRestricted() || known.contains(layer)) {
            push.reuse(layer);
          }
        }
      }
    } catch (IOException e) {
      end(id);
      throw e;
    }
    return BeginPushResponse.newBuilder()
        .setPushId(id)
        .addAllLayers(config.layers())
        .addAllMissing(push.missing())
        .build();
  }

  /**
   * Finds the same image, if any manager still has it, so that an unchanged push needs no space.
   * Another stack's deployer could have claimed the ID for any content.
   */
  private Optional<ImageContent> storedImage(Snapshot state, BeginPushRequest request)
      throws IOException {
    ImageBlob config = BlobStore.describe(request.getConfig());
    Optional<PushedImage> same =
        PushControl.all(state)
            .filter(image -> image.isUsableIn(request.getStack()))
            .filter(image ->
                request.getConfig().isEmpty()
                    ? !request.getSourceId().isEmpty()
                        && image.content().getSourceId().equals(request.getSourceId())
                    : image.content().getConfig().equals(config))
            .findAny();
    if (same.isEmpty()) {
      return Optional.empty();
    }
    for (String blob : ImageReplica.digests(same.get().content()).toList()) {
      if (store.find(blob).isEmpty()) {
        return quorum.copies().counts().containsKey(same.get().digest())
            ? same.map(PushedImage::content)
            : Optional.empty();
      }
    }
    return same.map(PushedImage::content);
  }

  /**
   * A deployer must upload any other layer, because knowing a digest must not give access to it.
   */
  private Set<String> knownLayers(Snapshot state, String stack) {
    return Stream.concat(
            PushControl.all(state)
                .filter(image -> image.isUsableIn(stack))
                .flatMap(image -> ImageReplica.digests(image.content())),
            open.values().stream()
                .filter(push -> push.stack().equals(stack))
                .flatMap(push -> push.present().stream()))
        .collect(Collectors.toSet());
  }

  private synchronized PushSession add(String id, BeginPushRequest request, ImageConfig config)
      throws IOException {
    if (open.size() >= SESSIONS_MAX
        || open.values().stream().filter(push -> push.stack().equals(request.getStack())).count()
            >= PER_STACK_MAX) {
      throw new IOException(
          "too many pushes are unfinished: try again in " + IDLE_MAX.toMinutes() + " minutes");
    }
    PushSession push = new PushSession(request, config, store, quorum.replica());
    push.markUsed(clock.nanoTime());
    open.put(id, push);
    cleanUp.run();
    return push;
  }

  WriteLayerResponse write(WriteLayerRequest request) throws IOException, RejectedException {
    try {
      find(request.getStack(), request.getPushId()).write(request);
      return WriteLayerResponse.newBuilder().setWindow(PushProtocol.WINDOW).build();
    } catch (IOException e) {
      end(request.getPushId());
      throw e;
    }
  }

  /** Only a call that finds the image copied stores it, so an interrupted push changes nothing. */
  FinishPushResponse finish(FinishPushRequest request, Permissions caller)
      throws IOException, RejectedException {
    PushSession push = find(request.getStack(), request.getPushId());
    ImageContent image;
    try {
      image =
          push.finish(content -> replicate(content, push.isUnchanged()))
              .get(POLL.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return FinishPushResponse.getDefaultInstance();
    } catch (ExecutionException e) {
      end(request.getPushId());
      throw new IOException(Reason.of(Objects.requireNonNullElse(e.getCause(), e)), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the manager has been shut down");
    }
    // The Raft entry may be committed even if this call fails.
    quorum
        .replica()
        .lease(
            HoldImageRequest.newBuilder()
                .setContent(image)
                .setIndex(requests.snapshot().index())
                .build());
    try {
      return FinishPushResponse.newBuilder()
          .setImage(
              requests
                  .submit(caller.guard(PushControl.store(push.stack(), push.name(), image)))
                  .toCompletableFuture()
                  .join())
          .build();
    } finally {
      end(request.getPushId());
    }
  }

  private Future<ImageContent> replicate(ImageContent image, boolean unchanged) {
    FutureTask<ImageContent> copied =
        new FutureTask<>(() -> {
          try {
            quorum.replicate(image);
          } catch (IOException e) {
            // The managers keep trying to copy an image that an earlier push stored.
            if (!unchanged
                || PushControl.all(requests.snapshot())
                    .noneMatch(
                        stored -> stored.content().getManifest().equals(image.getManifest()))) {
              throw e;
            }
          }
          return image;
        });
    quorum.blocking().execute(copied);
    return copied;
  }

  private PushSession find(String stack, String id) throws RejectedException {
    PushSession push = open.get(id);
    if (push == null || !push.stack().equals(stack)) {
      throw PushSession.lost();
    }
    push.markUsed(clock.nanoTime());
    return push;
  }

  private void end(String id) throws IOException {
    PushSession push = open.remove(id);
    if (push != null) {
      push.close();
      cleanUp.run();
    }
  }

  void endIdle() throws IOException {
    for (Map.Entry<String, PushSession> push : open.entrySet()) {
      if (clock.nanoTime() - push.getValue().usedNanos() > IDLE_MAX.toNanos()) {
        end(push.getKey());
      }
    }
  }

  void endAll() throws IOException {
    for (String id : open.keySet()) {
      end(id);
    }
  }
}
