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
    return new VersionedCopy(clock.startJava(log, VersionedCopy.class, data.toString(), token));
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
