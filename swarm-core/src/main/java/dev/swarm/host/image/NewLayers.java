package dev.swarm.host.image;

import com.google.protobuf.ByteString;
import dev.swarm.host.image.LoopbackHttpServer.Exchange;
import dev.swarm.host.registry.JsonParser;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Receives a {@code docker push} from an engine with the classic store, as a registry that claims
 * to have every layer. The engine then sends only the layers that it has never pushed or pulled,
 * and small ones. That takes a fraction of the time of {@code docker save}, which supplies any
 * other layer that the swarm lacks.
 */
final class NewLayers implements ExportedImage, LoopbackHttpServer.Handler {
  private static final Pattern REQUEST =
      Pattern.compile(
          "(\\w+)"
              + " /v2/(?:([\\w-]+)/(blobs|manifests)/(?:uploads/)?([\\w:]*))?(?:\\?digest=sha256%3A(\\w+))?");

  /** Random, because any local process can connect. */
  private final String repository = "swarm-push-" + UUID.randomUUID();

  private final String id;
  private final JsonParser json;
  private final Export whole;
  private final AtomicInteger uploadIds = new AtomicInteger();
  private final Map<String, FileChannel> files = new ConcurrentHashMap<>();
  private final Map<String, FilePart> blobs = new ConcurrentHashMap<>();
  private volatile ByteString config = ByteString.EMPTY;
  private volatile List<?> layers = List.of();
  private @Nullable ExportedImage saved;

  /** {@code id} is the image's ID, which is its config's digest. */
  NewLayers(String id, JsonParser json, Export whole) {
    this.id = id;
    this.json = json;
    this.whole = whole;
  }

  String repository() {
    return repository;
  }

  @Override
  public void handle(Exchange exchange) throws IOException {
    Matcher request = REQUEST.matcher(exchange.head());
    if (!request.lookingAt() || !repository.equals(request.group(2))) {
      exchange.reply(exchange.head().startsWith("GET /v2/ ") ? "200 OK" : "404 Not Found", 0);
      return;
    }
    String name = request.group(4);
    switch (request.group(1) + " " + request.group(3)) {
      case "HEAD blobs" ->
          exchange.reply(
              name.equals(id) && config.isEmpty() ? "404 Not Found" : "200 OK",
              1,
              "Content-Type: application/octet-stream",
              "Docker-Content-Digest: " + name);
      case "POST blobs" -> accept(exchange, Integer.toString(uploadIds.incrementAndGet()));
      case "PATCH blobs" -> accept(exchange, name);
      case "PUT blobs" -> {
        String digest = "sha256:" + request.group(5);
        FilePart blob = append(exchange, name);
        blobs.put(digest, blob);
        if (digest.equals(id)) {
          config = blob.readSmall();
        }
        exchange.reply("201 Created", 0);
      }
      case "PUT manifests" -> {
        layers =
            SavedImage.list(
                json.object(append(exchange, name).readSmall().toStringUtf8()), "layers");
        // The engine requires a digest here, but computes the manifest's own.
        exchange.reply("201 Created", 0, "Docker-Content-Digest: " + id);
      }
      default -> exchange.reply("404 Not Found", 0);
    }
  }

  private void accept(Exchange exchange, String upload) throws IOException {
    long last = Math.max(0, append(exchange, upload).size() - 1);
    exchange.reply(
        "202 Accepted",
        0,
        "Location: /v2/" + repository + "/blobs/uploads/" + upload,
        "Docker-Upload-UUID: " + upload,
        "Range: 0-" + last);
  }

  private FilePart append(Exchange exchange, String upload) throws IOException {
    FileChannel file = files.get(upload);
    if (file == null) {
      file = FilePart.temporary(Files.createTempFile("swarm-layer", ""));
      files.put(upload, file);
    }
    exchange.copyBody(Channels.newOutputStream(file));
    return new FilePart(file, 0, file.size());
  }

  /** Empty unless the engine has sent it. */
  @Override
  public ByteString config() {
    return config;
  }

  @Override
  public FilePart layer(int position) throws IOException {
    if (position < layers.size() && layers.get(position) instanceof Map<?, ?> layer) {
      FilePart received = blobs.get(String.valueOf(layer.get("digest")));
      if (received != null) {
        return received;
      }
    }
    if (saved == null) {
      saved = whole.run();
    }
    return saved.layer(position);
  }

  @Override
  public void close() throws IOException {
    for (FileChannel file : files.values()) {
      file.close();
    }
    if (saved != null) {
      saved.close();
    }
  }
}
