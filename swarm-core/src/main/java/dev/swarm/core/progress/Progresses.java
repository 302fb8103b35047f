package dev.swarm.core.progress;

import dev.swarm.v1.Progress;

/** Creates {@link Progress} values. */
public final class Progresses {
  private Progresses() {}

  public static Progress done() {
    return of(Progress.State.DONE, "");
  }

  public static Progress waiting(String forWhat) {
    return of(Progress.State.WAITING, forWhat);
  }

  public static Progress failed(String why) {
    return of(Progress.State.FAILED, why);
  }

  private static Progress of(Progress.State state, String message) {
    return Progress.newBuilder().setState(state).setMessage(message).build();
  }
}
