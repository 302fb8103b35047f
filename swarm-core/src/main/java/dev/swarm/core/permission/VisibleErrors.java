package dev.swarm.core.permission;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Shortens task errors for viewers. An engine or a task can quote a command, an environment value
 * or output in any words, so an error is shown only as far as it consists of known phrases.
 */
public final class VisibleErrors {
  static final String HIDDEN = "(hidden)";

  /** A manager's message names a task before it quotes that task's error. */
  private static final Pattern QUOTE =
      Pattern.compile("\\b(task|canary|replacement|failed on)\\b.{0,400}?: |tasks running \\(");

  /** One phrase per line. Only a manager's own explanations may end with any text. */
  private static final String PHRASES =
      """
      (no suitable node|waiting for (node|the previous task)|(See|Run|run) 'swarm).*
      (node (down since|removed|\\S+ could not stop the previous task)|remove its container).*
      (a process was )?OOM-killed \\((no )?memory limit[\\w; ]+\\)
      (task|canary) [\\w.-]+( on node [\\w.-]+)?(?=: )
      the previous task \\w+ was asked to stop, but still runs
      (the task is )?(new|pending|assigned|accepted|preparing|ready|starting|running|complete|shutdown)(?![^),\\n])
      (exit code|attempt|the task exited with status|exited with) -?\\d+
      but the node is down or drained|the task's node is down|the new task exited|not scheduled yet
      (task: )?non-zero exit \\(-?\\d+\\)
      dockerexec: unhealthy container
      the last health check (failed|exited with code \\d+)( and no output)?
      the task did not finish|its host shut down|Docker Engine stopped
      its container was stopped from outside the swarm
      the node's application shut down|restarting after the node's conversion
      No such image: \\S+|pull failed|starting container failed|invalid mount config
      failed to expand templated|invalid environment variable|executable file not found
      """;

  private static final Pattern KNOWN =
      Pattern.compile("((" + String.join("|", PHRASES.lines().toList()) + ")[):,.\\s]*){0,20}");

  private static final Pattern DIGEST = Pattern.compile("([0-9a-f]{12})[0-9a-f]{52}");

  private VisibleErrors() {}

  /** An engine would give a pushed image's content to an image that names its whole digest. */
  static String withShortDigests(String text) {
    return DIGEST.matcher(text).replaceAll("$1");
  }

  public static String ofTask(String error) {
    return withShortDigests(cut(error, 0).orElse(error));
  }

  /** Shortens a message that may quote tasks' errors. */
  static String in(String message) {
    return QUOTE
        .matcher(message)
        .results()
        .flatMap(quote -> cut(message, quote.end()).stream())
        .min(Comparator.comparingInt(String::length))
        .orElse(message);
  }

  private static Optional<String> cut(String text, int errorStart) {
    Matcher known = KNOWN.matcher(text).region(errorStart, text.length());
    int end = known.lookingAt() ? known.end() : errorStart;
    return end == text.length()
        ? Optional.empty()
        : Optional.of(
            (text.substring(0, end).replaceFirst("[:( ]{1,3}$", "") + " " + HIDDEN).strip());
  }
}
