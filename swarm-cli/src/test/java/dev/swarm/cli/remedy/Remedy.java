package dev.swarm.cli.remedy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.AdvisedCommand;
import java.util.List;
import java.util.function.Consumer;

/**
 * A printed remedy, or a part of it. A test chooses among its alternatives and fills in its
 * placeholders, as the reader does. Each method fails if the text lacks the given words.
 */
public record Remedy(String text, Consumer<String> shell) {
  /** Returns the part that starts with these words. */
  public Remedy from(String words) {
    return new Remedy(text.substring(indexOf(words)), shell);
  }

  /** Returns the part before these words. */
  public Remedy before(String words) {
    return new Remedy(text.substring(0, indexOf(words)), shell);
  }

  /** Fills in a placeholder, such as {@code NODE}. */
  public Remedy with(String placeholder, Object value) {
    var _ = indexOf(placeholder);
    return new Remedy(text.replace(placeholder, value.toString()), shell);
  }

  /** Adds arguments to a command that the text only names. */
  public Remedy completing(String command, String arguments) {
    return with(command + "'", command + " " + arguments + "'");
  }

  /** Does what the text asks for in words. */
  public void obey(String words, Runnable action) {
    var _ = indexOf(words);
    action.run();
  }

  /** Runs all commands in their order. Each must succeed. */
  public void run() {
    List<String> commands = AdvisedCommand.in(text);
    assertFalse(commands.isEmpty(), "no command in: " + text);
    commands.forEach(shell);
  }

  private int indexOf(String words) {
    assertTrue(text.contains(words), "no '%s' in: %s".formatted(words, text));
    return text.indexOf(words);
  }
}
