package dev.swarm.worker.network;

/**
 * The result of running an external command.
 *
 * @param code its exit code
 * @param out its standard output
 * @param message the beginning of its standard error
 */
record ProcessResult(int code, String out, String message) {
  /** A process killed by a signal exits with this number plus the signal number. */
  private static final int SIGNALLED = 128;

  private static final int SIGNAL_MAX = 64;

  /** Returns text such as "failed with code 1: ...", to follow the program's name. */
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
