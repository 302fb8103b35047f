package dev.swarm.worker.os;

import dev.swarm.core.base.io.Disk;
import dev.swarm.host.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Stores a worker's state, such as task records, as one file (mode 0600) per value in a directory
 * of mode 0700. Thread-safe.
 */
public final class FileDisk implements Disk {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,127}");
  private final Path directory;

  /** Creates {@code directory} if it is missing, and deletes temporary files left by a crash. */
  public FileDisk(Path directory) throws IOException {
    this.directory = directory;
    DurableFiles.createDirectory(directory);
    // No valid name has this suffix, so these files are incomplete writes.
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(directory, "*" + DurableFiles.UNFINISHED)) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
  }

  @Override
  public synchronized void put(String name, byte[] value) throws IOException {
    DurableFiles.replace(directory.resolve(checked(name)), value);
  }

  @Override
  public synchronized void remove(String name) throws IOException {
    if (Files.deleteIfExists(directory.resolve(checked(name)))) {
      DurableFiles.force(directory);
    }
  }

  @Override
  public synchronized Map<String, byte[]> readAll() throws IOException {
    Map<String, byte[]> values = new TreeMap<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        String name = file.getFileName().toString();
        if (NAME.matcher(name).matches() && Files.isRegularFile(file)) {
          values.put(name, Files.readAllBytes(file));
        }
      }
    }
    return values;
  }

  private static String checked(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "invalid file name for the worker's stored state: " + name);
    }
    return name;
  }
}
