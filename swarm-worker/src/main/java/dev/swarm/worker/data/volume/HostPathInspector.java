package dev.swarm.worker.data.volume;

import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathsRequest;
import dev.swarm.v1.HostPathsResponse;
import dev.swarm.worker.engine.EngineException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Reports whether host paths exist and have data. It reads no file's contents. */
final class HostPathInspector {
  /**
   * Limits the walk. A tree with more entries counts as data, even if all are empty directories.
   */
  private static final int DIRECTORIES_MAX = 100;

  private final BooleanSupplier seesEngineFiles;
  private final FileSystemGuard fileSystems;
  private final Executor threads;

  /**
   * The requests in progress. A network file system can block a thread indefinitely, so a repeated
   * request shares the first one's result instead of blocking another thread.
   */
  private final Map<HostPathsRequest, CompletableFuture<HostPathsResponse>> running =
      new HashMap<>();

  HostPathInspector(
      BooleanSupplier seesEngineFiles, FileSystemGuard fileSystems, Executor threads) {
    this.fileSystems = fileSystems;
    this.seesEngineFiles = seesEngineFiles;
    this.threads = threads;
  }

  /** Must be called on the agent's event loop. */
  CompletionStage<HostPathsResponse> inspect(HostPathsRequest request) {
    if (request.getPathsCount() > VolumeProtocol.HOST_PATHS_MAX) {
      throw new EngineException("the request has too many host paths");
    }
    running.values().removeIf(CompletableFuture::isDone);
    return running.computeIfAbsent(
        request, key -> CompletableFuture.supplyAsync(() -> answer(request), threads));
  }

  private HostPathsResponse answer(HostPathsRequest request) {
    HostPathsResponse.Builder answer = HostPathsResponse.newBuilder();
    if (seesEngineFiles.getAsBoolean()) {
      request.getPathsList().forEach(path -> answer.addContents(contentOf(path)));
    }
    return answer.build();
  }

  /**
   * Whether the path is a file, or a directory with files. Ignores {@code lost+found}, and the
   * downloads and replaced files that a restore keeps in a mount point.
   */
  static boolean hasData(Path path) {
    if (!Files.isDirectory(path)) {
      return Files.exists(path);
    }
    try (Stream<Path> entries = Files.list(path)) {
      return entries
          .filter(entry ->
              !HostPathStaging.NOT_DATA.matcher(String.valueOf(entry.getFileName())).matches())
          .anyMatch(HostPathInspector::hasFiles);
    } catch (IOException | UncheckedIOException e) {
      // An unreadable directory counts as data: databases make their directories private.
      return true;
    }
  }

  private HostPathContent contentOf(String name) {
    try {
      // A path whose disk is not mounted still counts as data on this node, so that no task starts
      // without that data on another node.
      if (fileSystems.isMissing(name)) {
        return HostPathContent.PATH_DATA;
      }
      Path path = Path.of(name).toRealPath();
      BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
      if (file.isOther()) {
        return HostPathContent.PATH_SPECIAL;
      }
      boolean hasData = file.isDirectory() ? hasFiles(path) : file.size() > 0;
      return hasData ? HostPathContent.PATH_DATA : HostPathContent.PATH_EMPTY;
    } catch (NoSuchFileException e) {
      return HostPathContent.PATH_MISSING;
    } catch (IOException | InvalidPathException e) {
      return HostPathContent.PATH_UNCHECKED;
    }
  }

  /**
   * Whether a tree has anything but directories. Empty directories are no data, because the engine
   * creates them as the mount points of nested mounts.
   */
  private static boolean hasFiles(Path directory) {
    try (Stream<Path> tree = Files.walk(directory)) {
      List<Path> first = tree.limit(DIRECTORIES_MAX + 1).toList();
      return first.size() > DIRECTORIES_MAX
          || first.stream().anyMatch(entry -> !Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS));
    } catch (IOException | UncheckedIOException e) {
      // An unreadable directory counts as data: databases make their directories private.
      return true;
    }
  }
}
