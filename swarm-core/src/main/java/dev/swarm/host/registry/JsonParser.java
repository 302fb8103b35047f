package dev.swarm.host.registry;

import java.io.IOException;
import java.util.Map;

/** Supplied by the caller: Jackson in a node, and a parser that starts faster in the client. */
@FunctionalInterface
public interface JsonParser {
  /**
   * Returns the fields of a JSON object: strings as {@code String}, objects as {@code Map}, arrays
   * as {@code List}. Values of other types may be omitted.
   *
   * @throws IOException if {@code text} is not a JSON object; the message is never shown
   */
  Map<?, ?> object(String text) throws IOException;
}
