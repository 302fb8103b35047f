package dev.swarm.cli.connection;

/** With {@code SWARM_TRACE=1}, prints the time of each connection, request and response. */
final class RequestTrace {
  private static final boolean ENABLED = "1".equals(System.getenv("SWARM_TRACE"));

  private RequestTrace() {}

  /** Omits the subject's query, which may be confidential. */
  @SuppressWarnings("SystemOut")
  static void record(String event, Object subject) {
    if (ENABLED) {
      System.err.println(
          String.join(
              " ",
              "trace",
              Long.toString(HttpConnection.CLOCK.instant().toEpochMilli()),
              event,
              subject.toString().split("\\?", 2)[0]));
    }
  }
}
