package dev.swarm.compose.takeover;

import com.google.protobuf.ByteString;
import dev.swarm.compose.mount.Inspected;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.wire.PushProtocol;
import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.PipedContent;
import dev.swarm.host.tar.TarEncoder;
import dev.swarm.v1.GetBlobRequest;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes a pushed image from the managers as an OCI image layout, for {@code docker load}. */
final class PushedImageArchive {
  private final TakeoverCluster cluster;
  private final String image;
  private final ByteString manifest;

  /** Reads the manifest of the image with this digest in its reference. */
  PushedImageArchive(TakeoverCluster cluster, String image) throws IOException {
    this.cluster = cluster;
    this.image = image;
    ByteString.Output content = ByteString.newOutput();
    export(image, content);
    manifest = content.toByteString();
  }

  private void export(String digest, OutputStream out) throws IOException {
    cluster.exportBlob(GetBlobRequest.newBuilder().setImage(image).setDigest(digest).build(), out);
  }

  void write(OutputStream out) throws IOException {
    TarEncoder tar = new TarEncoder(out, false);
    add(tar, "oci-layout", "{\"imageLayoutVersion\": \"1.0.0\"}");
    Inspected parts = new Inspected(cluster.json().object(manifest.toStringUtf8()));
    List<Inspected> blobs = new ArrayList<>(parts.at("layers").items());
    blobs.add(parts.at("config"));
    Set<String> written = new HashSet<>();
    for (Inspected blob : blobs) {
      String digest = blob.text("digest");
      if (written.add(digest)) {
        addBlob(tar, digest, Long.parseLong(blob.text("size")));
      }
    }
    String digest = PushedImage.digestOf(manifest);
    add(tar, pathOf(digest), manifest.toStringUtf8());
    // Engines without the containerd store read only this file.
    add(
        tar,
        "manifest.json",
        "[{\"Config\": \"%s\", \"Layers\": [%s]}]"
            .formatted(
                pathOf(parts.text("config", "digest")),
                parts.at("layers").items().stream()
                    .map(layer -> '"' + pathOf(layer.text("digest")) + '"')
                    .collect(Collectors.joining(", "))));
    // The index comes last, so that the engine rejects an archive that has been cut short.
    add(
        tar,
        "index.json",
        """
        {"schemaVersion": 2, "manifests": [{"mediaType": "%s", "digest": "%s", "size": %d}]}
        """
            .formatted(PushProtocol.MANIFEST_TYPE, digest, manifest.size()));
    tar.finish();
  }

  private static String pathOf(String digest) {
    return "blobs/" + digest.replace(':', '/');
  }

  private static void add(TarEncoder tar, String path, String text) throws IOException {
    byte[] content = text.getBytes(StandardCharsets.UTF_8);
    tar.add(Entry.of(path, Entry.Kind.FILE, content.length), content);
  }

  private void addBlob(TarEncoder tar, String digest, long size) throws IOException {
    try (var content = new DataInputStream(PipedContent.of(out -> export(digest, out)))) {
      tar.add(
          Entry.of(pathOf(digest), Entry.Kind.FILE, size),
          (offset, length) -> {
            byte[] part = new byte[length];
            content.readFully(part);
            return ByteBuffer.wrap(part);
          });
    }
  }
}
