package dev.swarm.worker.driver.process;

import java.nio.file.Path;

/**
 * The configuration of the engine that runs tasks as plain processes.
 *
 * @param directory holds a directory for each task; created with mode 0711 if missing
 * @param users the users that tasks run as
 * @param programs the host commands that launch processes
 * @param version the engine version that the node reports
 * @param logBytesMax how much of each task's output is kept
 */
public record ProcessSettings(
    Path directory, TaskUsers users, SystemPrograms programs, String version, long logBytesMax) {
  public static final long LOG_BYTES_DEFAULT = 10L << 20;
  private static final long LOG_BYTES_MIN = 4096;

  public ProcessSettings {
    if (logBytesMax < LOG_BYTES_MIN) {
      throw new IllegalArgumentException(
          "the process log size limit must be at least " + LOG_BYTES_MIN + " bytes");
    }
    directory = directory.toAbsolutePath();
  }
}
