package dev.swarm.compose.yaml;

import dev.swarm.compose.ComposeError;
import java.util.Optional;

/**
 * The position of a value in a Compose file.
 *
 * @param file the file name as the user gave it
 * @param line counted from 1
 * @param column counted from 1
 * @param path the path within the document, such as {@code services.web.ports[0]}; empty for the
 *     root
 * @param substitution present if the value has variables, which messages must not quote
 */
public record SourcePosition(
    String file, int line, int column, String path, Optional<Substitution> substitution) {
  public SourcePosition(String file, int line, int column, String path) {
    this(file, line, column, path, Optional.empty());
  }

  SourcePosition with(Substitution value) {
    return new SourcePosition(file, line, column, path, Optional.of(value));
  }

  public ComposeError error(String message) {
    return new ComposeError(describe(message));
  }

  public String describe(String message) {
    String where = file + ":" + line + ":" + column + ": ";
    return where
        + (path.isEmpty() ? "" : path + ": ")
        + substitution.map(value -> value.hideIn(message)).orElse(message);
  }

  /** Returns a copy whose YAML path ends in the key {@code name}. */
  public SourcePosition member(String name) {
    return new SourcePosition(
        file, line, column, path.isEmpty() ? name : path + "." + name, substitution);
  }
}
