package dev.swarm.core.base.text;

import java.util.ArrayList;
import java.util.List;

/** Splits a command as Docker Compose does, which knows no comments and stops at an operator. */
public final class ComposeWords {
  private static final String SPACES = " \t\r\n";
  private static final String OPERATORS = ";&|<>";

  private final String text;
  private final List<String> words = new ArrayList<>();
  private int at;

  /**
   * Splits a command.
   *
   * @throws IllegalArgumentException if a quote is not closed, or the text ends in a backslash
   */
  public ComposeWords(String text) {
    this.text = text;
    while (at < text.length() && !isAt(OPERATORS)) {
      if (isAt(SPACES)) {
        at++;
        continue;
      }
      String word = word();
      boolean fileDescriptor = isAt(">") && word.matches("[0-9]+");
      if (!fileDescriptor) {
        words.add(word);
      }
    }
  }

  public List<String> words() {
    return List.copyOf(words);
  }

  /** Whether an unquoted shell operator ended the command early. */
  public boolean isTruncated() {
    return at < text.length();
  }

  private boolean isAt(String characters) {
    return at < text.length() && characters.indexOf(text.charAt(at)) >= 0;
  }

  private String word() {
    StringBuilder word = new StringBuilder();
    while (at < text.length() && !isAt(SPACES) && !isAt(OPERATORS)) {
      char c = text.charAt(at++);
      switch (c) {
        case '\'', '"' -> appendQuoted(c, word);
        case '\\' -> word.append(escaped());
        case '`' -> word.append(c).append(substitution('`'));
        case '(' -> {
          boolean substitutes = !word.isEmpty() && word.charAt(word.length() - 1) == '$';
          word.append(c).append(substitutes ? substitution(')') : "");
        }
        default -> word.append(c);
      }
    }
    return word.toString();
  }

  private void appendQuoted(char quote, StringBuilder word) {
    String problem = "a quote is never closed; add the closing " + quote;
    for (char c = next(problem); c != quote; c = next(problem)) {
      word.append(c == '\\' && quote == '"' ? escaped() : c);
    }
  }

  private char escaped() {
    char c = next("the command ends in a backslash; remove or double it");
    return switch (c) {
      case 'n' -> '\n';
      case 't' -> '\t';
      default -> c;
    };
  }

  /** Takes the rest of a command substitution as it is written, or nothing if it does not end. */
  private String substitution(char closing) {
    int end = at;
    while (end < text.length() && text.charAt(end) != closing && !opensAgain(end, closing)) {
      end += text.charAt(end) == '\\' ? 2 : 1;
    }
    if (end >= text.length() || text.charAt(end) != closing) {
      return "";
    }
    String rest = text.substring(at, end + 1);
    at = end + 1;
    return rest;
  }

  private boolean opensAgain(int index, char closing) {
    return closing == ')' && text.charAt(index) == '(';
  }

  private char next(String problem) {
    if (at >= text.length()) {
      throw new IllegalArgumentException(problem);
    }
    return text.charAt(at++);
  }
}
