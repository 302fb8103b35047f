package dev.swarm.cli.client.command.compose;

/**
 * A schema for a value in a Compose file, which validates the value and converts it to canonical
 * form.
 */
interface ComposeShape {
  /**
   * Returns the value in canonical form.
   *
   * @param notes collects warnings about ignored options
   * @throws ComposeError if the value does not match this schema
   */
  Value read(Value value, Notes notes);
}
