package dev.swarm.host.image;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.PushedImage;
import dev.swarm.host.LargeTemporaryFiles;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.image.LoopbackHttpServer.Exchange;
import dev.swarm.host.registry.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Exports single blobs, whereas {@code docker save} takes seconds to write them all. It receives a
 * {@code docker push} as a loopback registry that claims to have every blob but the wanted one. The
 * classic store also sends the layers that it has never pushed or pulled.
 */
final class SelectiveExport implements ExportedImage {
  /** Constant, because the containerd store labels each blob with all of its repositories. */
  private static final String REPOSITORY = "swarm-push";

  private static final Pattern REQUEST =
      Pattern.compile(
          "(\\w+) /v2/"
              + REPOSITORY
              + "/(blobs|manifests)/(?:uploads/)?([\\w:-]*)(?:\\?digest=sha256%3A(\\w+))?");

  /** Makes the engine push the image under a temporary name. */
  interface Pusher {
    void push(String name) throws IOException;

    /** Removes that name before an upload, which a user may interrupt. A running push continues. */
    void untag() throws IOException;
  }

  /** A request with the wanted layer, which stays open until {@code read} completes. */
  private record Offer(InputStream content, long size, CompletableFuture<Boolean> read) {}

  private static final String TAG = "latest";

  /**
   * The digest of the config in the classic store, or else of the manifest or index. Any local
   * process can connect, so only what follows from this digest is trusted.
   */
  private final String id;

  private final Map<?, ?> details;
  private final JsonParser json;
  private final Pusher engine;
  private final Export whole;
  private final LoopbackHttpServer server;

  private final Map<String, FileChannel> uploads = new ConcurrentHashMap<>();
  private final Map<String, FilePart> received = new ConcurrentHashMap<>();
  private final Set<String> manifests = ConcurrentHashMap.newKeySet();
  private final AtomicLong receivedBytes = new AtomicLong();
  private final CompletableFuture<Void> receivedMuch = new CompletableFuture<>();
  private volatile long muchBytes = Long.MAX_VALUE;
  private volatile String wanted = "";
  private volatile CompletableFuture<Optional<Offer>> offer =
      CompletableFuture.completedFuture(Optional.empty());
  private @Nullable ExportedImage saved;

  /**
   * @param details the output of {@code docker image inspect}
   * @param whole takes over if a push fails, as it does from an engine in a virtual machine
   */
  SelectiveExport(Map<?, ?> details, JsonParser json, Pusher engine, Export whole)
      throws IOException {
    this.id = String.valueOf(details.get("Id"));
    this.details = details;
    this.json = json;
    this.engine = engine;
    this.whole = whole;
    server = new LoopbackHttpServer();
    server.start(this::handle, NodeThreads::start);
  }

  /** Completes when the engine has sent this much data into files. Call it once. */
  Future<?> whenReceived(long bytes) {
    muchBytes = bytes;
    return receivedMuch;
  }

  @Override
  public ByteString config() throws IOException {
    try {
      push(id);
      String config = digestIn(manifest().get("config"));
      if (!received.containsKey(config)) {
        push(config);
      }
      if (!id.equals(config) && !manifests.contains(id)) {
        throw new IOException("the config does not follow from the image's ID");
      }
      return verified(id.equals(config) ? id : digestIn(manifest().get("config")));
    } catch (IOException e) {
      return fallBack().config();
    }
  }

  @Override
  public void send(int position, Receiver receiver) throws IOException {
    if (saved != null) {
      saved.send(position, receiver);
      return;
    }
    Optional<String> missing =
        layerDigest(position).filter(digest -> !received.containsKey(digest));
    if (missing.isPresent() && stream(missing.get(), receiver)) {
      return;
    }
    // Compressing a layer again can change its digest.
    Optional<FilePart> file = layerDigest(position).map(received::get);
    if (file.isPresent()) {
      engine.untag();
      receiver.receive(file.get().read(), file.get().size());
    } else {
      fallBack().send(position, receiver);
    }
  }

