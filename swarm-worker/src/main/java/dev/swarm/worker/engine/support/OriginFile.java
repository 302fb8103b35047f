package dev.swarm.worker.engine.support;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.host.DurableFiles;
import dev.swarm.v1.AnonymousVolume;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file that says that an anonymous volume is kept, and which task wrote it. It lies beside the
 * data, where no container sees it and the engine deletes it with the volume.
 *
 * @param data the volume's directory
 */
public record OriginFile(Path data) {
  /** Ends the name of the file that has a volume's mark. */
  public static final String MARK_SUFFIX = ".swarm-mark";

  private static final String SUFFIX = ".swarm-origin";
  private static final int BYTES_MAX = 4096;

  /** A volume that the engine created for a task's mount has only a mark. */
  public boolean isKept() {
    return Files.exists(beside(SUFFIX)) || Files.exists(beside(MARK_SUFFIX));
  }

  /** Returns empty for a volume that a move or a restore has brought to this node. */
  public Optional<AnonymousVolume> read() throws IOException {
    try (InputStream in = Files.newInputStream(beside(SUFFIX))) {
      return Optional.of(AnonymousVolume.parseFrom(in.readNBytes(BYTES_MAX)))
          .filter(origin -> !origin.getTaskId().isEmpty());
    } catch (NoSuchFileException | InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  public void write(AnonymousVolume origin) throws IOException {
    DurableFiles.replace(beside(SUFFIX), origin.toByteArray());
  }

  private Path beside(String suffix) {
    return data.resolveSibling(data.getFileName() + suffix);
  }
}
