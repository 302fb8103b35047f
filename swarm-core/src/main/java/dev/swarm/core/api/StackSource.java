package dev.swarm.core.api;

import dev.swarm.core.PublicApi;
import dev.swarm.v1.StackSpec;
import java.util.List;
import java.util.Objects;

/** Describes a stack to deploy, such as a Compose file or a stack that is built in code. */
@PublicApi
public interface StackSource {
  /**
   * Returns the objects of the stack of that name.
   *
   * @param ordered whether to include dependencies that are optional in the source
   * @throws java.io.UncheckedIOException if a file with the data of a secret or config cannot be
   *     read
   */
  StackSpec toSpec(String stack, boolean ordered);

  /** Returns warnings about settings of the source that have no effect. */
  default List<String> warnings() {
    return List.of();
  }

  /** Returns the full names of services that a deploy neither submits nor prunes. */
  default List<String> inactiveServices(String stack) {
    Objects.requireNonNull(stack, "stack must not be null");
    return List.of();
  }
}
