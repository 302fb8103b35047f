package dev.swarm.core.model.wire;

import org.jspecify.annotations.Nullable;

/**
 * The error that asks a client to repeat an exec, because the image of its debug container takes
 * longer to pull than a session may take to start. Clients match the text, so it must not change.
 */
public final class ExecPull {
  public static final String UNFINISHED = "the node is still pulling the image; repeat the request";

  private ExecPull() {}

  public static boolean isUnfinished(@Nullable String error) {
    return error != null && error.endsWith(UNFINISHED);
  }
}
