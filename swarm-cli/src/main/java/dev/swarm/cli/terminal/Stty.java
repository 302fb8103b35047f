package dev.swarm.cli.terminal;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs {@code stty} on the user's terminal. The command is used because the layout of the
 * underlying system calls differs between platforms.
 */
public final class Stty {
  private static final Redirect STANDARD_INPUT = Redirect.INHERIT;
  private static final Redirect CONTROLLING_TERMINAL = Redirect.from(new File("/dev/tty"));

  private Stty() {}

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

  /** Runs {@code stty} on standard input. Returns its output, or empty if it fails. */
  public static Optional<String> run(String... arguments) {
    return stty(STANDARD_INPUT, arguments);
  }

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
