package dev.swarm.core.network.view;

import com.google.protobuf.ByteString;
import dev.swarm.v1.NetworkPiece;
import dev.swarm.v1.NetworkUpdate;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Compresses the pieces of a network update. gRPC's own compression would repeat the work for each
 * recipient, and one update can go to thousands of nodes.
 */
public final class UpdateCompression {
  /** Smaller updates fit in one TCP segment anyway. */
  private static final int COMPRESSED_FROM_BYTES = 1 << 10;

  /**
   * A larger update is sent uncompressed, so that a node can bound its work on a compressed one.
   */
  static final int INFLATED_BYTES_MAX = 4 << 20;

  private UpdateCompression() {}

  /** Returns an equivalent update, which is compressed if that is worthwhile. */
  public static NetworkUpdate compress(NetworkUpdate update) {
    int size = update.getSerializedSize();
    if (size < COMPRESSED_FROM_BYTES || size > INFLATED_BYTES_MAX) {
      return update;
    }
    ByteString.Output compressed = ByteString.newOutput();
    try (OutputStream out = new DeflaterOutputStream(compressed)) {
      out.write(update.toBuilder().clearIndex().clearEnd().build().toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return update.toBuilder().clearPieces().setCompressedPieces(compressed.toByteString()).build();
  }

  /**
   * Returns an update's pieces, whether they are compressed or not.
   *
   * @throws IllegalArgumentException if the compressed pieces are damaged or too large
   */
  public static List<NetworkPiece> pieces(NetworkUpdate update) {
    if (update.getCompressedPieces().isEmpty()) {
      return update.getPiecesList();
    }
    try (InputStream in = new InflaterInputStream(update.getCompressedPieces().newInput())) {
      byte[] bytes = in.readNBytes(INFLATED_BYTES_MAX + 1);
      if (bytes.length > INFLATED_BYTES_MAX) {
        throw new IllegalArgumentException("a compressed network state update is too large");
      }
      return NetworkUpdate.parseFrom(bytes).getPiecesList();
    } catch (IOException e) {
      throw new IllegalArgumentException("a compressed network state update is damaged", e);
    }
  }
}
