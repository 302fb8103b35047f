package dev.swarm.cli.release;

import dev.swarm.worker.node.WorkerNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * A worker that reports version 1 of an application, and declares nothing. It has its own process,
 * because it needs the recording's clock.
 */
record VersionedCopy(Process process) implements AutoCloseable {
  static VersionedCopy join(Path data, String token, RecordedClock clock, Path log)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "--enable-native-access=ALL-UNNAMED",
            "--class-path=" + System.getProperty("java.class.path"),
            VersionedCopy.class.getName(),
            data.toString(),
            token);
    builder.environment().putAll(clock.environment());
    builder
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    return new VersionedCopy(builder.start());
  }

  /** Runs until standard input ends, so that it cannot outlive the test. */
  public static void main(String[] arguments) throws IOException {
    var builder = WorkerNode.builder(Path.of(arguments[0])).hostname("copy").version(1);
    try (WorkerNode node = builder.advertise("127.0.0.1").start()) {
      node.join(arguments[1], "127.0.0.1:" + ReleasedSingleNodeIT.MANAGER_PORT);
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
