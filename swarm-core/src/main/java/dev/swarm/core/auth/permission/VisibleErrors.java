package dev.swarm.core.auth.permission;

import dev.swarm.core.model.Interruption;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Shortens task errors for viewers. An engine or a task can quote a command, an environment value
 * or output in any words, so an error is shown only as far as it consists of {@link TaskPhrase}s,
 * {@link Interruption}s and task states.
 */
public final class VisibleErrors {
  static final String HIDDEN = "(hidden)";

  /** A manager's message names a task before it quotes that task's error. */
  private static final Pattern QUOTE =
      Pattern.compile(
          "\\b(task|canary|replacement|failed on|driver error)\\b.{0,400}?: |tasks running \\(");

  private static final String HIDDEN_REST = "{hidden}";

  private static final String REMEDY = "(See|Run|run) 'swarm.*";

  /** The text around an error in a manager's message: a task's name or state, or a remedy. */
  private static final String CONTEXT =
      "(task|canary) [\\w.-]+( on node [\\w.-]+)?(?=: )|"
          + REMEDY
          + "|(the task is )?("
          + Stream.of(TaskState.values())
              .map(state -> state.name().toLowerCase(Locale.ROOT))
              .collect(Collectors.joining("|"))
          + ")(?![^),\\n])";

  /** A phrase with a hidden rest comes last, because that rest could resemble another phrase. */
  private static final Pattern KNOWN =
      Pattern.compile(
          "((%s|%s)[):,.\\s]*){0,20}(%s)?"
              .formatted(
                  anyOf(templates().filter(template -> !template.endsWith(HIDDEN_REST))),
                  CONTEXT,
                  anyOf(templates().filter(template -> template.endsWith(HIDDEN_REST)))));

  private static final Pattern DIGEST = Pattern.compile("([0-9a-f]{12})[0-9a-f]{52}");

  private VisibleErrors() {}

  private static Stream<String> templates() {
    return Stream.concat(
            Stream.of(TaskPhrase.values()).map(TaskPhrase::template),
            Stream.of(Interruption.values()).map(Interruption::error))
        .flatMap(VisibleErrors::withQuotedParts);
  }

  /** A phrase that mentions a task looks like a quote, so its remainder must be known too. */
  private static Stream<String> withQuotedParts(String template) {
    return Stream.concat(
        Stream.of(template),
        QUOTE
            .matcher(template)
            .results()
            .map(quote -> template.substring(quote.end()))
            .filter(rest -> !rest.equals(HIDDEN_REST)));
  }

  private static String anyOf(Stream<String> templates) {
    return templates.map(VisibleErrors::regex).collect(Collectors.joining("|"));
  }

  private static String regex(String template) {
    return Pattern.quote(template.replaceFirst("[: ]*" + Pattern.quote(HIDDEN_REST), ""))
        .replace("{number}", "\\E-?\\d+\\Q")
        .replace("{time}", "\\E[\\d: -]+UTC\\Q")
        .replace("{word}", "\\E\\S+\\Q")
        .replace("{text}", "\\E.*\\Q");
  }

  /** An engine would give a pushed image's content to an image that names its whole digest. */
  static String withShortDigests(String text) {
    return DIGEST.matcher(text).replaceAll("$1");
  }

  /** Returns the length of the part of a task's error that Swarm wrote. The rest is a quote. */
  public static int lengthOfOwnPhrases(String error) {
    Matcher known = KNOWN.matcher(error);
    // Swarm's errors give the cause before a remedy.
    return known.lookingAt() && !error.matches(REMEDY) ? known.end() : 0;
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
