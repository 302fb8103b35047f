package dev.swarm.worker.data.volume;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.host.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The record of the files that clients sent to a volume. Like the mark, it lies beside the data.
 * Only clients read its content.
 */
record SentRecord(Path data) {
  /** Returns no bytes if the volume has no record. */
  ByteString read() throws IOException {
    try (InputStream in = Files.newInputStream(file())) {
      return ByteString.copyFrom(in.readNBytes(VolumeProtocol.SYNC_BYTES_MAX));
    } catch (NoSuchFileException e) {
      return ByteString.EMPTY;
    }
  }

  /** Replaces the record, or deletes it if {@code record} is empty. */
  void write(ByteString record) throws IOException {
    if (record.isEmpty()) {
      Files.deleteIfExists(file());
    } else {
      DurableFiles.replace(file(), record.toByteArray());
    }
  }

  private Path file() {
    return data.resolveSibling(data.getFileName() + ".swarm-sent");
  }
}
