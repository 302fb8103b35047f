package dev.swarm.host.wording;

import dev.swarm.core.auth.permission.VisibleErrors;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Separates Swarm's own words in a message from the text that a user or a task wrote. */
final class UserText {
  /**
   * A message quotes a value after a noun that says what the value is, or as a sentence's subject.
   * A task's error follows the task's name, and ends with the line. In parentheses, it ends before
   * the remedy.
   */
  private static final Pattern FOREIGN =
      Pattern.compile(
          """
          \\b(?:constraint|key|value|name|target|entry|setting|domain|proxy|driver|subnet|range
               |address|network|secret|config|resource|workload|peer|runtime|image|label
               |mount\\ at|port\\ on|cannot\\ read|not)\\ (?:'[^'\\n]*'|"[^"\\n]*")
          | (?:^|(?<=:\\ )) (?:'[^\\n]*?'|"[^\\n]*?") \\ is\\ (?:not|neither|a\\ reserved)\\b
          | (?: (?<!previous\\ )\\b(?:task|canary)\\ [\\w.-]+(?:\\ on\\ node\\ [\\w.-]+|\\ failed)?:\\x20
              | \\ failed\\ on\\ [\\w.-]+:\\x20
              | \\ tasks\\ running\\ \\( )
            (?<error> (?<=\\() [^\\n]* (?=\\):\\ ) | [^\\n]* )
          """,
          Pattern.COMMENTS);

  private UserText() {}

  /** Applies {@code reword} to each part of the message that consists of Swarm's own words. */
  static String around(String message, UnaryOperator<String> reword) {
    StringBuilder result = new StringBuilder();
    Matcher foreign = FOREIGN.matcher(message);
    int done = 0;
    while (foreign.find()) {
      String error = foreign.group("error");
      // Swarm writes some errors itself, such as the reason why a task is pending.
      int start =
          error == null
              ? foreign.start()
              : foreign.start("error") + VisibleErrors.lengthOfOwnPhrases(error);
      result.append(reword.apply(message.substring(done, start)));
      result.append(message, start, foreign.end());
      done = foreign.end();
    }
    return result.append(reword.apply(message.substring(done))).toString();
  }
}
