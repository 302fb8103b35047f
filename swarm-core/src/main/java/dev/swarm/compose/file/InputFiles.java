package dev.swarm.compose.file;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.text.TextDecoder;
import dev.swarm.host.TextFileReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Reads the input files of one command. A pipe yields its content only once, and a second reader
 * would wait indefinitely, so that content is kept. Regular files are read on each call.
 */
public final class InputFiles {
  /** The size limit of the largest kind of input. */
  static final int BYTES_MAX = 4 << 20;

  private final Map<Object, ByteString> pipes = new HashMap<>();

  /** On macOS, all readers of a descriptor share its position, even in a regular file. */
  public static boolean isPipe(Path file) {
    return Files.isReadable(file)
        && !Files.isDirectory(file)
        && (!Files.isRegularFile(file) || file.startsWith("/dev/fd"));
  }

  public synchronized InputStream open(Path file) throws IOException {
    if (!isPipe(file)) {
      return Files.newInputStream(file);
    }
    // Several paths can lead to one pipe.
    Object key =
        Objects.requireNonNullElse(
            Files.readAttributes(file, BasicFileAttributes.class).fileKey(), file);
    ByteString content = pipes.get(key);
    if (content != null) {
      return content.newInput();
    }
    try (InputStream in = Files.newInputStream(file)) {
      return keep(key, in);
    }
  }

  /** Returns the whole content of a stream, such as standard input, and leaves it open. */
  synchronized InputStream open(InputStream in) throws IOException {
    ByteString content = pipes.get(in);
    return content == null ? keep(in, in) : content.newInput();
  }

  private InputStream keep(Object key, InputStream in) throws IOException {
    ByteString content = ByteString.copyFrom(in.readNBytes(BYTES_MAX + 1));
    pipes.put(key, content);
    return content.newInput();
  }

  String text(Path file, int bytesMax) throws IOException {
    return isPipe(file)
        ? TextDecoder.read(open(file), file.toString(), bytesMax)
        : TextFileReader.read(file, bytesMax);
  }
}
