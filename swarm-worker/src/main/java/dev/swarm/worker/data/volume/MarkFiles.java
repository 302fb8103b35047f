package dev.swarm.worker.data.volume;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.core.data.volume.VolumeMarks;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.host.DurableFiles;
import dev.swarm.v1.AnonymousVolume;
import dev.swarm.v1.VolumeMark;
import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.VolumeStore.Volume;
import dev.swarm.worker.engine.support.OriginFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Keeps each mark beside its volume's data, where no container sees it and the engine deletes it
 * with the volume.
 */
record MarkFiles(VolumeStore volumes) implements MarkStore {
  private static final int BYTES_MAX = 1024;

  /** More files than this always count as data, so that a scan stays cheap. */
  private static final int IMAGE_FILES_MAX = 5000;

  @Override
  public List<Copy> list() {
    return volumes.list().stream()
        .filter(volume -> !NodeVolumes.isStaging(volume))
        .<Copy>map(MarkFile::new)
        .toList();
  }

  @Override
  public Optional<Copy> find(String name) {
    return volumes.find(name).map(MarkFile::new);
  }

  record MarkFile(Volume volume) implements Copy {
    @Override
    public String name() {
      return volume.name();
    }

    @Override
    public boolean isPlain() {
      return volume
          .directory()
          .filter(data -> Files.isReadable(data) && Files.isWritable(NodeVolumes.parent(data)))
          .isPresent();
    }

    @Override
    public boolean hasFiles() throws IOException {
      try (Stream<Path> files = Files.list(NodeVolumes.directory(volume))) {
        return files.findAny().isPresent();
      }
    }

    @Override
    public Optional<VolumeMark> mark() throws IOException {
      try (InputStream in = Files.newInputStream(file())) {
        VolumeMark mark = VolumeMark.parseFrom(in.readNBytes(BYTES_MAX));
        return mark.getDataId() != 0
            ? Optional.of(mark)
            : digest().filter(now -> now == mark.getImageFiles()).map(_ -> VolumeMarks.NONE);
      } catch (NoSuchFileException | InvalidProtocolBufferException e) {
        return Optional.empty();
      }
    }

    @Override
    public void store(VolumeMark mark) throws IOException {
      VolumeMark stored =
          mark.getDataId() != 0
              ? mark
              : mark.toBuilder().setImageFiles(digest().orElse(0L)).build();
      DurableFiles.replace(file(), stored.toByteArray());
    }

    @Override
    public Optional<AnonymousVolume> origin() throws IOException {
      return AnonymousVolumePolicy.isGeneratedName(name())
          ? new OriginFile(NodeVolumes.directory(volume)).read()
          : Optional.empty();
    }

    @Override
    public long unfinished() throws IOException {
      try (InputStream in = Files.newInputStream(unfinishedFile())) {
        return VolumeMark.parseFrom(in.readNBytes(BYTES_MAX)).getUnfinished();
      } catch (NoSuchFileException e) {
        return 0;
      }
    }

    @Override
    public void storeUnfinished(long attempt) throws IOException {
      if (attempt == 0) {
        delete(unfinishedFile());
      } else {
        DurableFiles.replace(
            unfinishedFile(), VolumeMark.newBuilder().setUnfinished(attempt).build().toByteArray());
      }
    }

    private Path unfinishedFile() throws IOException {
      return Path.of(file() + "-unfinished");
    }

    private Optional<Long> digest() throws IOException {
      try (Stream<Path> tree = Files.walk(NodeVolumes.directory(volume))) {
        List<Path> files = tree.limit(IMAGE_FILES_MAX + 1).sorted().toList();
        long digest = 1;
        for (Path file : files) {
          FileTime changed =
              (FileTime) Files.getAttribute(file, "unix:ctime", LinkOption.NOFOLLOW_LINKS);
          digest =
              31 * (31 * digest + file.toString().hashCode()) + changed.to(TimeUnit.NANOSECONDS);
        }
        return files.size() > IMAGE_FILES_MAX ? Optional.empty() : Optional.of(digest);
      } catch (UncheckedIOException e) {
        return Optional.empty();
      }
    }

    void delete() throws IOException {
      delete(file());
    }

    private static void delete(Path file) throws IOException {
      if (Files.deleteIfExists(file)) {
        DurableFiles.force(NodeVolumes.parent(file));
      }
    }

    private Path file() throws IOException {
      Path data = NodeVolumes.directory(volume);
      return data.resolveSibling(data.getFileName() + OriginFile.MARK_SUFFIX);
    }
  }
}
