package dev.swarm.cli.daemon.command;

import dev.swarm.cli.terminal.InvalidFlagException;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.TextDecoder;
import java.io.File;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Replaces each argument {@code @FILE} with the words in that file, which may name further files.
 *
 * <p>White space separates words, and {@code #} starts a comment. Single or double quotes enclose a
 * word or the value after {@code --flag=}, and only inside them does a backslash start an escape.
 * An argument that names no readable file stays as it is, and a leading {@code @@} stands for
 * {@code @}.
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
      try {
        for (String each : read(file)) {
          words.addAll(expand(each, included));
        }
      } catch (IOException e) {
        throw unreadable(word, Reason.of(e));
      }
    }
    return words;
  }

  private static List<String> read(File file) throws IOException {
    byte[] bytes = Files.readAllBytes(file.toPath());
    try {
      return split(TextDecoder.decode(bytes, "the file"));
    } catch (IOException malformed) {
      // A comment in another encoding must not keep the daemon from starting.
      List<String> words = split(new String(bytes, StandardCharsets.UTF_8));
      if (words.stream().anyMatch(word -> word.contains("\uFFFD"))) {
        throw malformed;
      }
      return words;
    }
  }

  private static List<String> split(String text) throws IOException {
    List<String> words = new ArrayList<>();
    StreamTokenizer tokens = tokenizer(text.replaceAll("\r\n?", "\n"));
    boolean valueFollows = false;
    while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
      if (tokens.sval != null) {
        words.add(valueFollows ? words.removeLast() + tokens.sval : tokens.sval);
      }
      valueFollows = tokens.ttype == StreamTokenizer.TT_WORD && words.getLast().matches("-.+=");
    }
    return words;
  }

  /** Each white space character is a token without text, which shows whether two words touch. */
  private static StreamTokenizer tokenizer(String text) {
    StreamTokenizer tokens = new StreamTokenizer(new StringReader(text));
    tokens.resetSyntax();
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
