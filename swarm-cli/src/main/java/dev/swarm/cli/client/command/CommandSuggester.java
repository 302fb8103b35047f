package dev.swarm.cli.client.command;

import dev.swarm.cli.terminal.FlagSuggester;
import dev.swarm.core.base.text.Nearest;
import java.util.List;
import java.util.stream.Stream;

/** Suggests similar commands when the user types an unknown command. */
final class CommandSuggester {
  private static final int TYPOS_MAX = 2;

  private CommandSuggester() {}

  /**
   * Returns a hint such as {@code ". Did you mean 'swarm service ps'?"}, or an empty string if no
   * command or too many commands are similar.
   *
   * @param path the typed command, such as {@code ps} or {@code service scael}
   */
  static String hint(String path) {
    String ofStack = path.replaceFirst("^compose ", "stack ");
    if (CommandCatalog.PATHS.contains(ofStack)) {
      return ". A deployed project is a stack: use 'swarm " + ofStack + "'";
    }
    List<String> near =
        Stream.concat(
                misspelt(path).stream(),
                CommandCatalog.PATHS.stream().filter(known -> known.endsWith(" " + path)))
            .toList();
    return FlagSuggester.question(near.stream().map(known -> "'swarm " + known + "'").toList());
  }

  private static List<String> misspelt(String path) {
    List<String> all =
        Stream.of(
                CommandCatalog.PATHS.stream(),
                CommandCatalog.GROUPS.stream(),
                Stream.of("daemon", "dashboard", "demo"))
            .flatMap(words -> words)
            .filter(known -> Nearest.typos(path, known) <= Math.min(TYPOS_MAX, path.length() / 3))
            .toList();
    int least = all.stream().mapToInt(known -> Nearest.typos(path, known)).min().orElse(0);
    return all.stream().filter(known -> Nearest.typos(path, known) == least).toList();
  }
}
