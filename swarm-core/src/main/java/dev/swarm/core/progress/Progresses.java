package dev.swarm.core.progress;

import dev.swarm.v1.Progress;
import java.util.List;

/** Creates {@link Progress} values. */
public final class Progresses {
  private static final int LISTED_MAX = 10;

  private Progresses() {}

  public static Progress done() {
    return of(Progress.State.DONE, "");
  }

  public static Progress waiting(String forWhat) {
    return of(Progress.State.WAITING, forWhat);
  }

  /** Lists the first 10 obstacles, and counts the rest. */
  public static Progress waitingForAll(List<String> obstacles) {
    int rest = obstacles.size() - LISTED_MAX;
    return waiting(
        rest > 0
            ? String.join("; ", obstacles.subList(0, LISTED_MAX)) + "; and " + rest + " more"
            : String.join("; ", obstacles));
  }

  public static Progress failed(String why) {
    return of(Progress.State.FAILED, why);
  }

  private static Progress of(Progress.State state, String message) {
    return Progress.newBuilder().setState(state).setMessage(message).build();
  }
}
