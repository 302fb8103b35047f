package dev.swarm.manager.operation.image;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.wire.PushProtocol;
import dev.swarm.core.model.wire.TransferWindow;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.BeginPushRequest;
import dev.swarm.v1.ImageBlob;
import dev.swarm.v1.ImageContent;
import dev.swarm.v1.WriteLayerRequest;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One unfinished push on the leader. It pins its blobs until it is closed. Thread-safe. */
final class PushSession implements Closeable {
  private final BeginPushRequest request;
  private final ImageConfig config;
  private final BlobStore store;
  private final ImageReplica replica;

  /** The layers that the client has uploaded, or may use without an upload. */
  private final Map<String, ImageBlob> present = new ConcurrentHashMap<>();

  private final ImageBlob configBlob;
  private BlobStore.@Nullable Upload upload;
  private @Nullable ImageContent stored;
  private @Nullable Future<ImageContent> result;
  private boolean closed;
  private volatile long usedNanos;

  PushSession(BeginPushRequest request, ImageConfig config, BlobStore store, ImageReplica replica) {
    this.request = request.toBuilder().clearConfig().build();
    this.config = config;
    this.store = store;
    this.replica = replica;
    configBlob = BlobStore.describe(request.getConfig());
    replica.pin(this, config.layers());
    replica.pin(this, List.of(configBlob.getDigest()));
  }

  String stack() {
    return request.getStack();
  }

  String name() {
    return request.getName();
  }

  long usedNanos() {
    return usedNanos;
  }

  void markUsed(long nowNanos) {
    usedNanos = nowNanos;
  }

  Set<String> present() {
    return present.keySet();
  }

  List<String> missing() {
    return config.layers().stream()
        .distinct()
        .filter(layer -> !present.containsKey(layer))
        .toList();
  }

  /** Spares the upload of a layer, if this manager has it. */
  void reuse(String layer) throws IOException {
    store.find(layer).ifPresent(blob -> present.put(layer, blob));
  }

  /** Spares the whole upload, because the managers have the image. */
  synchronized void reuse(ImageContent image) {
    replica.pin(this, ImageReplica.digests(image).toList());
    image.getLayersList().forEach(layer -> present.put(layer.getDigest(), layer));
    stored = image.toBuilder().setSourceId(request.getSourceId()).build();
  }

  synchronized boolean isUnchanged() {
    return stored != null;
  }

  static RejectedException lost() {
    return new RejectedException(
        Refuse.missing("the push has expired, or the leader has changed: push the image again"));
  }

  synchronized void write(WriteLayerRequest chunk) throws IOException, RejectedException {
    String digest = chunk.getDigest();
    if (closed) {
      throw lost();
    }
    if (!config.layers().contains(digest)) {
      throw new IOException("the image's config does not list the layer");
    }
    if (present.containsKey(digest)) {
      return;
    }
    if (upload == null || !upload.digest().equals(digest)) {
      closeUpload();
      upload = store.upload(digest);
    }
    if (chunk.getOffset() > upload.size()) {
      if (!mayOvertake(chunk, chunk.getOffset() - upload.size())) {
        throw new IOException("a part of layer " + digest + " is missing");
      }
      upload.writeAhead(chunk.getOffset(), chunk.getData());
    } else if (chunk.getOffset() == upload.size()) { // an earlier offset is a repeated request
      upload.append(chunk.getData());
      if (chunk.getLast()) {
        upload.commit();
        closeUpload();
        reuse(digest);
      }
    }
  }

  private static boolean mayOvertake(WriteLayerRequest chunk, long missingBytes) {
    return !chunk.getLast()
        && chunk.getOffset() % PushProtocol.CHUNK_BYTES_MAX == 0
        && missingBytes < TransferWindow.BYTES_MAX;
  }

  /** Writes the manifest and starts {@code replicate}. A later call returns the same result. */
  synchronized Future<ImageContent> finish(Function<ImageContent, Future<ImageContent>> replicate)
      throws IOException {
    if (result == null && stored != null && !closed) {
      result = replicate.apply(stored);
    } else if (result == null) {
      if (closed || !missing().isEmpty()) {
        throw new IOException(
            closed ? "the push has ended" : "layer " + missing().getFirst() + " was not uploaded");
      }
      List<ImageBlob> layers =
          config.layers().stream()
              .map(layer -> Objects.requireNonNull(present.get(layer)))
              .toList();
      ByteString manifest = ByteString.copyFromUtf8(PushProtocol.manifest(configBlob, layers));
      ImageContent content =
          ImageContent.newBuilder()
              .setManifest(BlobStore.describe(manifest))
              .setConfig(configBlob)
              .addAllLayers(layers)
              .setPlatform(config.platform())
              .setSourceId(request.getSourceId())
              .build();
      replica.pin(this, List.of(content.getManifest().getDigest()));
      store.put(manifest);
      result = replicate.apply(content);
    }
    return result;
  }

  private void closeUpload() throws IOException {
    if (upload != null) {
      upload.close();
      upload = null;
    }
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    replica.unpin(this);
    closeUpload();
  }
}
