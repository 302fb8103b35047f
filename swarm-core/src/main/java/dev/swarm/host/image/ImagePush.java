package dev.swarm.host.image;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.PushProgress;
import dev.swarm.core.model.wire.PushProtocol;
import dev.swarm.host.registry.JsonParser;
import dev.swarm.v1.BeginPushRequest;
import dev.swarm.v1.BeginPushResponse;
import dev.swarm.v1.FinishPushRequest;
import dev.swarm.v1.FinishPushResponse;
import dev.swarm.v1.PushedImageInfo;
import dev.swarm.v1.WriteLayerRequest;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/** The client's side of a push. The managers verify every digest. */
public record ImagePush(Connection managers, JsonParser json, Consumer<PushProgress> progress) {
  private static final int ATTEMPTS_MAX = 4;

  /** The calls of the gRPC service {@code PushedImages}, over any transport. */
  public interface Connection {
    BeginPushResponse begin(BeginPushRequest request) throws IOException;

    /** Uploads a whole layer. {@code layer} has no data. */
    void upload(WriteLayerRequest layer, InputStream content, boolean gzipped) throws IOException;

    FinishPushResponse finish(FinishPushRequest request) throws IOException;

    /** Whether a call may have failed because of a change of leader, which forgets the push. */
    boolean isPushLost(Exception failure);
  }

  /** Pushes an image, and returns when a majority of the managers has it on disk. */
  public PushedImageInfo run(String stack, String name, ImageSource source) throws IOException {
    ImageSource.Found found = source.find(name, "", json);
    BeginPushRequest request =
        BeginPushRequest.newBuilder().setStack(stack).setName(name).setSourceId(found.id()).build();
    for (int attempt = 1; ; attempt++) {
      try {
        return attempt(request, found.export());
      } catch (IOException | RuntimeException e) {
        if (attempt == ATTEMPTS_MAX || !managers.isPushLost(e)) {
          throw e;
        }
      }
    }
  }

  private PushedImageInfo attempt(BeginPushRequest request, ExportedImage.Export export)
      throws IOException {
    // Exporting an image is slow, so first ask whether the swarm has it or would reject its name.
    BeginPushResponse push = managers.begin(request);
    if (push.getPushId().isEmpty()) {
      try (ExportedImage image = export.run()) {
        push = managers.begin(request.toBuilder().setConfig(image.config()).build());
        reportExisting(push);
        upload(request.getStack(), push, image);
      }
    } else {
      reportExisting(push);
    }
    FinishPushRequest finish =
        FinishPushRequest.newBuilder()
            .setStack(request.getStack())
            .setPushId(push.getPushId())
            .build();
    while (true) {
      FinishPushResponse response = managers.finish(finish);
      if (response.hasImage()) {
        return response.getImage();
      }
    }
  }

  private void reportExisting(BeginPushResponse push) {
    push.getLayersList().stream()
        .distinct()
        .filter(layer -> !push.getMissingList().contains(layer))
        .forEach(
            layer -> progress.accept(new PushProgress(layer, PushProgress.State.EXISTS, 0, 0)));
  }

  private void upload(String stack, BeginPushResponse push, ExportedImage image)
      throws IOException {
    for (String digest : push.getMissingList()) {
      WriteLayerRequest layer =
          WriteLayerRequest.newBuilder()
              .setStack(stack)
              .setPushId(push.getPushId())
              .setDigest(digest)
              .build();
      image.send(
          push.getLayersList().indexOf(digest), (content, size) -> upload(layer, content, size));
    }
  }

  private void upload(WriteLayerRequest layer, InputStream source, long size) throws IOException {
    String digest = layer.getDigest();
    BufferedInputStream content =
        new BufferedInputStream(
            new SizedStream(
                source,
                size,
                bytes ->
                    progress.accept(
                        new PushProgress(digest, PushProgress.State.PUSHING, bytes, size))));
    managers.upload(layer, content, TarFile.isGzip(content));
    progress.accept(new PushProgress(digest, PushProgress.State.PUSHED, size, size));
  }

  /** Undoes any gzip, and splits a layer into the requests of {@code WriteLayer}. */
  public static void inChunks(
      WriteLayerRequest layer, InputStream stored, Consumer<WriteLayerRequest> send)
      throws IOException {
    InputStream content = TarFile.uncompressed(stored);
    byte[] chunk = new byte[PushProtocol.CHUNK_BYTES_MAX];
    int count = chunk.length;
    for (long offset = 0; count == chunk.length; offset += count) {
      count = content.readNBytes(chunk, 0, chunk.length);
      send.accept(
          layer.toBuilder()
              .setOffset(offset)
              .setData(ByteString.copyFrom(chunk, 0, count))
              .setLast(count < chunk.length)
              .build());
    }
  }
}
