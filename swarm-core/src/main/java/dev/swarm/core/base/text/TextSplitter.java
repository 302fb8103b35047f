package dev.swarm.core.base.text;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Splits text into shell words, CSV fields or {@code key=value} pairs. */
public final class TextSplitter {
  /**
   * A parsed {@code key=value} pair.
   *
   * @param value empty if there was no {@code =}
   */
  public record Pair(String key, String value, boolean hasValue) {}

  private static final int QUOTED_MAX = 100;

  private TextSplitter() {}

  /** Quotes text for a message, truncated to 100 characters. */
  public static String quoted(String text) {
    return "\"" + (text.length() > QUOTED_MAX ? text.substring(0, QUOTED_MAX) + "…" : text) + "\"";
  }

  public static Pair pair(String text) {
    int equals = text.indexOf('=');
    return equals < 0
        ? new Pair(text, "", false)
        : new Pair(text.substring(0, equals), text.substring(equals + 1), true);
  }

  /**
   * Parses {@code key=value} pairs. Later pairs win, and a word without {@code =} has an empty
   * value.
   */
  public static Map<String, String> map(Iterable<String> words) {
    Map<String, String> map = new LinkedHashMap<>();
    for (String word : words) {
      Pair pair = pair(word);
      map.put(pair.key(), pair.value());
    }
    return map;
  }

  /** Splits one CSV record. Fields may be quoted, with inner quotes doubled. */
  public static List<String> csv(String text) {
    List<String> fields = new ArrayList<>();
    StringBuilder field = new StringBuilder();
    boolean quoted = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (quoted) {
        if (c != '"') {
          field.append(c);
        } else if (i + 1 < text.length() && text.charAt(i + 1) == '"') {
          field.append(text.charAt(++i));
        } else {
          quoted = false;
        }
      } else if (c == '"' && field.isEmpty()) {
        quoted = true;
      } else if (c == '"') {
        throw new IllegalArgumentException("bare \" in a field that is not quoted");
      } else if (c == ',') {
        fields.add(field.toString());
        field.setLength(0);
      } else {
        field.append(c);
      }
    }
    if (quoted) {
      throw new IllegalArgumentException("a quoted field has no closing quote");
    }
    fields.add(field.toString());
    return fields;
  }

  /**
   * Splits text like a shell: handles quotes, backslashes and comments, but performs no expansion.
   */
  public static List<String> shell(String text) {
    return new ShellWords(text).split();
  }

  /** Splits a command as Docker Compose does. A word may begin with {@code #}. */
  public static List<String> words(String text) {
    return new ComposeWords(text).words();
  }

  private static final class ShellWords {
    private final String text;
    private final List<String> words = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private boolean inWord;
    private int at;

    ShellWords(String text) {
      this.text = text;
    }

    List<String> split() {
      for (at = 0; at < text.length(); at++) {
        char c = text.charAt(at);
        if (Character.isWhitespace(c)) {
          endWord();
        } else if (c == '#' && !inWord) {
          skipComment();
        } else {
          inWord = true;
          piece(c);
        }
      }
      endWord();
      return words;
    }

    private void piece(char c) {
      switch (c) {
        case '\'' -> singleQuoted();
        case '"' -> doubleQuoted();
        case '\\' -> word.append(next("a backslash"));
        default -> word.append(c);
      }
    }

    private void singleQuoted() {
      for (char c = next("a single quote"); c != '\''; c = next("a single quote")) {
        word.append(c);
      }
    }

    private void doubleQuoted() {
      for (char c = next("a double quote"); c != '"'; c = next("a double quote")) {
        word.append(c == '\\' ? next("a backslash") : c);
      }
    }

    private char next(String opened) {
      if (++at >= text.length()) {
        throw new IllegalArgumentException(opened + " is never closed");
      }
      return text.charAt(at);
    }

    private void skipComment() {
      while (at < text.length() && text.charAt(at) != '\n') {
        at++;
      }
    }

    private void endWord() {
      if (inWord) {
        words.add(word.toString());
        word.setLength(0);
        inWord = false;
      }
    }
  }
}
