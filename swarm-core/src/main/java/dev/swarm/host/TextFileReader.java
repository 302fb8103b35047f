package dev.swarm.host;

import dev.swarm.core.base.text.Printable;
import dev.swarm.core.base.text.TextDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads and decodes text files that the user supplies, with a size limit. */
public final class TextFileReader {
  private TextFileReader() {}

  /**
   * Reads a text file of at most {@code bytesMax} bytes.
   *
   * @param file may also be a pipe or a device, whose size is not known in advance
   * @throws IOException with a message that names the file and the cause
   */
  public static String read(Path file, int bytesMax) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + ": is a directory; specify a file");
    }
    try (InputStream in = Files.newInputStream(file)) {
      return TextDecoder.read(in, file.toString(), bytesMax);
    } catch (NoSuchFileException e) {
      throw new IOException("open " + file + ": no such file or directory", e);
    } catch (AccessDeniedException e) {
      throw new IOException("open " + file + ": permission denied", e);
    }
  }

  /** Returns the error message for a path that Java cannot pass to the operating system. */
  public static String explain(InvalidPathException error) {
    String path = error.getInput();
    return "cannot use the path "
        + Printable.of(path)
        + (path.indexOf('\0') >= 0
            ? ": it contains a NUL character"
            : ": a path with non-ASCII characters must be valid UTF-8 and needs a UTF-8 locale;"
                + " install the locale C.UTF-8");
  }
}
