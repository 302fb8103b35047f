package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * Converts one type of protobuf field value to and from JSON. Values are those of protobuf
 * reflection: {@code String}, {@code Integer}, {@code Message}, {@code EnumValueDescriptor} and so
 * on.
 */
public interface JsonValueConverter {
  /**
   * Parses a value. It is never null, because a null field counts as absent.
   *
   * @throws InvalidJsonException naming the path
   */
  Object read(JsonValueWithPath in);

  JsonNode write(Object value);

  /** Whether a field with this value may be left out, as Go's {@code omitempty} does. */
  boolean isEmpty(Object value);
}
