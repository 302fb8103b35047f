package dev.swarm.compose.yaml;

import dev.swarm.compose.ComposeError;

/**
 * A schema for a value in a Compose file, which validates the value and converts it to canonical
 * form.
 */
public interface ComposeSchema {
  /**
   * Returns the value in canonical form.
   *
   * @param composeWarnings collects warnings about ignored options
   * @throws ComposeError if the value does not match this schema
   */
  YamlValue read(YamlValue yamlValue, ComposeWarnings composeWarnings);
}
