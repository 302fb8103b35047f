package dev.swarm.cli.node.command;

import dev.swarm.cli.terminal.InvalidFlagException;
import dev.swarm.core.port.Reason;
import java.io.File;
import java.io.FileReader;
import java.io.IOException;
import java.io.LineNumberReader;
import java.io.Reader;
import java.io.StreamTokenizer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Replaces each argument {@code @FILE} with the words in that file, which may name further files.
 *
 * <p>White space separates words, and {@code #} starts a comment. Single or double quotes enclose a
 * word, and only inside them does a backslash start an escape. An argument that names no readable
 * file stays as it is, and a leading {@code @@} stands for {@code @}.
 */
final class ArgumentFiles {
  private ArgumentFiles() {}

  static List<String> expand(List<String> arguments) {
    return arguments.stream().flatMap(word -> expand(word, new HashSet<>()).stream()).toList();
  }

  /** Skips the files in {@code included}, so that files can include each other. */
  private static List<String> expand(String word, Set<File> included) {
    if (word.startsWith("@@")) {
      return List.of(word.substring(1));
    }
    if (!word.startsWith("@") || word.length() == 1) {
      return List.of(word);
    }
    File file = new File(word.substring(1));
    if (file.isDirectory()) {
      throw unreadable(word, "it is a directory");
    }
    if (!file.canRead()) {
      return List.of(word);
    }
    List<String> words = new ArrayList<>();
    if (included.add(file.getAbsoluteFile())) {
      // LineNumberReader turns every kind of line ending into one line feed.
      try (Reader reader = new LineNumberReader(new FileReader(file, StandardCharsets.UTF_8))) {
        StreamTokenizer tokens = tokenizer(reader);
        while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
          words.addAll(expand(tokens.sval, included));
        }
      } catch (IOException e) {
        throw unreadable(word, Reason.of(e));
      }
    }
    return words;
  }

  private static StreamTokenizer tokenizer(Reader reader) {
    StreamTokenizer tokens = new StreamTokenizer(reader);
    tokens.resetSyntax();
    tokens.whitespaceChars('\0', ' ');
    tokens.wordChars('!', Character.MAX_VALUE);
    tokens.commentChar('#');
    tokens.quoteChar('\'');
    tokens.quoteChar('"');
    return tokens;
  }

  private static InvalidFlagException unreadable(String word, String reason) {
    return new InvalidFlagException("cannot read arguments from " + word + ": " + reason);
  }
}
