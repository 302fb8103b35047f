package dev.swarm.worker.network;

/**
 * Result of running a program.
 *
 * @param code its exit code
 * @param out what it printed
 * @param message what it complained of, its beginning
 */
record Ran(int code, String out, String message) {
  /** The JDK reports the end by a signal as this number plus the signal. */
  private static final int SIGNALLED = 128;

  private static final int SIGNAL_MAX = 64;

  /** Describes the failure, for use after the name of the program. */
  String failure() {
    String end =
        code > SIGNALLED && code <= SIGNALLED + SIGNAL_MAX
            ? "crashed with signal " + (code - SIGNALLED)
            : "failed with code " + code;
    return message.isEmpty() ? end : end + ": " + message;
  }

  boolean succeeded() {
    return code == 0;
  }
}
