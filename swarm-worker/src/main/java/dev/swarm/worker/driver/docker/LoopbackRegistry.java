package dev.swarm.worker.driver.docker;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.wire.PushProtocol;
import dev.swarm.host.SystemClock;
import dev.swarm.host.image.BlobDownload;
import dev.swarm.host.image.LoopbackHttpServer;
import dev.swarm.host.image.LoopbackHttpServer.Exchange;
import dev.swarm.host.registry.Credentials;
import dev.swarm.v1.BlobChunk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A read-only registry for one pull of one image. An engine pulls from a loopback address without
 * TLS or configuration. Any local process can connect too, so requests need a random password.
 */
final class LoopbackRegistry implements LoopbackHttpServer.Handler {

  private static final String USER = "swarm";

  private static final Pattern REQUEST =
      Pattern.compile(
          "(GET|HEAD) /v2/(?:\\S+/(manifests|blobs)/(sha256:[0-9a-f]{64}))?(?:\\?\\S*)? HTTP/1");
  private static final Pattern RANGE = Pattern.compile("bytes=(\\d{1,18})-");

  /** Supplies the image's blobs. */
  interface Source {
    BlobChunk read(String digest, long offset) throws IOException;
  }

  private final Source blobs;
  private final String password;

  private volatile Optional<String> failure = Optional.empty();

  LoopbackRegistry(Source blobs, String password) {
    this.blobs = blobs;
    this.password = password;
  }

  Credentials credentials(String address) {
    return new Credentials(address, USER, password, "", "");
  }

  /** Returns why a blob could not be read, which the engine's own error would not tell. */
  Optional<String> failure() {
    return failure;
  }

  @Override
  public void handle(Exchange exchange) throws IOException {
    Matcher request = REQUEST.matcher(exchange.head());
    if (!isAuthorized(exchange.header("Authorization"))) {
      exchange.reply("401 Unauthorized", 0, "WWW-Authenticate: Basic realm=\"swarm\"");
    } else if (!request.lookingAt()) {
      exchange.reply("404 Not Found", 0);
    } else if (request.group(3) == null) {
      exchange.reply("200 OK", 0);
    } else {
      Matcher range = RANGE.matcher(exchange.header("Range"));
      long start = range.matches() ? Long.parseLong(range.group(1)) : 0;
      String digest = request.group(3);
      try (BlobDownload blob =
          new BlobDownload(offset -> blobs.read(digest, offset), start, new SystemClock())) {
        sendBlob(request, blob, start, exchange);
      }
    }
  }

  private boolean isAuthorized(String given) {
    return MessageDigest.isEqual(
        given.replaceFirst("^Basic ", "").getBytes(StandardCharsets.UTF_8),
        Base64.getEncoder().encode((USER + ":" + password).getBytes(StandardCharsets.UTF_8)));
  }

  private void sendBlob(Matcher request, BlobDownload blob, long start, Exchange exchange)
      throws IOException {
    String digest = request.group(3);
    Optional<BlobChunk> chunk = next(blob);
    if (chunk.isEmpty() || start > chunk.get().getSize()) {
      exchange.reply("404 Not Found", 0);
      return;
    }
    long size = chunk.get().getSize();
    String type =
        "Content-Type: "
            + (request.group(2).equals("blobs")
                ? "application/octet-stream"
                : PushProtocol.MANIFEST_TYPE);
    if (start == 0) {
      exchange.reply("200 OK", size, type, "Docker-Content-Digest: " + digest);
    } else {
      exchange.reply(
          "206 Partial Content",
          size - start,
          type,
          "Content-Range: bytes " + start + "-" + (size - 1) + "/" + size);
    }
    while (request.group(1).equals("GET") && chunk.isPresent()) {
      chunk.get().getData().writeTo(exchange.out());
      chunk = next(blob);
    }
  }

  private Optional<BlobChunk> next(BlobDownload blob) {
    try {
      return blob.hasNext() ? Optional.of(blob.next()) : Optional.empty();
    } catch (IOException e) {
      failure = Optional.of(Reason.of(e));
      return Optional.empty();
    }
  }
}
