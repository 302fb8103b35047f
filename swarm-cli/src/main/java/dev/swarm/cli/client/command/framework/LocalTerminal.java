package dev.swarm.cli.client.command.framework;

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
public final class LocalTerminal {
  private static final Redirect STANDARD_INPUT = Redirect.INHERIT;
  private static final Redirect CONTROLLING_TERMINAL = Redirect.from(new File("/dev/tty"));

  private LocalTerminal() {}

  public record Size(int rows, int columns) {
    static final Size DEFAULT = new Size(24, 80);
  }

  /** Returns the terminal's size, or a default if there is no terminal or it has no size. */
  public static Size size() {
    return stty(STANDARD_INPUT, "size")
        .or(() -> stty(CONTROLLING_TERMINAL, "size"))
        .filter(text -> text.matches("[1-9][0-9]{0,3} [1-9][0-9]{0,3}"))
        .map(text -> text.split(" ", 2))
        .map(words -> new Size(Integer.parseInt(words[0]), Integer.parseInt(words[1])))
        .orElse(Size.DEFAULT);
  }

  /** Returns the current settings, or empty if standard input is not a terminal. */
  public static Optional<String> settings() {
    return stty(STANDARD_INPUT, "-g");
  }

  /**
   * Passes every key, including Ctrl-C, to the reader of standard input.
   *
   * @return restores {@code settings}; this also happens if a signal ends the client
   */
  public static Runnable enterRawMode(String settings) throws IOException {
    return change(settings, "switch the terminal to raw mode", "raw", "-echo", "-iexten");
  }

  /** Hides what the user types. Returns the same as {@link #enterRawMode}. */
  static Runnable disableEcho(String settings) throws IOException {
    return change(settings, "turn off the terminal's echo", "-echo");
  }

  private static Runnable change(String settings, String operation, String... arguments)
      throws IOException {
    Runnable restore = () -> stty(STANDARD_INPUT, settings);
    Runtime.getRuntime().addShutdownHook(new Thread(restore));
    if (stty(STANDARD_INPUT, arguments).isEmpty()) {
      throw new IOException("cannot " + operation);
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
