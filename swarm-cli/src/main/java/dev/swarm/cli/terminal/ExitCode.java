package dev.swarm.cli.terminal;

/** The exit codes for a malformed flag and for an unknown health status. */
public final class ExitCode {
  /** A flag is malformed. Docker uses the same code. */
  public static final int FLAGS = 125;

  /** A health check could not run. Monitoring systems read this code as "unknown". */
  public static final int UNKNOWN = 3;

  private ExitCode() {}
}
