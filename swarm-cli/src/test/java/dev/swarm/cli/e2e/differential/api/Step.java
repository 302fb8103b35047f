package dev.swarm.cli.e2e.differential.api;

import java.util.function.Function;

/**
 * A request or a command, which each side builds from its own objects, as a client would.
 *
 * @param changesNode whether it uses the worker's node object, which all seeds share
 */
record Step(String description, boolean changesNode, Function<ApiSide, Outcome> action) {
  Step(String description, Function<ApiSide, Outcome> action) {
    this(description, false, action);
  }
}
