package dev.swarm.compose.file;

import dev.swarm.core.base.text.ProcessText;
import dev.swarm.core.base.text.TextSplitter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads a service's environment variables from flags and files. A name without a value takes its
 * value from the client's environment.
 */
public final class EnvVariableReader {
  private static final int FILE_BYTES_MAX = 1024 * 1024;

  private final Map<String, String> clientEnvironment;
  private final InputFiles inputs;

  public EnvVariableReader(Map<String, String> clientEnvironment) {
    this(clientEnvironment, new InputFiles());
  }

  EnvVariableReader(Map<String, String> clientEnvironment, InputFiles inputs) {
    this.inputs = inputs;
    this.clientEnvironment = clientEnvironment;
  }

  /** Merges the variables from env files, then from flag values. The last value of a name wins. */
  public List<String> collect(List<String> files, List<String> words) throws IOException {
    List<String> all = new ArrayList<>();
    for (String file : files) {
      all.addAll(read(Path.of(file)));
    }
    words.forEach(word -> all.add(complete(word)));
    Map<String, String> last = new LinkedHashMap<>();
    for (String variable : all) {
      String key = TextSplitter.pair(variable).key();
      last.remove(key);
      last.put(key, variable);
    }
    return List.copyOf(last.values());
  }

  /** Expands {@code NAME} to {@code NAME=value} if the client's environment has that variable. */
  public String complete(String word) {
    if (word.isEmpty() || word.startsWith("=")) {
      throw new IllegalArgumentException("an environment variable needs a name, as in NAME=value");
    }
    String value = word.indexOf('=') < 0 ? ProcessText.variable(clientEnvironment, word) : null;
    return value == null ? word : word + "=" + value;
  }

  /**
   * Returns the variables in a file. Skips a name without a value unless the client's environment
   * has it.
   *
   * @throws IOException if the file cannot be read or has an invalid name
   */
  public List<String> read(Path file) throws IOException {
    List<String> variables = new ArrayList<>();
    int number = 0;
    for (String line : inputs.text(file, FILE_BYTES_MAX).lines().toList()) {
      number++;
      String text = line.stripLeading();
      if (text.isEmpty() || text.startsWith("#")) {
        continue;
      }
      TextSplitter.Pair pair = TextSplitter.pair(text);
      // An error does not quote the line, which may be part of a password or a key.
      if (pair.key().isEmpty()) {
        throw new IOException(
            "no variable name on line %d of %s; write NAME=value".formatted(number, file));
      }
      if (pair.key().chars().anyMatch(Character::isWhitespace)) {
        throw new IOException(
            "the variable name on line %d of %s contains whitespaces; write NAME=value"
                .formatted(number, file));
      }
      if (pair.hasValue()) {
        variables.add(text);
      } else if (clientEnvironment.containsKey(pair.key())) {
        variables.add(complete(pair.key()));
      }
    }
    return variables;
  }
}
