package dev.swarm.cli.client.command.exec;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads and changes the settings of the user's terminal. Uses {@code stty}, because the layout of
 * the underlying system calls differs between platforms.
 */
final class LocalTerminal {
  private static final Redirect STANDARD_INPUT = Redirect.INHERIT;
  private static final Redirect CONTROLLING_TERMINAL = Redirect.from(new File("/dev/tty"));

  private LocalTerminal() {}

  record Size(int rows, int columns) {
    static final Size DEFAULT = new Size(24, 80);
  }

  /** Returns the terminal's size, or a default if there is no terminal or it has no size. */
  static Size size() {
    return stty(STANDARD_INPUT, "size")
        .or(() -> stty(CONTROLLING_TERMINAL, "size"))
        .filter(text -> text.matches("[1-9][0-9]{0,3} [1-9][0-9]{0,3}"))
        .map(text -> text.split(" ", 2))
        .map(words -> new Size(Integer.parseInt(words[0]), Integer.parseInt(words[1])))
        .orElse(Size.DEFAULT);
  }

  /** Returns the current settings, or empty if standard input is not a terminal. */
  static Optional<String> settings() {
    return stty(STANDARD_INPUT, "-g");
  }

  /**
   * Passes every key, including Ctrl-C, to the reader of standard input.
   *
   * @return restores {@code settings}; this also happens if a signal ends the client
   */
  static Runnable enterRawMode(String settings) throws IOException {
    Runnable restore = () -> stty(STANDARD_INPUT, settings);
    Runtime.getRuntime().addShutdownHook(new Thread(restore));
    if (stty(STANDARD_INPUT, "raw", "-echo", "-iexten").isEmpty()) {
      throw new IOException("cannot switch the terminal to raw mode");
    }
    return restore;
  }

  /** Returns the output of {@code stty}, or empty if it fails. */
  private static Optional<String> stty(Redirect terminal, String... arguments) {
    List<String> command = new ArrayList<>(List.of("stty"));
    command.addAll(List.of(arguments));
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectInput(terminal)
              .redirectError(Redirect.DISCARD)
              .start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return process.waitFor() == 0 ? Optional.of(output.strip()) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}
