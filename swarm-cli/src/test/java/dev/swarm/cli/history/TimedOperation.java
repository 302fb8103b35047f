package dev.swarm.cli.history;

/**
 * One client call in a recorded history, with its start and end times.
 *
 * @param called when the request was sent, on a clock that all clients share
 * @param returned when the response arrived, or {@link #NEVER}: the call may then take effect at
 *     any later time, or not at all
 * @param what the request and its result
 */
record TimedOperation<O>(long called, long returned, O what) {
  static final long NEVER = Long.MAX_VALUE;

  TimedOperation {
    if (returned < called) {
      throw new IllegalArgumentException("answered before it was asked");
    }
  }

  boolean isAnswered() {
    return returned != NEVER;
  }
}
