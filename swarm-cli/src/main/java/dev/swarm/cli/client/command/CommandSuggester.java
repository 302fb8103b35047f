package dev.swarm.cli.client.command;

import dev.swarm.core.base.text.Nearest;
import java.util.List;
import java.util.stream.Stream;

/** Suggests similar commands when the user types an unknown command. */
final class CommandSuggester {
  private static final int TYPOS_MAX = 2;
  private static final int NAMED_MAX = 4;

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
    if (near.isEmpty() || near.size() > NAMED_MAX) {
      return "";
    }
    List<String> quoted = near.stream().map(known -> "'swarm " + known + "'").toList();
    String last = quoted.getLast();
    return ". Did you mean "
        + (quoted.size() == 1
            ? last
            : String.join(", ", quoted.subList(0, quoted.size() - 1)) + " or " + last)
        + "?";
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
