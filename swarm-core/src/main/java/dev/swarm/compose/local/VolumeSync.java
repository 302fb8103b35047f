package dev.swarm.compose.local;

import com.google.protobuf.ByteString;
import dev.swarm.host.tar.PipedContent;
import dev.swarm.v1.FileSync;
import dev.swarm.v1.FileSyncResult;
import dev.swarm.v1.SentFiles;
import dev.swarm.v1.SyncVolumeRequest;
import java.io.IOException;
import java.io.InputStream;

/** Sends the requests of {@code file_sync.proto} for one volume. */
public record VolumeSync(Sender cluster, String name) {
  /** Sends one request with its data to the volume's node, and returns the node's result. */
  @FunctionalInterface
  public interface Sender {
    ByteString sync(SyncVolumeRequest request, InputStream data) throws IOException;
  }

  /** Returns a record without an origin if the volume has none. */
  public SentFiles readRecord() throws IOException {
    return SentFiles.parseFrom(send(FileSync.newBuilder()).getRecord());
  }

  public void writeRecord(SentFiles record) throws IOException {
    var _ = send(FileSync.newBuilder().setRecord(record.toByteString()));
  }

  public void create(String node, SentFiles record, PipedContent.Writer archive)
      throws IOException {
    var _ = exchange(node, FileSync.newBuilder().setRecord(record.toByteString()).build(), archive);
  }

  public FileSyncResult send(FileSync.Builder header) throws IOException {
    return send(header, out -> {});
  }

  public FileSyncResult send(FileSync.Builder header, PipedContent.Writer content)
      throws IOException {
    return exchange("", header.build(), content);
  }

  /**
   * Sends one request about the volume, and reads its result. If {@code node} is not empty, the
   * request also creates the volume on that node.
   */
  private FileSyncResult exchange(String node, FileSync header, PipedContent.Writer rest)
      throws IOException {
    SyncVolumeRequest.Builder request = SyncVolumeRequest.newBuilder().setCreate(!node.isEmpty());
    request.getVolumeBuilder().setName(name).setNode(node);
    try (InputStream data =
        PipedContent.of(out -> {
          header.writeDelimitedTo(out);
          rest.write(out);
        })) {
      FileSyncResult result = FileSyncResult.parseFrom(cluster.sync(request.build(), data));
      if (!answers(header, result)) {
        throw new IOException(
            "the node of volume %s ignored the request; upgrade its daemon".formatted(name));
      }
      return result;
    }
  }

  /**
   * Whether the result shows that the node has done what the header asks. An unsupported daemon
   * reports success for a kind of request that it does not know.
   */
  private static boolean answers(FileSync header, FileSyncResult result) {
    if (header.hasSurvey()) {
      return result.getSurveyed()
          && result.getStatesCount() == header.getSurvey().getQueriesCount();
    }
    if (header.getDirectoriesCount() > 0) {
      return result.getChangedDirectories();
    }
    return !header.hasReplacement() || result.getReplaced();
  }
}
