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
  /** A larger tree of empty directories counts as data. */
  private static final int DIRECTORIES_MAX = 100;

  private final BooleanSupplier seesEngineFiles;
  private final FileSystemGuard fileSystems;
  private final Executor threads;

  /**
   * A network file system can block indefinitely, so a repeated request takes no further thread.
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

  /** Ignores what a restore keeps in a mount point. */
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
      return true; // a database makes its directory private
    }
  }

  private HostPathContent contentOf(String name) {
    try {
      // The data is still this node's, so no task may start empty on another node.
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

  /** An engine creates the directories of nested mounts, so empty directories are no data. */
  private static boolean hasFiles(Path directory) {
    try (Stream<Path> tree = Files.walk(directory)) {
      List<Path> first = tree.limit(DIRECTORIES_MAX + 1).toList();
      return first.size() > DIRECTORIES_MAX
          || first.stream().anyMatch(entry -> !Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS));
    } catch (IOException | UncheckedIOException e) {
      return true; // a database makes its directory private
    }
  }
}
