package dev.swarm.cli.terminal;

import dev.swarm.host.exec.Programs;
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
final class Stty implements Terminal {
  private static final Redirect STANDARD_INPUT = Redirect.INHERIT;
  private static final Redirect CONTROLLING_TERMINAL = Redirect.from(new File("/dev/tty"));

  /** The launcher sets the property. */
  @Override
  public boolean showsOutput() {
    return Boolean.getBoolean("swarm.terminal");
  }

  @Override
  public Optional<String> settings() {
    return stty(STANDARD_INPUT, "-g");
  }

  @Override
  public boolean enterRawMode() {
    return stty(STANDARD_INPUT, "raw", "-echo", "-iexten").isPresent();
  }

  @Override
  public boolean disableEcho() {
    return stty(STANDARD_INPUT, "-echo").isPresent();
  }

  @Override
  public void restore(String settings) {
    var _ = stty(STANDARD_INPUT, settings);
  }

  @Override
  public Size size() {
    return stty(STANDARD_INPUT, "size")
        .or(() -> stty(CONTROLLING_TERMINAL, "size"))
        .filter(text -> text.matches("[1-9][0-9]{0,3} [1-9][0-9]{0,3}"))
        .map(text -> text.split(" ", 2))
        .map(words -> new Size(Integer.parseInt(words[0]), Integer.parseInt(words[1])))
        .orElse(Size.DEFAULT);
  }

  @Override
  public void onResize(Runnable action) {
    Signals.handle("WINCH", action);
  }

  /** Returns the output of {@code stty}, or empty if it fails. */
  private static Optional<String> stty(Redirect terminal, String... arguments) {
    List<String> command = new ArrayList<>(List.of("stty"));
    command.addAll(List.of(arguments));
    try {
      Process process =
          Programs.builder(command).redirectInput(terminal).redirectError(Redirect.DISCARD).start();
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
