package dev.swarm.host.wording;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes a message name Java calls instead of commands and flags. Messages are written, stored and
 * sent in the command line's wording, because daemons and embedded nodes can share a swarm. Pass a
 * message through {@link #of} where it reaches the application or its log.
 */
public final class JavaWording {
  /** Only the daemon has this resource. */
  private static final boolean IS_DAEMON =
      JavaWording.class.getResource("/META-INF/swarm/command-line") != null;

  /** Most messages have nothing to translate, and need not load the table. */
  private static final Pattern CANDIDATE = Pattern.compile("--|swarm |docker |daemon");

  /**
   * Docker's own messages put a swarm command in double quotes. A Docker command in single quotes
   * is meant for a Docker Engine, and stays.
   */
  private static final Pattern COMMAND =
      Pattern.compile(
          """
          (?<verb>\\b[Rr]un\\ )?
          (?: ['`]swarm\\ (?<single>[^'`\\n]+)['`]
            | "(?:docker\\ )?swarm\\ (?<double>[^"\\n]+)" )
          """,
          Pattern.COMMENTS);

  /**
   * A message can quote another program's flag, such as {@code --user} in a task's error. A flag of
   * one word therefore counts only after a word with which Swarm's messages introduce one.
   */
  private static final Pattern FLAG =
      Pattern.compile(
          """
          (?<![^\\s(]) --[a-z]+(?:-[a-z]+)+\\b
          | (?<=\\b(?:[Uu]se|with|without|or|and|omit|set|pass|of|a|larger|which|matches|has|own)\\ )
            --[a-z]+\\b(?!-)
          """,
          Pattern.COMMENTS);

  /** Loads the table at its first use. */
  private static final class Table {
    static final WordingTable INSTANCE = new WordingTable("java-wording.txt");
  }

  private JavaWording() {}

  /** Returns the message for this process: unchanged in the daemon, and otherwise translated. */
  public static String of(String message) {
    return IS_DAEMON ? message : translate(message);
  }

  public static List<String> of(List<String> messages) {
    return messages.stream().map(JavaWording::of).toList();
  }

  /** A command or flag that has no Java equivalent stays, as does a user's text. */
  public static String translate(String message) {
    return CANDIDATE.matcher(message).find()
        ? UserText.around(message, JavaWording::translateOwnWords)
        : message;
  }

  private static String translateOwnWords(String words) {
    WordingTable table = Table.INSTANCE;
    String text = table.replacePhrases(words, UnaryOperator.identity());
    text = COMMAND.matcher(text).replaceAll(match -> Matcher.quoteReplacement(call(match, table)));
    return FLAG.matcher(text)
        .replaceAll(match -> Matcher.quoteReplacement(table.flag(match.group())));
  }

  private static String call(MatchResult match, WordingTable table) {
    String single = match.group("single");
    String verb =
        switch (match.group("verb")) {
          case null -> "";
          case "Run " -> "Call ";
          default -> "call ";
        };
    return table
        .call(QuotedCommand.parse(single != null ? single : match.group("double")))
        .map(call -> verb + call)
        .orElseGet(match::group);
  }
}
