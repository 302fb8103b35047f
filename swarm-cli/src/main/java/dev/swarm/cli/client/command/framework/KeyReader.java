package dev.swarm.cli.client.command.framework;

import dev.swarm.cli.terminal.Terminal;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.TextDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Reads an unlock key or a backup key: the first non-blank line of a file or of standard input.
 * Only the daemon checks the key's format.
 */
public final class KeyReader {
  private static final int BYTES_MAX = 4096;

  private KeyReader() {}

  /** Opens a file that the user named, with an error message for the user. */
  public static InputStream open(Path file) throws IOException {
    try {
      return Files.newInputStream(file);
    } catch (NoSuchFileException e) {
      throw new IOException("no such file: " + file, e);
    } catch (IOException e) {
      throw new IOException(file + " cannot be read: " + Reason.of(e), e);
    }
  }

  public static String read(Path file) throws IOException {
    try (InputStream in = open(file)) {
      String key = TextDecoder.firstNonBlankLine(in, file.toString(), BYTES_MAX);
      if (key.isEmpty()) {
        throw new IOException("no key found in " + file);
      }
      return key;
    }
  }

  /**
   * Reads a key from standard input. On a terminal, prompts for the key and does not echo it.
   *
   * @param name such as "the unlock key"
   * @return the empty string if the input ends first
   */
  public static String ask(CommandContext context, String name) throws IOException {
    InputStream in = context.clientEnvironment().in();
    Terminal terminal = Terminal.current();
    if (!terminal.suppliesInput()) {
      return TextDecoder.firstNonBlankLine(in, name, BYTES_MAX);
    }
    Runnable restore = terminal.disableEcho();
    try {
      // Standard output may be redirected to a file.
      context.err().print("Enter " + name + ": ");
      context.err().flush();
      return TextDecoder.firstNonBlankLine(in, name, BYTES_MAX);
    } finally {
      restore.run();
      context.warn("");
    }
  }
}
