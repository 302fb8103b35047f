package dev.swarm.cli.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the process's arguments and environment variables as UTF-8, regardless of the locale.
 *
 * <p>Java decodes them with the locale's character set and replaces undecodable bytes with U+FFFD.
 * If U+FFFD appears, this class reads the original bytes from procfs and rejects invalid UTF-8.
 */
public final class ArgumentAndEnvDecoder {
  public static final ArgumentAndEnvDecoder SELF = new ArgumentAndEnvDecoder(Path.of("/proc/self"));

  /**
   * The name prefix under which the launcher script saves the environment variables that it
   * overrides. The saved value is {@code =value}, or empty if the variable was unset.
   */
  private static final String SAVED = "SWARM_CALLER_";

  private static final char REPLACEMENT = '\uFFFD';
  private static final String NOT_UTF_8 = " is not valid UTF-8; convert it, for example with iconv";

  private final Path process;

  ArgumentAndEnvDecoder(Path process) {
    this.process = process;
  }

  /**
   * Returns the arguments, decoded as UTF-8.
   *
   * @param decoded the arguments of {@code main}
   * @throws IOException if an argument is not valid UTF-8
   */
  public String[] arguments(String[] decoded) throws IOException {
    String[] arguments = decoded.clone();
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i].indexOf(REPLACEMENT) >= 0) {
        List<byte[]> raw = entries("cmdline");
        // The JVM's own options come first.
        int at = raw.size() - arguments.length + i;
        Optional<String> text = at < 0 ? Optional.empty() : utf8(raw.get(at));
        if (text.isEmpty()) {
          throw new IOException("argument " + (i + 1) + NOT_UTF_8);
        }
        arguments[i] = text.get();
      }
    }
    return arguments;
  }

  /**
   * Returns the environment as it was before the launcher script changed it. Looking up a value
   * that is not valid UTF-8 throws {@link UncheckedIOException}.
   *
   * @param decoded the environment of the JVM
   */
  public Map<String, String> environment(Map<String, String> decoded) {
    Map<String, String> variables = new HashMap<>(decoded);
    Set<String> malformed = new HashSet<>();
    for (Map.Entry<String, String> variable : decoded.entrySet()) {
      String name = variable.getKey();
      if (variable.getValue().indexOf(REPLACEMENT) >= 0) {
        rawValue(name)
            .ifPresentOrElse(value -> variables.put(name, value), () -> malformed.add(name));
      }
    }
    for (String saved : decoded.keySet()) {
      if (saved.startsWith(SAVED)) {
        String name = saved.substring(SAVED.length());
        String value = variables.remove(saved);
        variables.remove(name);
        if (value != null && !value.isEmpty()) {
          variables.put(name, value.substring(1));
        }
        if (malformed.remove(saved)) {
          malformed.add(name);
        }
      }
    }
    Map<String, String> result = Collections.unmodifiableMap(variables);
    return malformed.isEmpty() ? result : new CheckedVariables(result, malformed);
  }

  private Optional<String> rawValue(String name) {
    String prefix = name + "=";
    return entries("environ").stream()
        .flatMap(entry -> utf8(entry).stream())
        .filter(entry -> entry.startsWith(prefix))
        .map(entry -> entry.substring(prefix.length()))
        .findFirst();
  }

  /** Returns the NUL-terminated entries of a file in procfs, or none if it cannot be read. */
  private List<byte[]> entries(String file) {
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(process.resolve(file));
    } catch (IOException e) {
      return List.of();
    }
    List<byte[]> entries = new ArrayList<>();
    int start = 0;
    for (int at = 0; at < bytes.length; at++) {
      if (bytes[at] == 0) {
        entries.add(Arrays.copyOfRange(bytes, start, at));
        start = at + 1;
      }
    }
    return entries;
  }

  private static Optional<String> utf8(byte[] bytes) {
    try {
      return Optional.of(
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  private static final class CheckedVariables extends AbstractMap<String, String> {
    private final Map<String, String> variables;
    private final Set<String> malformed;

    private CheckedVariables(Map<String, String> variables, Set<String> malformed) {
      this.variables = variables;
      this.malformed = malformed;
    }

    @Override
    public @Nullable String get(Object name) {
      if (malformed.contains(name)) {
        String message = "the environment variable " + name + NOT_UTF_8;
        throw new UncheckedIOException(message, new CharacterCodingException());
      }
      return variables.get(name);
    }

    @Override
    public Set<Map.Entry<String, String>> entrySet() {
      return variables.entrySet();
    }
  }
}