  private Optional<String> layerDigest(int position) {
    try {
      List<?> layers = SavedImage.list(manifest(), "layers");
      return position < layers.size()
          ? Optional.of(digestIn(layers.get(position)))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Has the engine push a layer, and returns whether the receiver got it directly. The classic
   * store names a layer only after it has sent it, so that layer goes to a file.
   */
  private boolean stream(String digest, Receiver receiver) throws IOException {
    CompletableFuture<Optional<Offer>> next = new CompletableFuture<>();
    offer = next;
    try (ExecutorService pushing = NodeThreads.executor("swarm-export")) {
      pushing.execute(() -> {
        try {
          push(digest);
        } catch (IOException e) {
          // If the layer has not arrived, the caller exports the whole image.
        } finally {
          next.complete(Optional.empty());
        }
      });
      Optional<Offer> layer = next.join();
      if (layer.isPresent()) {
        try {
          engine.untag();
          receiver.receive(layer.get().content(), layer.get().size());
          layer.get().read().complete(true);
        } finally {
          wanted = ""; // the engine must not send the layer again after a failure
          layer.get().read().complete(false);
        }
      }
      return layer.isPresent();
    }
  }

  private ExportedImage fallBack() throws IOException {
    engine.untag();
    saved = whole.run();
    return saved;
  }

  private void push(String digest) throws IOException {
    wanted = digest;
    engine.push(server.address() + "/" + REPOSITORY + ":" + TAG);
  }

  /** An index also lists other platforms and attestations. */
  private Map<?, ?> manifest() throws IOException {
    Map<?, ?> root =
        json.object((manifests.contains(id) ? verified(id) : blob(TAG).readSmall()).toStringUtf8());
    for (Object entry : SavedImage.list(root, "manifests")) {
      if (entry instanceof Map<?, ?> child
          && child.get("platform") instanceof Map<?, ?> platform
          && Objects.equals(platform.get("os"), details.get("Os"))
          && Objects.equals(platform.get("architecture"), details.get("Architecture"))) {
        return json.object(verified(digestIn(child)).toStringUtf8());
      }
    }
    return root;
  }

  private static String digestIn(@Nullable Object descriptor) throws IOException {
    if (descriptor instanceof Map<?, ?> fields && fields.get("digest") instanceof String digest) {
      return digest;
    }
    throw new IOException("the manifest lacks a digest");
  }

  private FilePart blob(String name) throws IOException {
    return Optional.ofNullable(received.get(name))
        .orElseThrow(() -> new IOException("the engine did not send " + name));
  }

  private ByteString verified(String digest) throws IOException {
    ByteString content = blob(digest).readSmall();
    if (!PushedImage.digestOf(content).equals(digest)) {
      throw new IOException(digest + " is damaged");
    }
    return content;
  }

  private void handle(Exchange exchange) throws IOException {
    Matcher request = REQUEST.matcher(exchange.head());
    if (!request.lookingAt()) {
      exchange.reply(exchange.head().startsWith("GET /v2/ ") ? "200 OK" : "404 Not Found", 0);
      return;
    }
    String name = request.group(3);
    switch (request.group(1) + " " + request.group(2)) {
      case "HEAD blobs" ->
          exchange.reply(
              name.equals(wanted) && !received.containsKey(name) ? "404 Not Found" : "200 OK",
              1,
              "Content-Type: application/octet-stream",
              "Docker-Content-Digest: " + name);
      case "POST blobs" -> accept(exchange, newUpload());
      case "PATCH blobs" -> accept(exchange, name);
      case "PUT blobs" -> {
        String digest = "sha256:" + request.group(4);
        Offer body = new Offer(exchange.in(), exchange.contentLength(), new CompletableFuture<>());
        if (body.size() == 0 || !digest.equals(wanted) || !offer.complete(Optional.of(body))) {
          received.put(digest, append(exchange, name));
        } else if (!body.read().join()) {
          exchange.reply("400 Bad Request", 0);
          return;
        }
        exchange.reply("201 Created", 0, "Docker-Content-Digest: " + digest);
      }
      case "PUT manifests" -> {
        FilePart manifest = append(exchange, newUpload());
        String digest = PushedImage.digestOf(manifest.readSmall());
        received.put(name, manifest);
        received.put(digest, manifest);
        manifests.add(digest);
        exchange.reply("201 Created", 0, "Docker-Content-Digest: " + digest);
      }
      default -> exchange.reply("404 Not Found", 0);
    }
  }

  private String newUpload() throws IOException {
    String upload = UUID.randomUUID().toString();
    uploads.put(upload, FilePart.temporary(LargeTemporaryFiles.create("swarm-blob", "")));
    return upload;
  }

  private void accept(Exchange exchange, String upload) throws IOException {
    long last = Math.max(0, append(exchange, upload).size() - 1);
    exchange.reply(
        "202 Accepted",
        0,
        "Location: /v2/" + REPOSITORY + "/blobs/uploads/" + upload,
        "Docker-Upload-UUID: " + upload,
        "Range: 0-" + last);
  }

  private FilePart append(Exchange exchange, String upload) throws IOException {
    FileChannel file =
        Optional.ofNullable(uploads.get(upload))
            .orElseThrow(() -> new IOException("unknown upload"));
    exchange.copyBody(Channels.newOutputStream(file), this::count);
    return new FilePart(file, 0, file.size());
  }

  private void count(int bytes) {
    if (receivedBytes.addAndGet(bytes) >= muchBytes) {
      receivedMuch.complete(null);
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (FileChannel file : uploads.values()) {
      file.close();
    }
    if (saved != null) {
      saved.close();
    }
    engine.untag();
  }
}
