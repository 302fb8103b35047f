package dev.swarm.node;

import com.google.protobuf.ByteString;
import dev.swarm.worker.os.ForeignTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The regular files below a directory at one moment, by relative path. */
record FileTree(Map<Path, ByteString> files) {
  /** Starts again if a running node renames or deletes a file during the copy. */
  static FileTree of(Path directory) {
    while (true) {
      try {
        return read(directory);
      } catch (UncheckedIOException e) {
        if (!(e.getCause() instanceof NoSuchFileException) || !Files.exists(directory)) {
          throw e;
        }
      }
    }
  }

  private static FileTree read(Path directory) {
    Map<Path, ByteString> files = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        files.put(directory.relativize(file), ByteString.copyFrom(Files.readAllBytes(file)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new FileTree(files);
  }

  /** Replaces {@code directory} with these files. */
  void restore(Path directory) throws IOException {
    ForeignTree.delete(directory);
    for (var file : files.entrySet()) {
      Path target = directory.resolve(file.getKey());
      Files.createDirectories(target.getParent());
      Files.write(target, file.getValue().toByteArray());
    }
  }

  List<Path> containing(String text) {
    return files.entrySet().stream()
        .filter(file -> file.getValue().toStringUtf8().contains(text))
        .map(Map.Entry::getKey)
        .toList();
  }
}
