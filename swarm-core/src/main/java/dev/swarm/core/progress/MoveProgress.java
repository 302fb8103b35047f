package dev.swarm.core.progress;

import dev.swarm.v1.Progress;
import dev.swarm.v1.VolumeMove;

/** Decides whether a volume's move is done, has failed, or what it waits for. */
public final class MoveProgress {
  private MoveProgress() {}

  /**
   * Returns the progress of {@code awaited}.
   *
   * @param latest the volume's latest move, which is the only one that the managers report
   */
  public static Progress of(VolumeMove awaited, VolumeMove latest) {
    if (!latest.getId().equals(awaited.getId())) {
      return Progresses.failed(
          "the move of %s has ended and another has started; run 'swarm volume inspect %s'"
              .formatted(describe(awaited), awaited.getName()));
    }
    return of(latest);
  }

  public static Progress of(VolumeMove move) {
    if (move.getState() == VolumeMove.State.DONE) {
      return Progresses.done();
    }
    if (move.getState() == VolumeMove.State.CANCELLED) {
      return Progresses.failed("the move of " + describe(move) + " was cancelled");
    }
    return move.getEnded()
        ? Progresses.failed("cannot move " + describe(move) + ": " + move.getMessage())
        : Progresses.waiting(move.getMessage());
  }

  public static boolean isRunning(VolumeMove move) {
    return of(move).getState() == Progress.State.WAITING;
  }

  public static String describe(VolumeMove move) {
    return "volume %s from %s to %s"
        .formatted(move.getName(), move.getSourceNodeName(), move.getDestinationNodeName());
  }
}
