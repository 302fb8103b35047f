package dev.swarm.manager.adopt;

import static dev.swarm.manager.adopt.DockerDirectoryException.damaged;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists, reads and parses the files of Docker's swarm directory. */
final class DirectoryFiles {
  private static final int SMALL_FILE_BYTES_MAX = 1024 * 1024;

  private DirectoryFiles() {}

  /** Reads a key, certificate or JSON file, if it exists. */
  static Optional<byte[]> readSmall(Path file) throws IOException, DockerDirectoryException {
    try {
      if (sizeOf(file) > SMALL_FILE_BYTES_MAX) {
        throw damaged(file, "the file is larger than 1 MiB");
      }
      try (InputStream in = Files.newInputStream(file)) {
        return Optional.of(in.readNBytes(SMALL_FILE_BYTES_MAX));
      }
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  static byte[] readRequired(Path file) throws IOException, DockerDirectoryException {
    return readSmall(file).orElseThrow(() -> damaged(file, "the file is missing"));
  }

  /** Returns a file's size. Rejects special files, because opening a pipe would block. */
  static long sizeOf(Path file) throws IOException, DockerDirectoryException {
    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
    if (!attributes.isRegularFile()) {
      throw damaged(file, "it is not a regular file");
    }
    return attributes.size();
  }

  /** Returns the files with matching names in sorted order, or none if there is no directory. */
  static List<Path> list(Path directory, Pattern name) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> name.matcher(file.getFileName().toString()).matches())
          .sorted()
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /**
   * Parses a protobuf message.
   *
   * @param what names the part of {@code file} in an error message
   */
  static <T> T parse(Parser<T> parser, ByteString data, Path file, String what)
      throws DockerDirectoryException {
    try {
      return parser.parseFrom(data);
    } catch (InvalidProtocolBufferException e) {
      throw damaged(file, what + " is malformed");
    }
  }
}
